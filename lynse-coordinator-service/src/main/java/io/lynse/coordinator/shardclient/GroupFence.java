package io.lynse.coordinator.shardclient;

import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import org.jspecify.annotations.Nullable;

/**
 * The fencing token of a request. A node rejects the request unless it is the group's primary in this epoch.
 *
 * @param lease the lease epoch of a leader's request, or null for other requests; a node that has seen a later one rejects the request
 * @param since for the retry of a write with an unknown outcome, a lower bound of the committed LSN before that attempt; otherwise null
 */
public record GroupFence(ShardGroupId group, Epoch epoch, @Nullable LeaseEpoch lease, @Nullable Lsn since) {

    public GroupFence(ShardGroupId group, Epoch epoch) {
        this(group, epoch, null, null);
    }

    public GroupFence under(LeaseEpoch decided) {
        return new GroupFence(group, epoch, decided, since);
    }

    public GroupFence repeating(Lsn committedBefore) {
        return new GroupFence(group, epoch, lease, committedBefore);
    }

    io.lynse.wire.v1.Fence message() {
        var message = io.lynse.wire.v1.Fence.newBuilder().setGroup(group.value()).setPrimaryEpoch(epoch.value());
        if (lease != null) message.setUnderLease(lease.value());
        if (since != null) message.setRepeatSince(since.value());
        return message.build();
    }
}
