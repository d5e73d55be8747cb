package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Lsn;

import org.junit.jupiter.api.Test;

/**
 * Tests the minimum number of in-sync members, which an operator can change while writes are
 * pending.
 */
class MinActiveMembersTest extends MemberCoreFixture {

    @Test
    void rejectsWriteBeforeAppendingBelowMinimum() {
        MemberCore a = primary(ReplicaState.STALE, new Durability(true, 2));
        assertThat(on(a, write(1, W)))
                .hasSize(1)
                .first()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        reply ->
                                assertThat(reply.result())
                                        .isInstanceOfSatisfying(
                                                RequestResult.Rejected.class,
                                                refused ->
                                                        assertThat(refused.error())
                                                                .isInstanceOf(
                                                                        LynseError.Unavailable
                                                                                .class)));
    }

    @Test
    void keepsLaggingMemberAtMinimum() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick())).noneMatch(effect -> effect instanceof Effect.Propose);
    }

    /**
     * Otherwise the client would get only a timeout, and the write could still be applied later.
     */
    @Test
    void rejectsNewWritesWhileRequiredMemberLags() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        reconcile(a, 1);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        now += 2 * SECOND;
        assertThat(on(a, write(2, new RequestKey(2, 2))))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        reply ->
                                assertThat(reply.result())
                                        .isInstanceOfSatisfying(
                                                RequestResult.Rejected.class,
                                                refused ->
                                                        assertThat(refused.error().message())
                                                                .contains(
                                                                        "is waiting for"
                                                                                + " http://b")));
        on(a, from(B, new ReplicationMessage.Ack(F1, 1, lsn(1), lsn(2), 0)));
        assertThat(on(a, write(3, new RequestKey(3, 3))))
                .anyMatch(effect -> effect instanceof Effect.Append);
    }

    @Test
    void rejectsNewWritesOnceRequiredMemberRefusesConnection() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        reconcile(a, 1);
        on(a, from(B, new ReplicationMessage.Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        on(a, new Event.ConnectionRefused(B));
        assertThat(on(a, write(1, W))).noneMatch(effect -> effect instanceof Effect.Append);
        on(a, from(B, new ReplicationMessage.Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        assertThat(on(a, write(1, W))).anyMatch(effect -> effect instanceof Effect.Append);
    }

    @Test
    void rejectsNewWritesIfRequiredMemberWentDownWhileIdle() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        reconcile(a, 1);
        on(a, from(B, new ReplicationMessage.Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        now += 3 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Send(B, new ReplicationMessage.Hello(F1, 2, B)));
        assertThat(on(a, write(1, W))).noneMatch(effect -> effect instanceof Effect.Append);
    }

    /** An operator lowers the minimum so that writes continue without a lost replica. */
    @Test
    void lowerMinimumAppliesToWriteWaitingForLaggingMember() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        now += 2 * SECOND;
        on(a, new Event.ViewReceived(view(E1, 2, ReplicaState.ACTIVE), A.uri()));
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE))))
                .contains(new Effect.Apply(lsn(1)));
    }

    @Test
    void lowerMinimumCommitsWriteBlockedByTooFewMembers() {
        MemberCore a = primary(ReplicaState.ACTIVE, new Durability(true, 2));
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
        assertThat(
                        on(
                                a,
                                new Event.ViewReceived(
                                        view(E1, 2, ReplicaState.STALE, 2, Durability.DEFAULT),
                                        A.uri())))
                .contains(new Effect.Apply(lsn(1)));
    }

    @Test
    void higherMinimumAppliesToPendingAndNewWrites() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, write(1, W));
        on(
                a,
                new Event.ViewReceived(
                        view(E1, 2, ReplicaState.STALE, 1, new Durability(true, 2)), A.uri()));
        assertThat(on(a, new Event.Fsynced(lsn(1))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
        assertThat(on(a, write(2, new RequestKey(2, 2))))
                .noneMatch(effect -> effect instanceof Effect.Append);
    }

    @Test
    void ignoresMinimumFromOlderView() {
        MemberCore a = primary(ReplicaState.STALE);
        on(
                a,
                new Event.ViewReceived(
                        view(E1, 3, ReplicaState.STALE, 2, new Durability(true, 2)), A.uri()));
        assertThat(
                        on(
                                a,
                                new Event.ViewReceived(
                                        view(E1, 2, ReplicaState.STALE, 1, Durability.DEFAULT),
                                        A.uri())))
                .isEmpty();
        assertThat(on(a, write(1, W))).noneMatch(effect -> effect instanceof Effect.Append);
    }

    /**
     * The metadata rejects the proposal for the previous version. Repeating it would shrink the
     * in-sync set below the new minimum.
     */
    @Test
    void higherMinimumCancelsPendingRemoval() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        on(
                a,
                new Event.ViewReceived(
                        view(E1, 2, ReplicaState.ACTIVE, 2, new Durability(true, 2)), A.uri()));
        on(a, new Event.GroupRead(group(2, ReplicaState.ACTIVE)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick())).noneMatch(effect -> effect instanceof Effect.Propose);
    }
}
