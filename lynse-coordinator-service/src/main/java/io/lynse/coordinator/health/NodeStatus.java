package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.Transport;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one member now.
 *
 * @param state   {@code healthy}, {@code suspect} (silent, but not often enough), {@code unhealthy}, or what is wrong: {@code wrong_key},
 *                {@code wrong_version}, {@code wrong_certificate}, {@code grpc_unreachable}, {@code other_cluster}, {@code other_group}, {@code other_node}, {@code not_joined},
 *                {@code copied_node}
 * @param reason  for people; empty: nothing to say
 * @param breaker {@code closed} or {@code open}
 * @param report  the last answer; null: none since the last silence
 * @param detour  why its answer came by HTTP, as all its calls go now; empty: it did not
 */
public record NodeStatus(MemberImage member, String state, String reason, String breaker, @Nullable NodeReport report, String detour) {

    /** Without an answer. */
    private NodeStatus(MemberImage member, String state, String reason, String breaker) {
        this(member, state, reason, breaker, null, "");
    }

    static final String HEALTHY = "healthy";

    private static final String UNHEALTHY = "unhealthy";

    private static final String OTHER_NODE = "other_node";

    private static final String OTHER_CLUSTER = "other_cluster";

    private static final String OTHER_GROUP = "other_group";

    /** Judges an answer: is this the member that the image means, and does it follow this cluster? @param unhealthy whether its breaker is open */
    static NodeStatus of(MemberImage member, ProbeResult result, boolean unhealthy, String clusterId, ShardGroupId group, Epoch epoch) {
        String open = unhealthy ? "open" : "closed";
        return switch (result) {
            case ProbeResult.Silent(String reason) -> new NodeStatus(member, unhealthy ? UNHEALTHY : "suspect", reason, open);
            case ProbeResult.NobodyListens(String reason) -> new NodeStatus(member, unhealthy ? UNHEALTHY : "suspect", reason, open);
            case ProbeResult.HttpOnly(String reason) -> new NodeStatus(member, "grpc_unreachable", reason, open);
            case ProbeResult.Refused(String state, String reason) -> new NodeStatus(member, state, reason, open);
            case ProbeResult.Answered(NodeReport report, String detour) -> judged(member, report, open, clusterId, group, epoch).by(detour);
        };
    }

    private static NodeStatus judged(MemberImage member, NodeReport report, String breaker, String clusterId, ShardGroupId group, Epoch epoch) {
        if (!report.clusterId().isEmpty() && !report.clusterId().equals(clusterId)) {
            String reason = "it belongs to cluster " + report.clusterId() + ", this is " + clusterId
                    + "; start it on an empty data directory, or give this coordinator that cluster's state";
            return new NodeStatus(member, OTHER_CLUSTER, reason, breaker, report, "");
        }
        if (!report.group().isEmpty() && !report.group().equals(group.value())) {
            String reason = "its data directory belongs to shard group " + report.group() + ", not to " + group
                    + "; put the right data directory back, or start the node on an empty one";
            return new NodeStatus(member, OTHER_GROUP, reason, breaker, report, "");
        }
        NodeId expected = member.nodeId();
        if (expected != null && !expected.equals(report.nodeId())) {
            String reason = "node " + report.nodeId() + " answers at its address, the cluster waits for node " + expected
                    + ": a wiped or swapped data directory; put the old one back";
            return new NodeStatus(member, OTHER_NODE, reason, breaker, report, "");
        }
        // A node that has seen a later epoch than the view's does not take the view, but will once it is promoted above it.
        boolean waitsForEpoch = report.seenEpoch().compareTo(epoch) > 0;
        if (report.clusterId().isEmpty() && !waitsForEpoch) return new NodeStatus(member, "not_joined", report.trouble(), breaker, report, "");
        return new NodeStatus(member, HEALTHY, report.trouble(), breaker, report, "");
    }

    private NodeStatus by(String way) {
        return new NodeStatus(member, state, reason, breaker, report, way);
    }

    /** The same, with what the metadata said when the node was to join. */
    NodeStatus copied(String refusal) {
        return new NodeStatus(member, "copied_node", refusal, breaker, report, detour);
    }

    /** By which way it answers; null: it does not. */
    public @Nullable Transport transport() {
        if (report == null) return null;
        return detour.isEmpty() ? Transport.GRPC : Transport.HTTP;
    }

    /** Whether somebody else's disk is at this member's address. */
    boolean isAnotherNode() {
        return state.equals(OTHER_NODE);
    }

    /** Returns whether the data directory at this member's address belongs to another shard group. */
    boolean isInOtherGroup() {
        return state.equals(OTHER_GROUP);
    }

    /** Whether a disk of another cluster is at this member's address: the member is not there, and that node cannot take its place. */
    boolean isDisplaced() {
        return state.equals(OTHER_CLUSTER) && report != null && member.bound() && !member.is(report.nodeId());
    }

    /** Whether it was silent too often. */
    public boolean isUnhealthy() {
        return state.equals(UNHEALTHY);
    }

    public boolean healthy() {
        return state.equals(HEALTHY);
    }
}
