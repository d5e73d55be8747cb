package io.lynse.coordinator.shardclient.data;

import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

/**
 * The fencing token of a request. A node rejects the request unless it is the group's primary in
 * this epoch.
 *
 * @param lease the lease epoch of a leader's request, or null for other requests; a node that has
 *     seen a later one rejects the request
 * @param retrySince for the retry of a write with an unknown outcome, a lower bound of the
 *     committed LSN before that attempt; otherwise null
 */
public record GroupFence(
        ShardGroupId group, Epoch epoch, @Nullable LeaseEpoch lease, @Nullable Lsn retrySince) {

    public GroupFence(ShardGroupId group, Epoch epoch) {
        this(group, epoch, null, null);
    }

    public GroupFence withLease(LeaseEpoch leaseEpoch) {
        return new GroupFence(group, epoch, leaseEpoch, retrySince);
    }

    public GroupFence asRetry(Lsn committedBefore) {
        return new GroupFence(group, epoch, lease, committedBefore);
    }

    /** Returns the fence of a read that sees every acknowledged write, or fails. */
    public ReadFence toStrongRead() {
        return new ReadFence(group, epoch, ReadFence.ReadConsistency.STRONG);
    }

    public io.lynse.wire.v1.Fence toMessage() {
        var builder =
                io.lynse.wire.v1.Fence.newBuilder()
                        .setGroup(group.value())
                        .setPrimaryEpoch(epoch.value());
        if (lease != null) builder.setUnderLease(lease.value());
        if (retrySince != null) builder.setRepeatSince(retrySince.value());
        return builder.build();
    }
}
