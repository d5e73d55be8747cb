package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.Transport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import org.jspecify.annotations.Nullable;

/**
 * The state of one member after its latest probe.
 *
 * @param reason the explanation for an operator, or empty if there is nothing to explain
 * @param breakerOpen whether the node has reached the failure threshold
 * @param report the node's response, or null if it did not respond
 * @param detour why calls to the node use HTTP, or empty if they use gRPC
 */
public record NodeStatus(MemberImage member, NodeState state, String reason, boolean breakerOpen, @Nullable NodeReport report, String detour) {

    /** Without an answer. */
    private NodeStatus(MemberImage member, NodeState state, String reason, boolean breakerOpen) {
        this(member, state, reason, breakerOpen, null, "");
    }

    /** Judges an answer: is this the member that the image means, and does it follow this cluster? @param unhealthy whether its breaker is open */
    static NodeStatus of(MemberImage member, ProbeResult result, boolean unhealthy, String clusterId, ShardGroupId group, Epoch epoch) {
        return switch (result) {
            case ProbeResult.Silent(String reason) -> new NodeStatus(member, unhealthy ? NodeState.UNHEALTHY : NodeState.SUSPECT, reason, unhealthy);
            case ProbeResult.NobodyListens(String reason) -> new NodeStatus(member, unhealthy ? NodeState.UNHEALTHY : NodeState.SUSPECT, reason, unhealthy);
            case ProbeResult.HttpOnly(String reason) -> new NodeStatus(member, NodeState.GRPC_UNREACHABLE, reason, unhealthy);
            case ProbeResult.Refused(NodeState state, String reason) -> new NodeStatus(member, state, reason, unhealthy);
            case ProbeResult.Answered(NodeReport report, String detour) -> judged(member, report, unhealthy, clusterId, group, epoch).by(detour);
        };
    }

    private static NodeStatus judged(MemberImage member, NodeReport report, boolean breakerOpen, String clusterId, ShardGroupId group, Epoch epoch) {
        if (!report.clusterId().isEmpty() && !report.clusterId().equals(clusterId)) {
            String reason = "it belongs to cluster " + report.clusterId() + ", this is " + clusterId
                    + "; start it on an empty data directory, or give this coordinator that cluster's state";
            return new NodeStatus(member, NodeState.OTHER_CLUSTER, reason, breakerOpen, report, "");
        }
        if (!report.group().isEmpty() && !report.group().equals(group.value())) {
            String reason = "its data directory belongs to shard group " + report.group() + ", not to " + group
                    + "; put the right data directory back, or start the node on an empty one";
            return new NodeStatus(member, NodeState.OTHER_GROUP, reason, breakerOpen, report, "");
        }
        NodeId expected = member.nodeId();
        if (expected != null && !expected.equals(report.nodeId())) {
            String reason = "node " + report.nodeId() + " answers at its address, the cluster waits for node " + expected
                    + ": a wiped or swapped data directory; put the old one back";
            return new NodeStatus(member, NodeState.OTHER_NODE, reason, breakerOpen, report, "");
        }
        // A node that has seen a later epoch than the view's does not take the view, but will once it is promoted above it.
        boolean waitsForEpoch = report.seenEpoch().compareTo(epoch) > 0;
        if (report.clusterId().isEmpty() && !waitsForEpoch) return new NodeStatus(member, NodeState.NOT_JOINED, report.trouble(), breakerOpen, report, "");
        return new NodeStatus(member, NodeState.HEALTHY, report.trouble(), breakerOpen, report, "");
    }

    private NodeStatus by(String way) {
        return new NodeStatus(member, state, reason, breakerOpen, report, way);
    }

    /** The same, with what the metadata said when the node was to join. */
    NodeStatus copied(String refusal) {
        return new NodeStatus(member, NodeState.COPIED_NODE, refusal, breakerOpen, report, detour);
    }

    /** By which way it answers; null: it does not. */
    public @Nullable Transport transport() {
        if (report == null) return null;
        return detour.isEmpty() ? Transport.GRPC : Transport.HTTP;
    }

    /** Whether somebody else's disk is at this member's address. */
    boolean isAnotherNode() {
        return state == NodeState.OTHER_NODE;
    }

    /** Returns whether the data directory at this member's address belongs to another shard group. */
    boolean isInOtherGroup() {
        return state == NodeState.OTHER_GROUP;
    }

    /** Whether a disk of another cluster is at this member's address: the member is not there, and that node cannot take its place. */
    boolean isDisplaced() {
        return state == NodeState.OTHER_CLUSTER && report != null && member.bound() && !member.is(report.nodeId());
    }

    /** Whether it was silent too often. */
    public boolean isUnhealthy() {
        return state == NodeState.UNHEALTHY;
    }

    public boolean healthy() {
        return state == NodeState.HEALTHY;
    }
}
