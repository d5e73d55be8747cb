package io.lynse.shard.grpc.transport;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.wire.v1.ReadFence;

import org.jspecify.annotations.Nullable;

/** Decodes the fencing fields of a request: shard group, epoch, consistency and lease. */
public final class Fences {

    private Fences() {}

    /**
     * Decodes the fence of a write.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if it names no group
     */
    public static Fence fence(io.lynse.wire.v1.Fence fence) {
        return fence(fence.getGroup(), fence.getPrimaryEpoch());
    }

    /**
     * Decodes the fence of a read.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if it names no group
     */
    public static Fence fence(ReadFence fence) {
        return fence(fence.getGroup(), fence.getPrimaryEpoch());
    }

    private static Fence fence(String group, long epoch) {
        return Replies.decode("fence", () -> new Fence(new ShardGroupId(group), new Epoch(epoch)));
    }

    /**
     * Decodes the consistency level of a read.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if this version does not know the level
     */
    public static Consistency consistency(ReadFence fence) {
        return switch (fence.getConsistency()) {
            case DEFAULT -> fence.getAllowLease() ? Consistency.LEASED : Consistency.DEFAULT;
            case STRONG -> Consistency.STRONG;
            case UNCONFIRMED -> Consistency.UNCONFIRMED;
            case UNRECOGNIZED ->
                    throw new LynseException(
                            LynseError.invalid(
                                    "fence.consistency",
                                    "unknown consistency " + fence.getConsistencyValue()));
        };
    }

    /**
     * Returns the group's commit LSN from before the first attempt of a retried write, or null if
     * no earlier attempt is in doubt.
     */
    public static @Nullable Lsn retrySince(io.lynse.wire.v1.Fence fence) {
        return fence.hasRepeatSince()
                ? Replies.decode("repeat_since", () -> new Lsn(fence.getRepeatSince()))
                : null;
    }

    /**
     * Returns the coordinator lease under which the request was issued, or null if there is none.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the lease epoch is invalid
     */
    public static @Nullable LeaseEpoch lease(io.lynse.wire.v1.Fence fence) {
        return fence.hasUnderLease()
                ? Replies.decode("under_lease", () -> new LeaseEpoch(fence.getUnderLease()))
                : null;
    }
}
