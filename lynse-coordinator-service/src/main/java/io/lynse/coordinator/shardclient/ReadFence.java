package io.lynse.coordinator.shardclient;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

/** The fencing token of a read, with the confirmation that a member needs before it responds. */
public record ReadFence(ShardGroupId group, Epoch epoch, Confirmation confirmation) {

    public enum Confirmation {
        /**
         * The primary serves the read, or an in-sync replica does with the primary's confirmation.
         */
        PRIMARY,
        /** The primary serves the read after all in-sync members have confirmed its epoch. */
        ALL,
        /** An in-sync member serves the read from its committed data, without confirmation. */
        NONE
    }

    io.lynse.wire.v1.ReadFence toMessage() {
        return io.lynse.wire.v1.ReadFence.newBuilder()
                .setGroup(group.value())
                .setPrimaryEpoch(epoch.value())
                .setConsistency(
                        switch (confirmation) {
                            case PRIMARY -> io.lynse.wire.v1.ReadFence.Consistency.DEFAULT;
                            case ALL -> io.lynse.wire.v1.ReadFence.Consistency.STRONG;
                            case NONE -> io.lynse.wire.v1.ReadFence.Consistency.UNCONFIRMED;
                        })
                .build();
    }
}
