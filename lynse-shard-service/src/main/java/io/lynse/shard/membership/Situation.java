package io.lynse.shard.membership;

import io.lynse.model.Epoch;
import io.lynse.model.NodeId;

/**
 * The complete input of a membership decision.
 *
 * @param leading the epoch in which this process accepts writes, or {@link Epoch#NONE}; it is not persisted, so a restarted node leads no epoch
 */
public record Situation(NodeId self, Standing standing, Epoch leading) {

    public static Situation started(NodeId self, Standing stored) {
        return new Situation(self, stored, Epoch.NONE);
    }

    /** Returns whether this process accepts writes in the given epoch. */
    public boolean leads(Epoch epoch) {
        return leading.equals(epoch) && !epoch.equals(Epoch.NONE);
    }
}
