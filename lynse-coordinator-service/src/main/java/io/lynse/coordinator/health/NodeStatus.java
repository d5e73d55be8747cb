package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

/**
 * The state of one member after its latest probe.
 *
 * @param reason the explanation for an operator, or empty if there is nothing to explain
 * @param breakerOpen whether the node has reached the failure threshold
 * @param report the node's response, or null if it did not respond
 * @param fallbackReason why calls to the node use HTTP, or empty if they use gRPC
 */
public record NodeStatus(
        MemberImage member,
        NodeState state,
        String reason,
        boolean breakerOpen,
        @Nullable NodeReport report,
        String fallbackReason) {

    /** Creates the status of a node that sent no report. */
    private NodeStatus(MemberImage member, NodeState state, String reason, boolean breakerOpen) {
        this(member, state, reason, breakerOpen, null, "");
    }

    /**
     * Classifies a probe result. Checks that the node belongs to this cluster and group and has the
     * expected id.
     *
     * @param unhealthy whether the node's breaker is open
     */
    public static NodeStatus of(
            MemberImage member,
            ProbeResult result,
            boolean unhealthy,
            String clusterId,
            ShardGroupId group,
            Epoch epoch) {
        return switch (result) {
            case ProbeResult.Unresponsive(String reason) ->
                    new NodeStatus(
                            member,
                            unhealthy ? NodeState.UNHEALTHY : NodeState.SUSPECT,
                            reason,
                            unhealthy);
            case ProbeResult.ConnectionRefused(String reason) ->
                    new NodeStatus(
                            member,
                            unhealthy ? NodeState.UNHEALTHY : NodeState.SUSPECT,
                            reason,
                            unhealthy);
            case ProbeResult.HttpOnly(String reason) ->
                    new NodeStatus(member, NodeState.GRPC_UNREACHABLE, reason, unhealthy);
            case ProbeResult.Rejected(NodeState state, String reason) ->
                    new NodeStatus(member, state, reason, unhealthy);
            case ProbeResult.Responded(NodeReport report, String fallbackReason) ->
                    fromReport(member, report, unhealthy, clusterId, group, epoch)
                            .withFallbackReason(fallbackReason);
        };
    }

    private static NodeStatus fromReport(
            MemberImage member,
            NodeReport report,
            boolean breakerOpen,
            String clusterId,
            ShardGroupId group,
            Epoch epoch) {
        if (!report.clusterId().isEmpty() && !report.clusterId().equals(clusterId)) {
            String reason =
                    "the node belongs to cluster "
                            + report.clusterId()
                            + ", not to "
                            + clusterId
                            + "; point this coordinator at that cluster, or keep the node's data"
                            + " and restart it with a new, empty data directory";
            return new NodeStatus(member, NodeState.OTHER_CLUSTER, reason, breakerOpen, report, "");
        }
        if (!report.group().isEmpty() && !report.group().equals(group.value())) {
            String reason =
                    "the node's data directory belongs to shard group "
                            + report.group()
                            + ", not to "
                            + group
                            + "; restore the correct data directory, or restart the node with an"
                            + " empty one";
            return new NodeStatus(member, NodeState.OTHER_GROUP, reason, breakerOpen, report, "");
        }
        if (member.is(ShardGroupImage.AWAITING_RESTORE)) {
            return new NodeStatus(
                    member,
                    NodeState.OTHER_NODE,
                    "the member is waiting for its data from the object store",
                    breakerOpen,
                    report,
                    "");
        }
        NodeId expected = member.nodeId();
        if (expected != null && !expected.equals(report.nodeId())) {
            String reason =
                    "node "
                            + report.nodeId()
                            + " responds at this address, but the cluster expects node "
                            + expected
                            + ": the data directory was wiped or swapped; restore the original one";
            return new NodeStatus(member, NodeState.OTHER_NODE, reason, breakerOpen, report, "");
        }
        // A node that has seen a later epoch ignores this assignment. It joins once a promotion
        // raises the group's epoch above its own.
        boolean waitsForEpoch = report.seenEpoch().compareTo(epoch) > 0;
        if (report.clusterId().isEmpty() && !waitsForEpoch) {
            return new NodeStatus(
                    member, NodeState.NOT_JOINED, report.problem(), breakerOpen, report, "");
        }
        return new NodeStatus(member, NodeState.HEALTHY, report.problem(), breakerOpen, report, "");
    }

    /** Returns this status for a member that may still be starting. */
    public NodeStatus asUnknown() {
        return new NodeStatus(member, NodeState.UNKNOWN, reason, breakerOpen);
    }

    private NodeStatus withFallbackReason(String newReason) {
        return new NodeStatus(member, state, reason, breakerOpen, report, newReason);
    }

    /**
     * Returns this status as {@code copied_node}, with the reason why the metadata rejected the
     * node.
     */
    public NodeStatus asCopiedNode(String rejection) {
        return new NodeStatus(
                member, NodeState.COPIED_NODE, rejection, breakerOpen, report, fallbackReason);
    }

    /** Returns the transport over which the node responded, or null if it did not respond. */
    public @Nullable Transport transport() {
        if (report == null) return null;
        return fallbackReason.isEmpty() ? Transport.GRPC : Transport.HTTP;
    }

    /** Returns whether a node with a different id responds at this member's address. */
    public boolean isAnotherNode() {
        return state == NodeState.OTHER_NODE;
    }

    /**
     * Returns whether the data directory at this member's address belongs to another shard group.
     */
    public boolean isInOtherGroup() {
        return state == NodeState.OTHER_GROUP;
    }

    /**
     * Returns whether a node of another cluster has replaced this member at its address. That node
     * cannot join in its place.
     */
    public boolean isDisplaced() {
        return state == NodeState.OTHER_CLUSTER
                && report != null
                && member.bound()
                && !member.is(report.nodeId());
    }

    /** Returns whether the node has reached the failure threshold. */
    public boolean isUnhealthy() {
        return state == NodeState.UNHEALTHY;
    }

    public boolean isHealthy() {
        return state == NodeState.HEALTHY;
    }
}
