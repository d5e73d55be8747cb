package io.lynse.coordinator.health;

import io.lynse.coordinator.status.Problem;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

/**
 * Whether a shard group has a working primary.
 *
 * @param epoch the primary epoch at the time of the check
 * @param problem why the group has no working primary, or null if it has one
 */
public record GroupStatus(ShardGroupId group, Epoch epoch, @Nullable Problem problem) {

    /** Returns whether the group has a working primary. */
    public boolean hasPrimary() {
        return problem == null;
    }

    /** Returns the problem's message, or an empty string if there is no problem. */
    public String reason() {
        return problem == null ? "" : problem.message();
    }
}
