package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;
import io.lynse.shard.replication.ReplicationMessage.LeaseReturned;
import io.lynse.shard.replication.ReplicationMessage.ReadGrant;
import io.lynse.shard.replication.ReplicationMessage.ReadRequest;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Objects;

class ReadLeaseTest extends MemberCoreFixture {

    private static final long MILLI = SECOND / 1_000;
    private static final Effect SERVED = new Effect.Reply(1, new RequestResult.Readable(Lsn.NONE));

    private long wallMillis = 1_000_000;

    @Test
    void aPrimaryHonorsALeaseLongerThanItLastsOnAnyClocksWithinFivePercent() {
        assertThat(ReadLease.HONORED_FOR.toMillis() / 1.05)
                .isGreaterThan((ReadLease.DURATION.toMillis() + 1) / 0.95);
    }

    // ---- the replica

    @Test
    void aReplicaWithALeaseServesAtOnceAndRenewsOnlyForARead() {
        MemberCore b = leasedReplica();

        pass(199);
        assertThat(on(b, read())).containsExactly(SERVED);
        assertThat(lease(b).covers(F1, now, wallMillis)).isTrue();
        assertThat(lease(b).covers(F2, now, wallMillis)).isFalse();

        pass(1);
        assertThat(on(b, new Event.Tick())).isEmpty();
        assertThat(lease(b).covers(F1, now, wallMillis)).isFalse();
        assertThat(on(b, read())).containsExactly(SERVED, request(2, true));
        assertThat(on(b, read())).containsExactly(SERVED);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"it expires, 400, 0", "a suspend, 1, 400", "the wall clock is set back, 1, -1"})
    void eitherClockEndsALease(String when, long monotonicMillis, long wallChangeMillis) {
        MemberCore b = leasedReplica();
        now += monotonicMillis * MILLI;
        wallMillis += wallChangeMillis;

        assertThat(lease(b).covers(F1, now, wallMillis)).isFalse();
        assertThat(on(b, read())).containsExactly(request(2, true));
    }

    @Test
    void aLeaseCountsFromItsRequest() {
        MemberCore b = enabled(follower());
        on(b, read());
        pass(400);

        assertThat(on(b, from(A, new ReadGrant(F1, 1, 1, Lsn.NONE, true)))).contains(SERVED);
        assertThat(on(b, read())).containsExactly(request(2, true));
    }

    @Test
    void aDelayedGrantDoesNotAnswerALaterRequest() {
        MemberCore b = enabled(follower());
        on(b, read());
        pass(300);
        on(b, read());

        on(b, from(A, new ReadGrant(F1, 1, 1, Lsn.NONE, true)));

        assertThat(b.readyLease()).isNull();
    }

    @Test
    void aConfirmationIsNoLease() {
        MemberCore b = enabled(follower());
        on(b, read());

        assertThat(on(b, from(A, new ReadGrant(F1, 1, 1, Lsn.NONE)))).contains(SERVED);
        assertThat(b.readyLease()).isNull();
    }

    @Test
    void noLeaseIsRequestedBeforeTheFinalizationOrUsedByAnotherKindOfRead() {
        assertThat(on(follower(), read())).containsExactly(request(1, false));
        assertThat(on(leasedReplica(), new Event.Read(1, F1, Event.Consistency.DEFAULT, SECOND)))
                .containsExactly(request(2, false));
    }

    @Test
    void aReadWaitsForTheCommitOfAnAcknowledgedEntry() {
        MemberCore b = leasedReplica();
        on(b, from(A, frame(1)));
        assertThat(on(b, read())).as("not on disk yet").containsExactly(SERVED);

        on(b, new Event.Fsynced(lsn(1)));
        assertThat(b.readyLease()).isNull();
        assertThat(on(b, read())).isEmpty();

        on(b, from(A, new Commit(F1, 1, lsn(1))));
        assertThat(on(b, new Event.Applied(lsn(1), null, new Done())))
                .containsExactly(new Effect.Reply(1, new RequestResult.Readable(lsn(1))));
        assertThat(b.readyLease()).isNotNull();
    }

    @Test
    void aReadDoesNotWaitForALateCommit() {
        MemberCore b = leasedReplica();
        on(b, from(A, frame(1)));
        on(b, new Event.Fsynced(lsn(1)));
        on(b, read());
        assertThat(b.nextTickNanos(now)).isEqualTo(now + 10 * MILLI);

        pass(10);
        assertThat(on(b, new Event.Tick())).containsExactly(request(2, false));
        assertThat(on(b, from(A, new ReadGrant(F1, 1, 2, Lsn.NONE)))).containsExactly(SERVED);
    }

    @Test
    void aNewEpochANewStreamOrCorruptionEndsALease() {
        for (Event event :
                List.of(
                        from(C, new Hello(F2, 1, B)),
                        from(A, new Hello(F1, 2, B)),
                        new Event.DiskFailed("full"),
                        new Event.CorruptionDetected(DataIntegrity.CORRUPT, "a row"))) {
            MemberCore b = leasedReplica();
            on(b, event);
            assertThat(b.readyLease()).as("%s", event).isNull();
        }
    }

    @Test
    void aStoppingReplicaReturnsItsLeaseAndTakesNoOther() {
        MemberCore b = leasedReplica();
        pass(200);
        on(b, read());

        assertThat(on(b, new Event.Stopping()))
                .containsExactly(new Effect.Send(A, new LeaseReturned(F1, 1)));
        on(b, from(A, new ReadGrant(F1, 1, 2, Lsn.NONE, true)));

        assertThat(b.readyLease()).isNull();
        assertThat(on(b, read())).containsExactly(request(3, false));
    }

    // ---- the primary

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aPrimaryCommitsWithoutAHolderOnlyAfterItsLease(boolean staysInGroup) {
        MemberCore a = grantingPrimary();
        appendOne(a, F1);
        on(a, new Event.ConnectionRefused(B));
        on(
                a,
                new Event.GroupRead(
                        staysInGroup
                                ? group(2, ReplicaState.STALE)
                                : new ShardGroupImage(GROUP, A, E1, 2, List.of())));

        assertCommitsAfter(a, 450);
    }

    @Test
    void aReturnedLeaseDelaysNoWrite() {
        MemberCore a = grantingPrimary();
        appendOne(a, F1);
        on(a, new Event.GroupRead(new ShardGroupImage(GROUP, A, E1, 2, List.of())));

        on(a, from(B, new LeaseReturned(F1, 0)));
        assertThat(committed(a)).as("an earlier stream").isZero();

        on(a, from(B, new LeaseReturned(F1, 1)));
        assertThat(committed(a)).isOne();
    }

    @Test
    void aReplicaThatWillSoonBeRemovedGetsOnlyAConfirmation() {
        MemberCore a = grantingPrimary();
        appendOne(a, F1);

        pass(549);
        assertThat(grantsLease(a)).isTrue();
        pass(1);
        assertThat(grantsLease(a)).isFalse();
    }

    @Test
    void aJoiningReplicaGetsALeaseOnlyAfterTheMetadataListsIt() {
        MemberCore a = enabled(primary(ReplicaState.STALE));
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        assertThat(grantsLease(a)).isFalse();

        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.ACTIVE))))
                .contains(new Effect.Send(B, new LeaseHolders(F1, 1, 2, List.of(B))));
        assertThat(grantsLease(a)).isTrue();
    }

    @Test
    void aRemovedMemberIsAnnouncedUntilItsLeaseEnds() {
        MemberCore a = grantingPrimary();

        assertThat(on(a, new Event.GroupRead(group(2, ReplicaState.STALE))))
                .contains(new Effect.Send(B, new LeaseHolders(F1, 1, 2, List.of(B))));
        pass(450);
        assertThat(on(a, new Event.Tick()))
                .contains(new Effect.Send(B, new LeaseHolders(F1, 1, 2, List.of())));
    }

    // ---- a new primary

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "only the successor can hold a lease, 1, false, 0",
        "a member that has left the group can hold one, 1, true, 450",
        "the announcement is outdated, 0, false, 450"
    })
    void aNewPrimaryWaitsForTheLeasesThatItsPredecessorCanHaveGranted(
            String when, long announcedVersion, boolean listsC, long waitMillis) {
        MemberCore b = enabled(follower());
        List<MemberImage> holders = listsC ? List.of(B, C) : List.of(B);
        on(b, from(A, new LeaseHolders(F1, 1, announcedVersion, holders)));

        on(b, new Event.ViewReceived(promotion(B, E2, List.of()), B.uri()));
        appendOne(b, F2);

        assertCommitsAfter(b, waitMillis);
    }

    @Test
    void aHolderThatAcceptsTheNewEpochDelaysNoWrite() {
        MemberCore b = enabled(follower());
        on(b, from(A, new LeaseHolders(F1, 1, 1, List.of(B, C))));
        on(b, new Event.ViewReceived(promotion(B, E2, List.of(C)), B.uri()));
        appendOne(b, F2);
        assertThat(committed(b)).isZero();

        on(b, from(C, new Report(F2, 1, EpochHistory.EMPTY, Lsn.NONE)));

        assertThat(committed(b)).isOne();
    }

    @Test
    void aRestartedPrimaryWaitsFromItsStart() {
        var assignment = new PersistentState.Assignment(view(E1, 1, ReplicaState.ACTIVE), A.uri());
        MemberCore a =
                enabled(
                        new MemberCore(
                                ReplicationSettings.DEFAULT,
                                Objects.requireNonNull(A.nodeId()),
                                new PersistentState(assignment, E1, E1),
                                MemberLog.Recovered.EMPTY,
                                now));
        on(a, new Event.ViewReceived(assignment.view(), A.uri()));
        pass(300);

        on(a, new Event.ViewReceived(promotion(A, E2, List.of()), A.uri()));
        appendOne(a, F2);

        assertCommitsAfter(a, 150);
    }

    private void assertCommitsAfter(MemberCore primary, long millis) {
        if (millis > 0) {
            pass(millis - 1);
            on(primary, new Event.Tick());
            assertThat(committed(primary)).isZero();
            pass(1);
            on(primary, new Event.Tick());
        }
        assertThat(committed(primary)).isOne();
    }

    private MemberCore enabled(MemberCore core) {
        on(core, new Event.LeasesEnabled());
        return core;
    }

    private MemberCore leasedReplica() {
        MemberCore b = enabled(follower());
        assertThat(on(b, read())).containsExactly(request(1, true));
        assertThat(on(b, from(A, new ReadGrant(F1, 1, 1, Lsn.NONE, true)))).contains(SERVED);
        return b;
    }

    /** Returns A, which has just granted a lease to B. */
    private MemberCore grantingPrimary() {
        MemberCore a = enabled(primary(ReplicaState.ACTIVE));
        reconcile(a, 1);
        on(a, from(B, new Ack(F1, 1, Lsn.NONE, lsn(1), 0)));
        assertThat(grantsLease(a)).isTrue();
        return a;
    }

    private boolean grantsLease(MemberCore a) {
        var send = (Effect.Send) on(a, from(B, new ReadRequest(F1, 1, 1, true))).getFirst();
        return ((ReadGrant) send.message()).lease();
    }

    private void appendOne(MemberCore primary, Fence fence) {
        on(primary, new Event.Write(9, fence, W, new Text("x"), 1, now + 60 * SECOND));
        on(primary, new Event.Fsynced(lsn(1)));
    }

    private static GroupView promotion(MemberImage primary, Epoch epoch, List<MemberImage> stale) {
        return new GroupView(
                "c",
                GROUP,
                epoch,
                2,
                2,
                new GroupView.Member(primary.uri(), primary.nodeId()),
                stale.stream()
                        .map(each -> new GroupView.Member(each.uri(), each.nodeId()))
                        .map(each -> new GroupView.Replica(each, ReplicaState.STALE))
                        .toList(),
                "",
                List.of(),
                Durability.DEFAULT);
    }

    private static long committed(MemberCore primary) {
        return Objects.requireNonNull(primary.leading()).committed().value();
    }

    private static ReadLease lease(MemberCore replica) {
        return Objects.requireNonNull(replica.readyLease());
    }

    private Event.Read read() {
        return new Event.Read(1, F1, Event.Consistency.LEASED, now + SECOND, wallMillis);
    }

    private static Effect request(long round, boolean lease) {
        return new Effect.Send(A, new ReadRequest(F1, 1, round, lease));
    }

    private void pass(long millis) {
        now += millis * MILLI;
        wallMillis += millis;
    }
}
