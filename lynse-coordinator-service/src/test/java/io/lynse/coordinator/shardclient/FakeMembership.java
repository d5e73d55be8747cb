package io.lynse.coordinator.shardclient;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.wire.v1.Fence;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ReadFence;

/**
 * The membership state of a {@link FakeShard}. Like a real node, it applies group assignments and
 * rejects calls with the wrong epoch or an old lease. Guarded by the shard's lock.
 */
final class FakeMembership {

    private final String uri;
    private String nodeId;
    private String clusterId = "";
    private String group = "";
    private boolean primary;
    private long seenEpoch;
    private long ledEpoch;
    private long leadingEpoch;
    private long lease; // the latest lease epoch received
    private int minActiveMembers; // from the latest assignment

    FakeMembership(String uri, String nodeId) {
        this.uri = uri;
        this.nodeId = nodeId;
    }

    ShardGroupId group() {
        return new ShardGroupId(group);
    }

    int minActiveMembers() {
        return minActiveMembers;
    }

    void restart() {
        leadingEpoch = 0;
    }

    void wipe(String newNodeId) {
        nodeId = newNodeId;
        clusterId = "";
        group = "";
        seenEpoch = 0;
        ledEpoch = 0;
        leadingEpoch = 0;
    }

    void joinOtherCluster(String cluster) {
        clusterId = cluster;
        group = "other";
    }

    void observeLease(LeaseEpoch leaseEpoch) {
        lease = leaseEpoch.value();
    }

    /**
     * Applies the probe's assignment, if any, and returns the node's status without the storage
     * statistics.
     */
    ProbeReply.Builder handleProbe(ProbeRequest request) {
        String problem = applyAssignment(request);
        return ProbeReply.newBuilder()
                .setNodeId(nodeId)
                .setVersion("fake")
                .setClusterId(clusterId)
                .setGroup(group)
                .setSeenEpoch(seenEpoch)
                .setLedEpoch(ledEpoch)
                .setCanLead(
                        problem.isEmpty()
                                && primary
                                && leadingEpoch == seenEpoch
                                && leadingEpoch > 0)
                .setRole(clusterId.isEmpty() ? "standalone" : primary ? "primary" : "replica")
                .setTrouble(problem);
    }

    private String applyAssignment(ProbeRequest request) {
        if (!request.hasView()) return "";
        var view = request.getView();
        if (!clusterId.isEmpty() && !clusterId.equals(view.getClusterId())) {
            return "this node belongs to cluster " + clusterId;
        }
        if (view.getPrimaryEpoch() < seenEpoch) return "";
        clusterId = view.getClusterId();
        group = view.getGroup();
        seenEpoch = view.getPrimaryEpoch();
        minActiveMembers = view.getMinActiveMembers();
        String expected = view.getPrimary().getNodeId();
        primary =
                view.getPrimary().getUri().equals(uri)
                        && (expected.isEmpty() || expected.equals(nodeId));
        if (!primary) {
            leadingEpoch = 0;
        } else if (seenEpoch > ledEpoch) leadingEpoch = ledEpoch = seenEpoch;
        return primary && leadingEpoch == 0 ? "the node restarted and must be promoted again" : "";
    }

    void check(ReadFence fence) {
        check(
                Fence.newBuilder()
                        .setGroup(fence.getGroup())
                        .setPrimaryEpoch(fence.getPrimaryEpoch())
                        .build());
    }

    void check(Fence fence) {
        var id = new ShardGroupId(fence.getGroup());
        if (!fence.getGroup().equals(group) || !primary) {
            throw new LynseException(new LynseError.NotPrimary(id, "not here"));
        }
        if (fence.getPrimaryEpoch() < seenEpoch) {
            throw new LynseException(
                    new LynseError.StaleEpoch(
                            new Epoch(fence.getPrimaryEpoch()), new Epoch(seenEpoch)));
        }
        if (fence.getPrimaryEpoch() > seenEpoch) {
            throw new LynseException(new LynseError.NotPrimary(id, "not adopted yet"));
        }
        if (!fence.hasUnderLease()) return;
        if (fence.getUnderLease() < lease) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "lease "
                                    + fence.getUnderLease()
                                    + " was superseded by lease "
                                    + lease));
        }
        lease = fence.getUnderLease();
    }

    /** Like {@link #check}, but for a write. */
    void checkCanWrite(Fence fence) {
        check(fence);
        if (leadingEpoch != seenEpoch) {
            throw new LynseException(new LynseError.NotPrimary(group(), "the node was restarted"));
        }
    }
}
