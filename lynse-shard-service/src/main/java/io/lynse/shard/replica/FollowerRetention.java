package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.storage.apply.ReplicatedLog;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Registers the followers for which the primary's log must retain entries. Confined to the driver
 * thread.
 */
final class FollowerRetention {

    private final ReplicatedLog log;
    private final Set<NodeId> registered = new HashSet<>();
    private Epoch primaryEpoch = Epoch.NONE;

    FollowerRetention(ReplicatedLog log) {
        this.log = log;
    }

    /** Registers a member to which a stream was started or entries were sent. */
    void register(MemberImage member) {
        NodeId node = member.nodeId();
        if (node != null && registered.add(node)) log.registerFollower(node);
    }

    /**
     * Records that the member has the log up to this LSN on disk, reconciled in the current epoch.
     */
    void confirmed(MemberImage member, Lsn durable) {
        NodeId node = member.nodeId();
        if (node != null && registered.contains(node)) log.updateFollowerLsn(node, durable);
    }

    /**
     * Unregisters nodes that have left the group. They send no more confirmations, so the log would
     * otherwise grow to its retention limit.
     */
    void retainOnly(List<MemberImage> members) {
        registered.removeIf(node -> {
            if (members.stream().anyMatch(member -> member.is(node))) return false;
            log.unregisterFollower(node);
            return true;
        });
    }

    /**
     * Unregisters all followers when the epoch changes, because their confirmations were valid only
     * in the old epoch.
     */
    void setEpoch(Epoch epoch) {
        if (epoch.equals(primaryEpoch)) return;
        primaryEpoch = epoch;
        registered.forEach(log::unregisterFollower);
        registered.clear();
    }
}
