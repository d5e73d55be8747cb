package io.lynse.shard.replica;

import io.lynse.model.CopyState;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.MembershipPolicy.ViewDecision;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.replication.MemberReport;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.apply.CommitRule;
import java.time.Duration;
import java.util.Optional;

/** A standalone node that has not adopted a view of any shard group yet, and can be asked to join one. */
record Newcomer(NodeCopy storage, NodeMembership membership) {

    /** Restores the standalone commit rule, in case the process stopped while the node was joining a group. */
    void stayAlone() {
        if (storage.quarantineReason() == null && storage.log().rule() instanceof CommitRule.WhenTold) storage.log().commitBy(new CommitRule.WhenDurable());
    }

    /**
     * Prepares the node to join a group. A node that already has log entries is rejected, because the other members would lack them.
     *
     * @return why the node cannot join, or empty if it is about to join
     */
    Optional<String> prepareToJoin(GroupView view, String uri) {
        membership.beginJoining();
        boolean holdsData = storage.quarantineReason() != null || !storage.lastLsn().equals(Lsn.NONE);
        if (!(MembershipPolicy.onView(membership.situation(), view, uri, holdsData) instanceof ViewDecision.Refuse(String reason))) return Optional.empty();
        membership.giveUpJoining();
        return Optional.of(reason);
    }

    MemberReport report() {
        Standing standing = membership.situation().standing();
        MembershipPolicy.Report told = membership.report();
        boolean lost = storage.quarantineReason() != null;
        return new MemberReport(
                told.role(), false, standing.seen(), standing.led(), standing.led(), storage.lastLsn(), storage.appliedLsn(), true, Duration.ZERO, false, false,
                lost ? CopyState.LOST : CopyState.WHOLE, null, Lsn.NONE, lost ? String.valueOf(storage.quarantineReason()) : told.trouble());
    }
}
