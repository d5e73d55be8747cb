package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.logs.GroupCounts;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Converts a {@link Topology} to and from the {@code topology} key of a {@link StateDocument}. */
final class TopologyDocument {

    private TopologyDocument() {}

    static Map<String, Object> of(Topology topology) {
        var out = new TreeMap<String, Object>();
        out.put("replication_factor", topology.replicationFactor());
        out.put("seeds", topology.seeds());
        if (topology.raisesMinimum()) out.put("raises_minimum", true);
        if (topology.growth() != null) out.put("growth", of(topology.growth()));
        out.put("next_serial", topology.nextSerial());
        out.put("nodes", topology.hosts().values().stream().map(TopologyDocument::of).toList());
        return out;
    }

    private static Map<String, Object> of(Growth growth) {
        var out = new TreeMap<String, Object>();
        out.put("initial_groups", growth.counts().initial());
        out.put("steps", growth.counts().steps().stream().map(TopologyDocument::of).toList());
        out.put("confirmed_groups", growth.confirmed());
        out.put("requested_groups", growth.requested());
        return out;
    }

    private static Map<String, Object> of(GroupCounts.Step step) {
        return new TreeMap<>(Map.of("groups", step.groups(), "from_millis", step.fromMillis()));
    }

    private static Map<String, Object> of(HostImage host) {
        var out = new TreeMap<String, Object>();
        out.put("name", host.name());
        out.put("node_id", host.nodeId().value());
        out.put("uri", host.uri());
        out.put("roles", host.roles().stream().map(HostRole::toString).toList());
        out.put("zone", host.zone());
        out.put("draining", host.draining());
        return out;
    }

    /**
     * Parses a topology.
     *
     * @throws IllegalArgumentException with the key that is missing or invalid
     */
    static Topology topology(ConfigValue entry) {
        entry.requireObject();
        int replicationFactor = number(entry, "replication_factor").integer(0);
        List<String> seeds =
                entry.get("seeds").elements().stream().map(ConfigValue::requiredText).toList();
        long nextSerial = number(entry, "next_serial").integer(0L);
        List<HostImage> hosts =
                entry.get("nodes").required("expected a list").elements().stream()
                        .map(TopologyDocument::host)
                        .toList();
        return construct(entry, () -> Topology.of(replicationFactor, seeds, nextSerial, hosts))
                .withReplication(replicationFactor, entry.get("raises_minimum").bool(false))
                .withGrowth(entry.get("growth").isAbsent() ? null : growth(entry.get("growth")));
    }

    private static Growth growth(ConfigValue entry) {
        int initial = number(entry, "initial_groups").integer(0);
        int confirmed = number(entry, "confirmed_groups").integer(0);
        int requested = number(entry, "requested_groups").integer(0);
        List<GroupCounts.Step> steps =
                entry.get("steps").elements().stream()
                        .map(step ->
                                new GroupCounts.Step(
                                        number(step, "groups").integer(0),
                                        number(step, "from_millis").integer(0L)))
                        .toList();
        return construct(
                entry,
                () -> new Growth(new GroupCounts(true, initial, steps), confirmed, requested));
    }

    private static ConfigValue number(ConfigValue entry, String key) {
        return entry.get(key).required("expected a whole number");
    }

    private static HostImage host(ConfigValue entry) {
        String name = entry.get("name").requiredText();
        String nodeId = entry.get("node_id").requiredText();
        String uri = entry.get("uri").requiredText();
        Set<HostRole> roles =
                entry.get("roles").elements().stream()
                        .map(TopologyDocument::role)
                        .collect(Collectors.toSet());
        String zone = entry.get("zone").requiredText();
        boolean draining = entry.get("draining").bool(false);
        return construct(
                entry, () -> new HostImage(name, new NodeId(nodeId), uri, roles, zone, draining));
    }

    private static HostRole role(ConfigValue value) {
        String text = value.requiredText();
        return HostRole.parse(text)
                .orElseThrow(
                        () -> value.invalid("expected meta, ingest or query, got '" + text + "'"));
    }

    /** Runs a validating constructor, and adds the entry's path to its error message. */
    private static <T> T construct(ConfigValue entry, Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (IllegalArgumentException invalid) {
            throw entry.invalid(String.valueOf(invalid.getMessage()));
        }
    }
}
