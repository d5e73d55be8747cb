package io.lynse.coordinator.formation;

import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.logs.GroupCounts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds configuration errors in the seeds' reports. Each message names the cause and the fix. */
final class SeedConflicts {

    private SeedConflicts() {}

    /**
     * Finds a name or a data directory that appears twice among the seeds and the local host.
     *
     * @param reports the reports by seed address
     */
    static Optional<String> duplicateIdentity(LocalHost local, Map<String, HostStatus> reports) {
        var seedsById = new HashMap<NodeId, String>();
        var seedsByName = new HashMap<String, String>();
        for (var entry : reports.entrySet()) {
            String seed = entry.getKey();
            HostStatus report = entry.getValue();
            String sameId = seedsById.putIfAbsent(report.nodeId(), seed);
            if (sameId != null) {
                return Optional.of(
                        "The seeds "
                                + sameId
                                + " and "
                                + seed
                                + " are the same node, or have copies of one data directory. List"
                                + " each node once in cluster.seeds, and give each node its own"
                                + " data_dir.");
            }
            String sameName = seedsByName.putIfAbsent(report.name(), seed);
            if (sameName != null) {
                return Optional.of(duplicateName("The seeds " + sameName + " and " + seed, report));
            }
            boolean hasLocalId = report.nodeId().equals(local.nodeId());
            boolean hasLocalName = report.name().equals(local.name());
            if (hasLocalName && !hasLocalId) {
                return Optional.of(duplicateName("This node and the seed " + seed, report));
            }
            if (hasLocalId && !hasLocalName) {
                return Optional.of(
                        "This node's data directory is a copy of the data directory of node '"
                                + report.name()
                                + "' at "
                                + seed
                                + ". Set data_dir to a new path. Keep the copy until you know that"
                                + " the other node has current data.");
            }
        }
        return Optional.empty();
    }

    /** Finds a setting that must be equal on all seeds, and differs on one seed. */
    static Optional<String> differentSetting(LocalHost local, String seed, HostStatus report) {
        List<String> seeds = LocalHost.normalize(report.seeds());
        if (!seeds.equals(local.seeds())) {
            return Optional.of(differs("cluster.seeds", local.seeds(), seeds, seed, report));
        }
        if (fixedGroups(report.groups()) != fixedGroups(local.groups())) {
            return Optional.of(
                    differs(
                            "cluster.groups",
                            groupsText(local.groups()),
                            groupsText(report.groups()),
                            seed,
                            report));
        }
        return Optional.empty();
    }

    /** A seed of an older release reports its default as if it were configured. */
    static int fixedGroups(int configured) {
        return configured == 0 ? GroupCounts.FIXED_DEFAULT : configured;
    }

    private static String groupsText(int configured) {
        return configured == 0 ? "unset" : Integer.toString(configured);
    }

    /**
     * Finds another replication factor on a seed. The setting matters only to seeds that form a
     * cluster. Afterwards, the metadata has the factor.
     */
    static Optional<String> differentFactor(LocalHost local, String seed, HostStatus report) {
        if (report.replicationFactor() != local.replicationFactor()) {
            return Optional.of(
                    differs(
                            "cluster.replication_factor",
                            local.replicationFactor(),
                            report.replicationFactor(),
                            seed,
                            report));
        }
        return Optional.empty();
    }

    private static String duplicateName(String nodes, HostStatus report) {
        return nodes
                + " both have cluster.node_id '"
                + report.name()
                + "'. Give each node a unique cluster.node_id.";
    }

    private static String differs(
            String key, Object here, Object there, String seed, HostStatus report) {
        return "%s is %s on this node, but %s on node '%s' at %s. Set the same %s on all seeds."
                .formatted(key, here, there, report.name(), seed, key);
    }
}
