package io.lynse.coordinator.failover;

import io.lynse.coordinator.status.Problem;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;

/** What is to be done about the primary of one shard group. */
public sealed interface FailoverDecision {

    record Keep(MemberImage primary) implements FailoverDecision {}

    /**
     * @param oldStays  whether the old primary answers: it has every acknowledged write, and stays active under another
     * @param committed the candidate's committed LSN
     */
    record Promote(
            ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen, boolean oldStays, PromotionCause cause, Lsn committed)
            implements FailoverDecision {

        /** Returns the metadata command that carries out this promotion. */
        public Command command() {
            return oldStays
                    ? new Command.SwitchOver(group, candidate, expected, seen)
                    : new Command.Promote(group, candidate, expected, seen, committed);
        }
    }

    /** The primary is being stopped, or its disk is full; it leads until another one does. @param next who follows it */
    record HandOver(Promote next) implements FailoverDecision {}

    /** No member can be promoted safely, so the group stays unavailable. */
    record NoSafeMember(ShardGroupId group, Problem problem) implements FailoverDecision {}

    /** The primary is silent, but nobody else has said that it is. */
    record Disputed(ShardGroupId group, Problem problem) implements FailoverDecision {}
}
