package io.lynse.coordinator.app.status;

import io.lynse.backend.status.MemorySummary;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes a cluster of shard nodes for {@link ClusterSummaryController}. Each node hosts one
 * member, and no shard node can be the leader.
 */
final class GroupStatusJson {
    private GroupStatusJson() {}

    static Map<String, Object> describe(
            ClusterImage image, ClusterHealth health, boolean hasQuorum) {
        var nodes = new ArrayList<Map<String, Object>>();
        boolean down = false;
        boolean degraded = !hasQuorum;
        for (ShardGroupImage group : image.groups().values()) {
            down |= health.group(group.id()).filter(GroupStatus::hasPrimary).isEmpty();
            for (MemberImage member : group.members()) {
                boolean up = health.node(member.uri()).filter(NodeStatus::isHealthy).isPresent();
                boolean inSync = group.activeMembers().contains(member);
                degraded |= !up || !inSync;
                Map<String, Object> node =
                        node(
                                member,
                                !up ? "down" : inSync ? "up" : "joining",
                                member.equals(group.primary()));
                health.node(member.uri())
                        .filter(NodeStatus::isHealthy)
                        .map(NodeStatus::report)
                        .ifPresent(report -> addUsage(node, report));
                nodes.add(node);
            }
        }
        var data = new LinkedHashMap<String, Object>();
        data.put("status", down ? "down" : degraded ? "degraded" : "healthy");
        data.put("node_count", nodes.size());
        data.put("nodes", nodes);
        return data;
    }

    private static Map<String, Object> node(MemberImage member, String state, boolean primary) {
        var node = new LinkedHashMap<String, Object>();
        node.put("id", member.uri());
        node.put("roles", List.of("ingest"));
        node.put("state", state);
        node.put("leader", false);
        node.put("primaries", primary ? 1 : 0);
        node.put("replicas", primary ? 0 : 1);
        return node;
    }

    private static void addUsage(Map<String, Object> node, NodeReport report) {
        NodeReport.Resources resources = report.resources();
        if (resources != null) {
            node.put("heap_used_bytes", resources.heapUsedBytes());
            if (resources.diskFreeBytes() >= 0)
                node.put("disk_free_bytes", resources.diskFreeBytes());
        }
        MemorySummary.addTo(node, report.memory());
    }
}
