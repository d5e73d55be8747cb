package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.ConfirmEpoch;
import io.lynse.shard.replication.ReplicationMessage.Fenced;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.storage.log.EpochEnd;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the protocol rules, with one scenario per rule. */
class MemberCoreTest extends MemberCoreFixture {

    @Test
    void acknowledgesWriteOnceDurableOnInSyncSetAndApplied() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        assertThat(on(a, write(1, W)))
                .contains(
                        new Effect.Append(lsn(1), E1, W, new Text("x"), 1),
                        new Effect.Fsync(lsn(1)));
        assertThat(on(a, new Event.Fsynced(lsn(1))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
        reconcile(a, 1);
        assertThat(on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0))))
                .contains(new Effect.Apply(lsn(1)));
        assertThat(on(a, new Event.Applied(lsn(1), W, new Done())))
                .contains(new Effect.Reply(1, new RequestResult.Written(lsn(1), new Done())));
    }

    @Test
    void rule1RestartedPrimaryDoesNotResumeItsEpoch() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        PersistentState persisted =
                new PersistentState(
                        new PersistentState.Assignment(view(E1, 1, ReplicaState.ACTIVE), A.uri()),
                        E1,
                        E1);
        MemberCore restarted =
                new MemberCore(
                        ReplicationSettings.DEFAULT,
                        new NodeId("a"),
                        persisted,
                        MemberLog.Recovered.EMPTY,
                        now);
        on(restarted, new Event.ViewReceived(view(E1, 5, ReplicaState.ACTIVE), A.uri()));
        assertThat(a.leading()).isNotNull();
        assertThat(restarted.leading()).isNull();
        assertThat(restarted.report(now).led()).isEqualTo(E1);
    }

    @Test
    void rule2WaitsForLaggingMemberUntilMetadataMarksItStale() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        assertThat(on(a, new Event.GroupUnknown())).isEmpty();
        assertThat(on(a, new Event.GroupRead(group(1, ReplicaState.ACTIVE))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE))))
                .contains(new Effect.Apply(lsn(1)));
    }

    @Test
    void repeatsMetadataReadIfViewShowsNewerVersion() {
        MemberCore a = primary(ReplicaState.STALE);
        on(
                a,
                new Event.ViewReceived(
                        view(E1, 2, ReplicaState.STALE, 2, Durability.DEFAULT), A.uri()));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick())).contains(new Effect.ReadGroup());
        on(
                a,
                new Event.ViewReceived(
                        view(E1, 3, ReplicaState.STALE, 3, Durability.DEFAULT), A.uri()));
        on(a, new Event.GroupRead(group(2, ReplicaState.STALE)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick())).contains(new Effect.ReadGroup());
        on(a, new Event.GroupRead(group(3, ReplicaState.STALE)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick())).doesNotContain(new Effect.ReadGroup());
    }

    @Test
    void rule3AddsCaughtUpReplicaBeforeProposalIsAccepted() {
        MemberCore a = primary(ReplicaState.STALE);
        assertThat(on(a, from(B, new Report(F1, 1, EpochHistory.EMPTY, Lsn.NONE))))
                .contains(new Effect.Send(B, new Accept(F1, 1, Lsn.NONE, Lsn.NONE)));
        assertThat(on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))))
                .contains(new Effect.Propose(new Command.MarkActive(GROUP, B, E1, 1)));
        on(a, write(1, W));
        assertThat(on(a, new Event.Fsynced(lsn(1))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
    }

    @Test
    void primaryIsAloneUntilReplicaJoinsInSyncSet() {
        MemberCore a = primary(ReplicaState.STALE);
        assertThat(a.isPrimaryWithoutInSyncReplicas()).isTrue();
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        assertThat(a.isPrimaryWithoutInSyncReplicas()).isFalse();
        assertThat(follower().isPrimaryWithoutInSyncReplicas()).isFalse();
        assertThat(primary(ReplicaState.ACTIVE).isPrimaryWithoutInSyncReplicas()).isFalse();
    }

    /**
     * Asynchronous replicas never join the in-sync set, so a primary that is shutting down must not
     * wait for them.
     */
    @Test
    void primaryWithAsynchronousReplicasIsNotAlone() {
        assertThat(
                        primary(ReplicaState.STALE, new Durability(false, 1))
                                .isPrimaryWithoutInSyncReplicas())
                .isFalse();
    }

    @Test
    void restartsStreamOfMemberThatNeedsTrimmedEntry() {
        MemberCore a = primary(ReplicaState.STALE);
        for (int i = 1; i <= 3; i++) on(a, write(i, new RequestKey(0, i)));
        on(a, new Event.Fsynced(lsn(3)));
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        on(a, new Event.Trimmed(lsn(2)));
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.StopShipping(B), new Effect.Send(B, new Hello(F1, 2, B)));
        assertThat(on(a, from(B, new Report(F1, 2, EpochHistory.EMPTY, Lsn.NONE))))
                .contains(new Effect.Send(B, new ReplicationMessage.CheckpointRequired(F1, 2)));
    }

    @Test
    void doesNotDeduplicateWritesWithoutId() {
        MemberCore a = primary(ReplicaState.STALE);
        for (int i = 1; i <= 2; i++) {
            assertThat(on(a, new Event.Write(i, F1, null, new Text("x"), 1, SECOND)))
                    .contains(new Effect.Append(lsn(i), E1, null, new Text("x"), 1));
        }
        on(a, new Event.Fsynced(lsn(2)));
        assertThat(on(a, new Event.Applied(lsn(1), null, new Done())))
                .containsExactly(
                        new Effect.Reply(1, new RequestResult.Written(lsn(1), new Done())));
    }

    @Test
    void repeatsWriteWhoseOutcomeIsNotCacheable() {
        record UncacheableOutcome() implements Outcome {
            @Override
            public boolean isCacheable() {
                return false;
            }
        }
        MemberCore a = primary(ReplicaState.STALE);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        on(a, new Event.Applied(lsn(1), W, new UncacheableOutcome()));
        assertThat(on(a, write(2, W))).contains(new Effect.Append(lsn(2), E1, W, new Text("x"), 1));
    }

    @Test
    void servesReadsOnceInheritedLogIsApplied() {
        MemberCore follower = follower();
        assertThat(follower.readableFence()).isNull();
        on(follower, from(A, frame(1)));
        on(follower, new Event.Fsynced(lsn(1)));
        on(
                follower,
                new Event.ViewReceived(
                        new GroupView(
                                "c",
                                GROUP,
                                E2,
                                2,
                                2,
                                new GroupView.Member(B.uri(), B.nodeId()),
                                List.of(),
                                ""),
                        B.uri()));
        assertThat(follower.leading()).isNotNull();
        assertThat(follower.readableFence())
                .as("the inherited log may contain acknowledged writes")
                .isNull();
        on(follower, new Event.Applied(lsn(1), W, new Done()));
        assertThat(follower.readableFence()).isEqualTo(new Fence(GROUP, E2));
        on(follower, from(A, new Fenced(new Fence(GROUP, new Epoch(3)))));
        assertThat(follower.readableFence()).isNull();
    }

    @Test
    void rule5IgnoresSecondTruncationOnSameStream() {
        MemberCore b = follower();
        on(b, from(A, frame(1)));
        assertThat(on(b, from(A, new Accept(F1, 1, Lsn.NONE, Lsn.NONE))))
                .noneMatch(effect -> effect instanceof Effect.Truncate);
    }

    @Test
    void rule6IgnoresDifferentNodeAtMemberAddress() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        reconcile(a, 1);
        var other = new MemberImage(B.uri(), new NodeId("b2"));
        assertThat(on(a, from(other, new Ack(F1, 1, lsn(1), lsn(2), 0)))).isEmpty();
    }

    @Test
    void rule7IgnoresAckBeforeReport() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        assertThat(on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0)))).isEmpty();
    }

    @Test
    void rule8FollowerAppliesOnlyCommittedAndDurableEntries() {
        MemberCore b = follower();
        on(b, from(A, frame(1)));
        assertThat(on(b, from(A, new Commit(F1, 1, lsn(1)))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
        assertThat(on(b, new Event.Fsynced(lsn(1))))
                .contains(
                        new Effect.Apply(lsn(1)),
                        new Effect.Send(A, new Ack(F1, 1, lsn(1), lsn(2), 0)));
    }

    @Test
    void rule9RetriedWriteWaitsForItsEntry() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        assertThat(on(a, write(2, W))).isEmpty();
        on(a, new Event.Fsynced(lsn(1)));
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0)));
        assertThat(on(a, new Event.Applied(lsn(1), W, new Done())))
                .contains(
                        new Effect.Reply(1, new RequestResult.Written(lsn(1), new Done())),
                        new Effect.Reply(2, new RequestResult.Written(lsn(1), new Done())));
        assertThat(on(a, write(3, W)))
                .containsExactly(
                        new Effect.Reply(3, new RequestResult.Written(lsn(1), new Done())));
    }

    @Test
    void rule12PersistsHigherEpochBeforeResponding() {
        MemberCore b = follower();
        List<Effect> effects = on(b, from(A, new Hello(F2, 1, B)));
        assertThat(effects.getFirst())
                .isInstanceOfSatisfying(
                        Effect.Persist.class,
                        persisted -> assertThat(persisted.state().seenEpoch()).isEqualTo(E2));
        assertThat(effects)
                .contains(new Effect.Send(A, new Report(F2, 1, EpochHistory.EMPTY, Lsn.NONE)));
        assertThat(on(b, from(A, frame(1)))).contains(new Effect.Send(A, new Fenced(F2)));
    }

    @Test
    void deposedPrimaryReportsUnknownOutcomeForPendingWrites() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        assertThat(on(a, from(B, new Fenced(F2))))
                .anyMatch(effect ->
                        effect instanceof Effect.Reply(long request, RequestResult.Unknown _)
                                && request == 1);
        assertThat(a.leading()).isNull();
    }

    @Test
    void requestsMissingEntryOncePerRetryInterval() {
        MemberCore b = follower();
        assertThat(on(b, from(A, frame(2))))
                .containsExactly(new Effect.Send(A, new Gap(F1, 1, lsn(1))));
        assertThat(on(b, from(A, frame(3)))).isEmpty();
        now += SECOND;
        assertThat(on(b, from(A, frame(4))))
                .containsExactly(new Effect.Send(A, new Gap(F1, 1, lsn(1))));
    }

    @Test
    void asynchronousGroupCommitsLocallyAndProposesNoChanges() {
        MemberCore a = primary(ReplicaState.STALE, new Durability(false, 1));
        reconcile(a, 1);
        assertThat(on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))))
                .noneMatch(effect -> effect instanceof Effect.Propose);
        assertThat(on(a, write(1, W))).noneMatch(effect -> effect instanceof Effect.Apply);
        assertThat(on(a, new Event.Fsynced(lsn(1)))).contains(new Effect.Apply(lsn(1)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .as("no replica is marked stale")
                .noneMatch(effect -> effect instanceof Effect.Propose);
    }

    @Test
    void rejectsWritesDuringHandOverUntilTimeout() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, new Event.HandOver(true));
        assertThat(a.report(now).handedOver()).isTrue();
        assertThat(on(a, write(1, W))).noneMatch(effect -> effect instanceof Effect.Append);
        now += ReplicationSettings.DEFAULT.handOverTimeout().toNanos();
        on(a, new Event.Tick());
        assertThat(on(a, write(2, W))).anyMatch(effect -> effect instanceof Effect.Append);
    }

    @Test
    void stopsRespondingAfterDiskFailure() {
        MemberCore b = follower();
        on(b, new Event.DiskFailed("fsync failed"));
        assertThat(on(b, from(A, frame(1)))).isEmpty();
        assertThat(b.report(now).problem()).isEqualTo("fsync failed");
        assertThat(b.report(now).integrity())
                .as("the node must not be promoted")
                .isEqualTo(DataIntegrity.UNCERTAIN);
    }

    @Test
    void rejectsStreamAddressedToAnotherMember() {
        MemberCore b = follower();
        assertThat(
                        on(
                                b,
                                from(
                                        A,
                                        new Hello(
                                                F1,
                                                9,
                                                new MemberImage(
                                                        "http://elsewhere", new NodeId("b"))))))
                .isEmpty();
        assertThat(on(b, from(A, new Hello(F1, 9, B))))
                .anyMatch(effect ->
                        effect instanceof Effect.Send(var to, Report report)
                                && report.stream() == 9);
    }

    /**
     * Epochs and streams of different groups are unrelated. A node on a copied disk could otherwise
     * depose a primary or truncate another member's log.
     */
    @Test
    void ignoresMessagesFromAnotherGroup() {
        var later = new Fence(new ShardGroupId("sg1"), E2);
        MemberCore a = primary(ReplicaState.ACTIVE);
        assertThat(on(a, from(B, new Fenced(later))))
                .allMatch(effect -> effect instanceof Effect.LogMessage);
        assertThat(a.report(now).leads()).isTrue();
        MemberCore b = follower();
        assertThat(on(b, from(A, new Hello(later, 9, B))))
                .allMatch(effect -> effect instanceof Effect.LogMessage);
        assertThat(b.report(now).seen()).isEqualTo(E1);
    }

    @Test
    void primaryRejectsReadsAfterDiskFailure() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, new Event.DiskFailed("fsync failed"));
        var read = new Event.Read(1, new Fence(GROUP, E1), Event.Consistency.DEFAULT, now + SECOND);
        assertThat(on(a, read))
                .containsExactly(
                        new Effect.Reply(
                                1,
                                new RequestResult.Rejected(
                                        new LynseError.NotPrimary(GROUP, "fsync failed"))));
    }

    /**
     * After a forced promotion, the new primary may lack committed entries. An entry that is
     * already being applied cannot be truncated.
     */
    @Test
    void neverTruncatesEntriesSubmittedForApplying() {
        MemberCore b = follower();
        on(b, from(A, frame(1)));
        on(b, new Event.Fsynced(lsn(1)));
        assertThat(on(b, from(A, new Commit(F1, 1, lsn(1))))).contains(new Effect.Apply(lsn(1)));
        assertThat(on(b, from(C, new Hello(F2, 1, B))))
                .contains(
                        new Effect.Send(
                                C,
                                new Report(
                                        F2,
                                        1,
                                        new EpochHistory(List.of(new EpochEnd(E1, lsn(1)))),
                                        lsn(1))));
        assertThat(on(b, from(C, new Accept(F2, 1, Lsn.NONE, Lsn.NONE)))).isEmpty();
    }

    @Test
    void onlyInSyncMemberServesUnconfirmedRead() {
        MemberCore b = follower();
        assertThat(on(b, unconfirmedRead("sg0")))
                .containsExactly(new Effect.Reply(1, new RequestResult.Readable(Lsn.NONE)));
        assertThat(on(b, unconfirmedRead("sg1")))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        refused ->
                                assertThat(refused.result())
                                        .isInstanceOf(RequestResult.Rejected.class));
        on(b, new Event.ViewReceived(view(E1, 2, ReplicaState.STALE), B.uri()));
        assertThat(on(b, unconfirmedRead("sg0")))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        refused ->
                                assertThat(refused.result())
                                        .isInstanceOf(RequestResult.Rejected.class));
    }

    /** Otherwise every read would wait until its deadline. */
    @Test
    void replicaRejectsReadImmediatelyIfPrimaryIsDown() {
        MemberCore b = follower();
        var read = new Event.Read(1, F1, Event.Consistency.DEFAULT, now + 60 * SECOND);
        assertThat(on(b, read))
                .contains(new Effect.Send(A, new ReplicationMessage.ReadRequest(F1, 1, 1)));
        on(b, new Event.ConnectionRefused(A));
        assertThat(on(b, read))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        refused ->
                                assertThat(refused.result())
                                        .isInstanceOf(RequestResult.Rejected.class));
        on(b, from(A, new Commit(F1, 1, Lsn.NONE)));
        assertThat(on(b, read))
                .contains(new Effect.Send(A, new ReplicationMessage.ReadRequest(F1, 1, 2)));
        now += 2 * SECOND;
        assertThat(on(b, read))
                .as("the primary is unresponsive")
                .hasOnlyElementsOfType(Effect.Reply.class);
    }

    /**
     * In an idle group the member lacks no entries, so the read is the first to detect that it is
     * down.
     */
    @Test
    void strongReadCompletesOnceUnresponsiveMemberIsMarkedStale() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        assertThat(on(a, new Event.Read(7, F1, Event.Consistency.STRONG, now + 60 * SECOND)))
                .contains(new Effect.Send(B, new ConfirmEpoch(F1, 1, 1)));
        now += SECOND / 2;
        assertThat(on(a, new Event.Tick())).noneMatch(effect -> effect instanceof Effect.Propose);
        now += SECOND;
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        List<Effect> afterRemoval = on(a, new Event.GroupRead(group(2, ReplicaState.STALE)));
        assertThat(afterRemoval)
                .contains(new Effect.Reply(7, new RequestResult.Readable(Lsn.NONE)));
        assertThat(afterRemoval)
                .as("the replica is caught up but still unresponsive")
                .noneMatch(effect -> effect instanceof Effect.Propose);
        assertThat(on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))))
                .contains(new Effect.Propose(new Command.MarkActive(GROUP, B, E1, 2)));
    }

    /**
     * Otherwise the next write would wait for the replica again. The entry is not on any disk yet,
     * so the replica has all committed entries.
     */
    @Test
    void replicaThatRefusedConnectionRejoinsOnlyAfterResponding() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        on(a, write(1, W));
        assertThat(on(a, new Event.ConnectionRefused(B)))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE))))
                .noneMatch(effect -> effect instanceof Effect.Propose);
        assertThat(on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))))
                .contains(new Effect.Propose(new Command.MarkActive(GROUP, B, E1, 2)));
    }

    @Test
    void inSyncMemberLackingCommittedEntriesIsMarkedStaleFirst() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        reconcile(a, 1);
        on(a, write(1, W));
        on(a, new Event.Fsynced(lsn(1)));
        assertThat(on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0))))
                .contains(new Effect.Apply(lsn(1)));
        now += 2 * SECOND;
        assertThat(on(a, new Event.Tick()))
                .containsExactly(
                        new Effect.StopShipping(B), new Effect.Send(B, new Hello(F1, 2, B)));
        assertThat(on(a, from(B, new Report(F1, 2, EpochHistory.EMPTY, Lsn.NONE))))
                .containsExactly(
                        new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1, lsn(1))));
        on(a, new Event.GroupRead(group(2, ReplicaState.STALE)));
        now += 3 * SECOND;
        assertThat(on(a, new Event.Tick())).contains(new Effect.Send(B, new Hello(F1, 3, B)));
        assertThat(on(a, from(B, new Report(F1, 3, EpochHistory.EMPTY, Lsn.NONE))))
                .contains(new Effect.Send(B, new Accept(F1, 3, Lsn.NONE, Lsn.NONE)));
    }
}
