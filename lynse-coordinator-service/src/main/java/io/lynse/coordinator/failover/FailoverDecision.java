package io.lynse.coordinator.failover;

import io.lynse.coordinator.status.Problem;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

/** The action to take for the primary of one shard group. */
public sealed interface FailoverDecision {

    record Keep(MemberImage primary) implements FailoverDecision {}

    /**
     * Promote the candidate into a new epoch.
     *
     * @param keepOldPrimaryInSync whether the old primary stays in the in-sync set, because it is
     *     responsive and has every acknowledged write
     * @param committed the candidate's committed LSN
     */
    record Promote(
            ShardGroupId group,
            MemberImage candidate,
            Epoch expected,
            Epoch seen,
            boolean keepOldPrimaryInSync,
            PromotionCause cause,
            Lsn committed)
            implements FailoverDecision {

        /** Returns the metadata command that carries out this promotion. */
        public Command command() {
            return keepOldPrimaryInSync
                    ? new Command.SwitchOver(group, candidate, expected, seen)
                    : new Command.Promote(group, candidate, expected, seen, committed);
        }
    }

    /**
     * Switch over, because the primary is shutting down or its disk is full. It remains the primary
     * until its successor takes over.
     *
     * @param next the promotion of the successor
     */
    record HandOver(Promote next) implements FailoverDecision {}

    /** No member can be promoted safely, so the group stays unavailable. */
    record NoSafeMember(ShardGroupId group, Problem problem) implements FailoverDecision {}

    /**
     * This coordinator cannot reach the primary, but the candidate has not confirmed the failure.
     */
    record FailureUnconfirmed(ShardGroupId group, Problem problem) implements FailoverDecision {}
}
