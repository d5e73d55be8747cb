package io.lynse.coordinator.events;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.placement.HostLiveness;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * What this coordinator's probes show at one time.
 *
 * @param nodes the condition of every node of the cluster, by name or URI
 * @param groupsWithoutPrimary the reason for each group that has no working primary, by name
 */
record HealthSample(
        Map<String, NodeCondition> nodes,
        Map<String, String> groupsWithoutPrimary,
        boolean hasQuorum) {
    /** Whether a node works. */
    enum NodeCondition {
        UP,
        DOWN,
        /** The node is starting or stopping, or has missed too few probes to count as down. */
        UNCERTAIN
    }

    HealthSample {
        nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
        groupsWithoutPrimary = Collections.unmodifiableMap(new TreeMap<>(groupsWithoutPrimary));
    }

    /**
     * Reads the latest probe results.
     *
     * @param hosts null unless the cluster consists of equal nodes
     */
    static HealthSample of(
            ClusterImage image,
            ClusterHealth health,
            @Nullable PlacementView hosts,
            boolean hasQuorum) {
        var nodes = new HashMap<String, NodeCondition>();
        var groups = new HashMap<String, String>();
        for (ShardGroupImage group : image.openGroups()) {
            health.group(group.id())
                    .filter(status -> !status.hasPrimary())
                    .ifPresent(status -> groups.put(group.id().value(), status.reason()));
            if (hosts != null) continue;
            for (MemberImage member : group.members()) {
                nodes.put(
                        member.uri(),
                        health.node(member.uri())
                                .map(HealthSample::memberCondition)
                                .orElse(NodeCondition.UNCERTAIN));
            }
        }
        if (hosts != null) {
            hosts.hosts()
                    .forEach(host -> nodes.put(host.name(), hostCondition(hosts.livenessOf(host))));
        }
        return new HealthSample(nodes, groups, hasQuorum);
    }

    private static NodeCondition hostCondition(HostLiveness liveness) {
        return switch (liveness) {
            case UP -> NodeCondition.UP;
            case DOWN, ABSENT, OUT -> NodeCondition.DOWN;
            case JOINING, STOPPING -> NodeCondition.UNCERTAIN;
        };
    }

    private static NodeCondition memberCondition(NodeStatus status) {
        return switch (status.state()) {
            case HEALTHY -> NodeCondition.UP;
            case UNKNOWN, SUSPECT, NOT_JOINED -> NodeCondition.UNCERTAIN;
            case GRPC_UNREACHABLE ->
                    status.breakerOpen() ? NodeCondition.DOWN : NodeCondition.UNCERTAIN;
            case UNHEALTHY,
                    WRONG_KEY,
                    WRONG_VERSION,
                    WRONG_CERTIFICATE,
                    OTHER_CLUSTER,
                    OTHER_GROUP,
                    OTHER_NODE,
                    COPIED_NODE ->
                    NodeCondition.DOWN;
        };
    }
}
