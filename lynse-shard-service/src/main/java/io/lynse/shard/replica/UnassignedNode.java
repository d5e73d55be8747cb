package io.lynse.shard.replica;

import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.MembershipPolicy.ViewDecision;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.MemberReport;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.apply.CommitRule;

import java.time.Duration;
import java.util.Optional;

/**
 * A standalone node that has not adopted a view of any shard group yet, and can be asked to join
 * one.
 */
record UnassignedNode(LocalReplica storage, NodeMembership membership) {

    /**
     * Restores the standalone commit rule, in case the process stopped while the node was joining a
     * group.
     */
    void resumeStandalone() {
        if (storage.quarantineReason() == null
                && storage.log().rule() instanceof CommitRule.WhenReplicated) {
            storage.log().setCommitRule(new CommitRule.WhenDurable());
        }
    }

    /**
     * Prepares the node to join a group. A node that already has log entries is rejected, because
     * the other members would lack them.
     *
     * @return why the node cannot join, or empty if it is about to join
     */
    Optional<String> prepareToJoin(GroupView view, String uri) {
        membership.beginJoining();
        boolean holdsData =
                membership.isRestoring()
                        || storage.quarantineReason() != null
                        || !storage.lastLsn().equals(Lsn.NONE);
        if (!(MembershipPolicy.onView(membership.state(), view, uri, holdsData)
                instanceof ViewDecision.Reject(String reason))) {
            return Optional.empty();
        }
        membership.abortJoining();
        return Optional.of(reason);
    }

    MemberReport report() {
        PersistentState persistent = membership.state().persistent();
        MembershipPolicy.Report status = membership.report();
        boolean lost = storage.quarantineReason() != null;
        return new MemberReport(
                status.role(),
                false,
                persistent.seenEpoch(),
                persistent.ledEpoch(),
                persistent.ledEpoch(),
                storage.lastLsn(),
                storage.appliedLsn(),
                true,
                Duration.ZERO,
                false,
                false,
                lost ? DataIntegrity.LOST : DataIntegrity.INTACT,
                null,
                Lsn.NONE,
                lost ? String.valueOf(storage.quarantineReason()) : status.problem());
    }
}
