package io.lynse.shard.membership;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;

/**
 * The complete input of a membership decision.
 *
 * @param leadingEpoch the epoch in which this process accepts writes, or {@link Epoch#NONE}; it is
 *     not persisted, so a restarted node leads no epoch
 */
public record RuntimeState(NodeId self, PersistentState persistent, Epoch leadingEpoch) {

    public static RuntimeState started(NodeId self, PersistentState stored) {
        return new RuntimeState(self, stored, Epoch.NONE);
    }

    /** Returns whether this process accepts writes in the given epoch. */
    public boolean isLeading(Epoch epoch) {
        return leadingEpoch.equals(epoch) && !epoch.equals(Epoch.NONE);
    }
}
