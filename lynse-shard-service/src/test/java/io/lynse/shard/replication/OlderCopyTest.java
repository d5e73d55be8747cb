package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.CheckpointRequired;
import io.lynse.shard.replication.ReplicationMessage.Corrupt;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.storage.log.EpochEnd;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tests a primary whose data directory was replaced by an old copy while the group was down. The
 * copy has LSNs 1 to 2 of epoch 1. The node starts first and is promoted again, to epoch 2. The
 * replica has applied LSNs 1 to 5, all of which were acknowledged.
 */
class OlderCopyTest {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final MemberImage A = new MemberImage("http://a", new NodeId("a"));
    private static final MemberImage B = new MemberImage("http://b", new NodeId("b"));
    private static final MemberImage C = new MemberImage("http://c", new NodeId("c"));
    private static final Epoch E1 = new Epoch(1);
    private static final Epoch E2 = new Epoch(2);
    private static final Fence F2 = new Fence(GROUP, E2);
    private static final long SECOND = 1_000_000_000L;

    private record Text(String text) implements Payload {}

    private long now;

    @Test
    void primaryBehindInSyncMemberStepsDownAndKeepsThatMembersData() {
        MemberCore a = restored(ReplicaState.ACTIVE);
        assertThat(on(a, reportAhead(1)))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.MarkForRebuild.class,
                        marked -> assertThat(marked.state()).isEqualTo(DataIntegrity.LOST));
        assertThat(a.report(now).leads()).isFalse();
        assertThat(a.report(now).integrity())
                .as("the node must not be promoted again, even while B is down")
                .isEqualTo(DataIntegrity.LOST);
        assertThat(a.report(now).problem()).contains("old copy", B.toString());
    }

    @Test
    void staleMemberThatIsAheadRejoinsInSyncSetFirst() {
        MemberCore a = restored(ReplicaState.ACTIVE);
        assertThat(on(a, new Event.ConnectionRefused(B)))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E2, 1, lsn(2))));
        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE)))).isEmpty();
        assertThat(on(a, reportAhead(1)))
                .containsExactly(new Effect.Propose(new Command.MarkActive(GROUP, B, E2, 2)));
        assertThat(on(a, write()))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        refused ->
                                assertThat(refused.result())
                                        .isInstanceOf(RequestResult.Rejected.class));
        now += 5 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .as("B is never marked stale, however long the proposal takes")
                .contains(new Effect.Propose(new Command.MarkActive(GROUP, B, E2, 2)))
                .noneMatch(effect -> effect instanceof Effect.Propose(Command.MarkStale _));
        assertThat(on(a, new Event.GroupRead(group(3, ReplicaState.ACTIVE))))
                .anyMatch(effect -> effect instanceof Effect.MarkForRebuild);
        assertThat(a.report(now).leads()).isFalse();
    }

    /**
     * C has caught up with A and lacks the same entries. If C were promoted, the entries that only
     * B has would be lost.
     */
    @Test
    void followerOfRestoredPrimaryIsMarkedStaleBeforePrimaryStepsDown() {
        MemberCore a = restored(ReplicaState.ACTIVE, replica(C, ReplicaState.STALE));
        on(
                a,
                new Event.Received(
                        C,
                        new Report(
                                F2,
                                2,
                                new EpochHistory(List.of(new EpochEnd(E1, lsn(2)))),
                                lsn(2))));
        assertThat(on(a, new Event.Received(C, new Ack(F2, 2, lsn(2), lsn(3), 0))))
                .contains(new Effect.Propose(new Command.MarkActive(GROUP, C, E2, 1)));
        on(
                a,
                new Event.GroupRead(
                        group(2, ReplicaState.ACTIVE, new ReplicaImage(C, ReplicaState.ACTIVE))));
        assertThat(on(a, reportAhead(1)))
                .containsExactly(
                        new Effect.Propose(new Command.MarkStale(GROUP, C, E2, 2, lsn(2))));
        assertThat(
                        on(
                                a,
                                new Event.GroupRead(
                                        group(
                                                3,
                                                ReplicaState.ACTIVE,
                                                new ReplicaImage(C, ReplicaState.STALE)))))
                .anyMatch(effect -> effect instanceof Effect.MarkForRebuild);
    }

    @Test
    void forkedLogsAreLeftForOperatorToResolve() {
        MemberCore a = primaryWithForkedLog();
        assertThat(on(a, reportAhead(1))).isEmpty();
        assertThat(a.report(now).leads()).isTrue();
        assertThat(a.report(now).divergence())
                .isNotNull()
                .satisfies(fork -> assertThat(fork.members()).containsExactly(B));

        now += SECOND;
        assertThat(on(a, new Event.Tick())).contains(new Effect.Send(B, new Hello(F2, 2, B)));
        assertThat(on(a, new Event.Received(B, new Corrupt(F2, 2))))
                .as("rebuilt by an operator")
                .contains(new Effect.Send(B, new CheckpointRequired(F2, 2)));
        assertThat(a.report(now).divergence()).isNull();
    }

    @Test
    void memberThatIsAheadIsRebuiltAfterForcedPromotion() {
        assertThat(on(restored(ReplicaState.STALE), reportAhead(1)))
                .containsExactly(new Effect.Send(B, new CheckpointRequired(F2, 1)));
    }

    /**
     * B never had LSN 2, which the primary knows to be committed. So B is the member that was
     * restored, to a state before a forced promotion.
     */
    @Test
    void memberWithDifferentHistoryIsRebuilt() {
        var found = new EpochHistory(List.of(new EpochEnd(E1, lsn(1)), new EpochEnd(E2, lsn(2))));
        MemberCore a = promoted(found, E2, new Epoch(3), ReplicaState.ACTIVE);
        var fence = new Fence(GROUP, new Epoch(3));
        var before = new EpochHistory(List.of(new EpochEnd(E1, lsn(5))));
        assertThat(on(a, new Event.Received(B, new Report(fence, 1, before, lsn(5)))))
                .containsExactly(
                        new Effect.Propose(
                                new Command.MarkStale(GROUP, B, new Epoch(3), 1, lsn(2))));
    }

    private MemberCore restored(ReplicaState stateOfB, GroupView.Replica... others) {
        return promoted(
                new EpochHistory(List.of(new EpochEnd(E1, lsn(2)))), E1, E2, stateOfB, others);
    }

    /**
     * Restarts A and promotes it.
     *
     * @param history the history of A's log, all of which is applied
     */
    private MemberCore promoted(
            EpochHistory history,
            Epoch led,
            Epoch next,
            ReplicaState stateOfB,
            GroupView.Replica... others) {
        var found = new MemberLog.Recovered(lsn(1), history, history.last(), Map.of(), Map.of());
        var persisted =
                new PersistentState(
                        new PersistentState.Assignment(view(led, 1, ReplicaState.ACTIVE), A.uri()),
                        led,
                        led);
        var core =
                new MemberCore(ReplicationSettings.DEFAULT, new NodeId("a"), persisted, found, now);
        // The probe on which the coordinator decides the promotion.
        on(core, new Event.ViewReceived(view(led, 1, ReplicaState.ACTIVE), A.uri()));
        assertThat(on(core, new Event.ViewReceived(view(next, 2, stateOfB, others), A.uri())))
                .contains(new Effect.Send(B, new Hello(new Fence(GROUP, next), 1, B)));
        return core;
    }

    /**
     * Returns a primary that has marked B stale and then acknowledged a different entry at LSN 3.
     */
    private MemberCore primaryWithForkedLog() {
        MemberCore a = restored(ReplicaState.ACTIVE);
        on(a, new Event.ConnectionRefused(B));
        on(a, new Event.GroupRead(group(2, ReplicaState.STALE)));
        on(a, write());
        assertThat(on(a, new Event.Fsynced(lsn(3)))).contains(new Effect.Apply(lsn(3)));
        return a;
    }

    private static Event reportAhead(long stream) {
        return new Event.Received(
                B,
                new Report(
                        F2, stream, new EpochHistory(List.of(new EpochEnd(E1, lsn(5)))), lsn(5)));
    }

    private static Event write() {
        return new Event.Write(
                1, F2, new RequestKey(1, 1), new Text("x"), 1, Duration.ofMinutes(1).toNanos());
    }

    private List<Effect> on(MemberCore core, Event event) {
        var effects = new ArrayList<>(core.on(event, now));
        effects.removeIf(effect ->
                effect instanceof Effect.LogMessage || effect instanceof Effect.StopShipping);
        return effects;
    }

    private static GroupView view(
            Epoch epoch, long metaEpoch, ReplicaState stateOfB, GroupView.Replica... others) {
        var replicas = new ArrayList<>(List.of(replica(B, stateOfB)));
        replicas.addAll(List.of(others));
        return new GroupView(
                "c",
                GROUP,
                epoch,
                metaEpoch,
                1,
                new GroupView.Member(A.uri(), A.nodeId()),
                replicas,
                "",
                List.of(),
                Durability.DEFAULT);
    }

    private static GroupView.Replica replica(MemberImage member, ReplicaState state) {
        return new GroupView.Replica(new GroupView.Member(member.uri(), member.nodeId()), state);
    }

    private static ShardGroupImage group(long version, ReplicaState ofB, ReplicaImage... others) {
        var replicas = new ArrayList<>(List.of(new ReplicaImage(B, ofB)));
        replicas.addAll(List.of(others));
        return new ShardGroupImage(GROUP, A, E2, version, replicas);
    }

    private static Lsn lsn(long value) {
        return new Lsn(value);
    }
}
