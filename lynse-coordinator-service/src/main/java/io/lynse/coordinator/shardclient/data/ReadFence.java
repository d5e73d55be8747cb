package io.lynse.coordinator.shardclient.data;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

/** The fencing token of a read, with the consistency level that the member must provide. */
public record ReadFence(ShardGroupId group, Epoch epoch, ReadConsistency consistency) {

    public enum ReadConsistency {
        /** Like {@link #DEFAULT}, but a replica that holds a read lease needs no confirmation. */
        LEASED,
        /**
         * The primary serves the read, or an in-sync replica does with the primary's confirmation.
         */
        DEFAULT,
        /** The primary serves the read after all in-sync members have confirmed its epoch. */
        STRONG,
        /** An in-sync member serves the read from its committed data, without confirmation. */
        UNCONFIRMED
    }

    public io.lynse.wire.v1.ReadFence toMessage() {
        return io.lynse.wire.v1.ReadFence.newBuilder()
                .setGroup(group.value())
                .setPrimaryEpoch(epoch.value())
                .setAllowLease(consistency == ReadConsistency.LEASED)
                .setConsistency(
                        switch (consistency) {
                            case LEASED, DEFAULT -> io.lynse.wire.v1.ReadFence.Consistency.DEFAULT;
                            case STRONG -> io.lynse.wire.v1.ReadFence.Consistency.STRONG;
                            case UNCONFIRMED -> io.lynse.wire.v1.ReadFence.Consistency.UNCONFIRMED;
                        })
                .build();
    }
}
