package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Command;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.CheckpointRequired;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Compared;
import io.lynse.shard.replication.ReplicationMessage.Confirmed;
import io.lynse.shard.replication.ReplicationMessage.Corrupt;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Outvoted;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.junit.jupiter.api.Test;

/**
 * Tests a member whose data is corrupt. A is the primary and B is a replica. Each test runs one of
 * them and simulates the other.
 */
class CorruptReplicaTest extends MemberCoreFixture {

    private static final Event CORRUPTED =
            new Event.CorruptionDetected(DataIntegrity.CORRUPT, "a row was altered");
    private static final Event LOST =
            new Event.CorruptionDetected(DataIntegrity.LOST, "the log is corrupt");

    private record FakeChecksum(long value) implements Checksum {}

    @Test
    void marksDataForRebuildBeforeNotifyingPrimary() {
        MemberCore b = follower();
        assertThat(on(b, CORRUPTED))
                .containsExactly(
                        new Effect.MarkForRebuild(DataIntegrity.CORRUPT, "a row was altered"),
                        new Effect.Send(A, new Corrupt(F1, 1)));
        assertThat(b.report(now).integrity()).isEqualTo(DataIntegrity.CORRUPT);
        assertThat(b.report(now).problem()).isEqualTo("a row was altered");
    }

    @Test
    void acceptsOnlyCheckpointAndIsIntactAfterInstallingIt() {
        MemberCore b = follower();
        on(b, CORRUPTED);
        assertThat(on(b, from(A, frame(1)))).isEmpty();
        assertThat(on(b, from(A, new Hello(F1, 2, B))))
                .containsExactly(new Effect.Send(A, new Corrupt(F1, 2)));
        assertThat(on(b, from(A, new Accept(F1, 2, Lsn.NONE, Lsn.NONE)))).isEmpty();
        assertThat(on(b, from(A, new CheckpointRequired(F1, 2))))
                .containsExactly(new Effect.FetchCheckpoint(A, E1, 2));
        assertThat(on(b, new Event.CheckpointFetched(E1, 2, MemberLog.Recovered.EMPTY)))
                .containsExactly(
                        new Effect.InstallCheckpoint(E1, 2),
                        new Effect.Send(A, new Report(F1, 2, EpochHistory.EMPTY, Lsn.NONE)));
        assertThat(b.report(now).integrity()).isEqualTo(DataIntegrity.INTACT);
    }

    @Test
    void needsCheckpointUntilItIsInstalledOrAnotherStreamStarts() {
        MemberCore b = follower();
        on(b, CORRUPTED);
        assertThat(b.neededCheckpoint()).isNull();
        on(b, from(A, new Hello(F1, 2, B)));
        on(b, from(A, new CheckpointRequired(F1, 2)));
        assertThat(b.neededCheckpoint()).isEqualTo(new MemberCore.NeededCheckpoint(E1, 2));
        on(b, from(A, new Hello(F1, 3, B)));
        assertThat(b.neededCheckpoint()).isNull();
        on(b, from(A, new CheckpointRequired(F1, 3)));
        assertThat(b.neededCheckpoint()).isEqualTo(new MemberCore.NeededCheckpoint(E1, 3));
        on(b, new Event.CheckpointFetched(E1, 3, MemberLog.Recovered.EMPTY));
        assertThat(b.neededCheckpoint()).isNull();
    }

    @Test
    void reportsProgressThroughoutCheckpointTransfer() {
        MemberCore b = follower();
        on(b, CORRUPTED);
        on(b, from(A, new Hello(F1, 2, B)));
        on(b, from(A, new CheckpointRequired(F1, 2)));
        for (int minute = 0; minute < 3; minute++) {
            assertThat(on(b, from(A, new Commit(F1, 2, Lsn.NONE)))).isEmpty();
            now += ReplicationSettings.DEFAULT.transferTimeout().dividedBy(4).toNanos();
            assertThat(on(b, from(A, new Commit(F1, 2, Lsn.NONE))))
                    .containsExactly(new Effect.Send(A, new Confirmed(F1, 2, 0)));
        }
    }

    /**
     * The follower reports progress only in response to a heartbeat. Without heartbeats, its
     * transfer would time out and restart.
     */
    @Test
    void primarySendsHeartbeatsDuringCheckpointTransferUnderWriteLoad() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, from(B, new Corrupt(F1, 1)));
        long heartbeats = 0;
        for (long entry = 1; entry <= 100; entry++) { // over 10 s
            now += SECOND / 10;
            on(a, write(entry, new RequestKey(1, entry)));
            on(a, new Event.Fsynced(lsn(entry)));
            heartbeats +=
                    on(a, new Event.Tick()).stream()
                            .filter(effect -> effect instanceof Effect.Send(_, Commit _))
                            .count();
        }
        assertThat(heartbeats).isGreaterThanOrEqualTo(30);
    }

    @Test
    void restartsCheckpointStreamOnlyWhenProgressReportsStop() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, from(B, new Corrupt(F1, 1)));
        for (int part = 0; part < 8; part++) {
            now += ReplicationSettings.DEFAULT.transferTimeout().dividedBy(4).toNanos();
            on(a, from(B, new Confirmed(F1, 1, 0)));
            assertThat(on(a, new Event.Tick()))
                    .doesNotContain(new Effect.Send(B, new Hello(F1, 2, B)));
        }
        now += ReplicationSettings.DEFAULT.transferTimeout().toNanos();
        assertThat(on(a, new Event.Tick())).contains(new Effect.Send(B, new Hello(F1, 2, B)));
    }

    @Test
    void restartsCheckpointStreamPromptlyAfterRefusedConnection() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, from(B, new Corrupt(F1, 1)));
        on(a, new Event.ConnectionRefused(B));
        now += ReplicationSettings.DEFAULT.retry().toNanos();
        assertThat(on(a, new Event.Tick())).contains(new Effect.Send(B, new Hello(F1, 2, B)));
    }

    @Test
    void discardsAcknowledgementsOfCorruptReplica() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, write(1, W));
        on(a, from(B, new Report(F1, 1, EpochHistory.EMPTY, Lsn.NONE)));
        on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0)));
        assertThat(on(a, from(B, new Corrupt(F1, 1))))
                .contains(new Effect.Propose(new Command.MarkStale(GROUP, B, E1, 1)));
        on(a, from(B, new Ack(F1, 1, lsn(1), lsn(2), 0))); // a delayed Ack
        assertThat(on(a, new Event.Fsynced(lsn(1))))
                .noneMatch(effect -> effect instanceof Effect.Apply);
    }

    @Test
    void rebuildsStaleCorruptReplicaImmediately() {
        MemberCore a = primary(ReplicaState.STALE);
        assertThat(on(a, from(B, new Corrupt(F1, 1))))
                .containsExactly(new Effect.Send(B, new CheckpointRequired(F1, 1)));
    }

    @Test
    void streamResumesAfterCheckpoint() {
        MemberCore a = primary(ReplicaState.STALE);
        on(a, from(B, new Corrupt(F1, 1)));
        assertThat(on(a, from(B, new Report(F1, 1, EpochHistory.EMPTY, Lsn.NONE))))
                .containsExactly(new Effect.Send(B, new Accept(F1, 1, Lsn.NONE, Lsn.NONE)));
        assertThat(on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))))
                .contains(new Effect.Ship(B, F1, 1, lsn(1)));
    }

    @Test
    void corruptPrimaryKeepsServingButSendsNoCheckpoint() {
        MemberCore a = primary(ReplicaState.STALE);
        assertThat(on(a, CORRUPTED))
                .containsExactly(
                        new Effect.MarkForRebuild(DataIntegrity.CORRUPT, "a row was altered"));
        assertThat(on(a, write(1, W))).anyMatch(effect -> effect instanceof Effect.Append);
        assertThat(on(a, from(B, new Corrupt(F1, 1)))).isEmpty();
        assertThat(a.report(now).leads()).isTrue();
        assertThat(a.report(now).integrity()).isEqualTo(DataIntegrity.CORRUPT);
    }

    @Test
    void memberWithLostDataNeitherServesNorBecomesPrimary() {
        var a =
                new MemberCore(
                        ReplicationSettings.DEFAULT,
                        new NodeId("a"),
                        PersistentState.NEW,
                        MemberLog.Recovered.EMPTY,
                        now);
        on(a, LOST);
        on(a, new Event.ViewReceived(view(E1, 1, ReplicaState.ACTIVE), A.uri()));
        assertThat(a.leading()).isNull();
        assertThat(on(a, write(1, W)))
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Reply.class,
                        reply ->
                                assertThat(reply.result())
                                        .isInstanceOf(RequestResult.Rejected.class));
    }

    @Test
    void primaryStepsDownWhenItsDataIsLost() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, LOST);
        assertThat(a.leading()).isNull();
        assertThat(a.report(now).integrity()).isEqualTo(DataIntegrity.LOST);
    }

    @Test
    void primaryAppendsOneChecksumEntryAtATime() {
        MemberCore a = primary(ReplicaState.ACTIVE);
        on(a, from(B, new Report(F1, 1, EpochHistory.EMPTY, Lsn.NONE)));
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        now += ReplicationSettings.DEFAULT.checksumInterval().toNanos();
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0))); // B is still responsive
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.AppendChecksum(lsn(1), E1), new Effect.Fsync(lsn(1)));
        now += ReplicationSettings.DEFAULT.checksumInterval().toNanos();
        // The last one is not committed.
        assertThat(on(a, new Event.Tick()))
                .noneMatch(effect -> effect instanceof Effect.AppendChecksum);
        assertThat(on(a, new Event.ChecksumComputed(lsn(1), new FakeChecksum(1))))
                .noneMatch(effect -> effect instanceof Effect.Append);
    }

    @Test
    void differingReplicaVerifiesItsFilesBeforeFinalResponse() {
        MemberCore b = follower();
        // Not applied yet.
        assertThat(on(b, from(A, new Compare(F1, 1, lsn(1), new FakeChecksum(1))))).isEmpty();
        assertThat(on(b, new Event.ChecksumComputed(lsn(1), new FakeChecksum(2))))
                .containsExactly(
                        new Effect.Verify(lsn(1)),
                        new Effect.Send(
                                A, new Compared(F1, 1, lsn(1), new FakeChecksum(2), false)));
        assertThat(on(b, new Event.Verified(lsn(1))))
                .containsExactly(
                        new Effect.Send(A, new Compared(F1, 1, lsn(1), new FakeChecksum(2), true)));
    }

    @Test
    void outvotedReplicaIsMarkedForRebuildOnlyIfVoteConcernsCurrentData() {
        MemberCore b = follower();
        // B has no checksum at this LSN, so the vote concerned earlier data.
        assertThat(on(b, from(A, new Outvoted(F1, 1, lsn(1))))).isEmpty();
        on(b, new Event.ChecksumComputed(lsn(1), new FakeChecksum(2)));
        assertThat(on(b, from(A, new Outvoted(F1, 1, lsn(1)))))
                .contains(new Effect.Send(A, new Corrupt(F1, 1)));
    }
}
