package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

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
        out.put("next_serial", topology.nextSerial());
        out.put("nodes", topology.hosts().values().stream().map(TopologyDocument::of).toList());
        return out;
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
        int replicationFactor =
                entry.get("replication_factor").required("expected a whole number").integer(0);
        List<String> seeds =
                entry.get("seeds").elements().stream().map(ConfigValue::requiredText).toList();
        long nextSerial = entry.get("next_serial").required("expected a whole number").integer(0L);
        List<HostImage> hosts =
                entry.get("nodes").required("expected a list").elements().stream()
                        .map(TopologyDocument::host)
                        .toList();
        return construct(entry, () -> Topology.of(replicationFactor, seeds, nextSerial, hosts))
                .withReplication(replicationFactor, entry.get("raises_minimum").bool(false));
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
