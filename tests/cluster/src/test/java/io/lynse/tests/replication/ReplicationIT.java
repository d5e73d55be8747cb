package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Tests the guarantees of a shard group on real nodes. */
class ReplicationIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final List<RealGroup> groups = new ArrayList<>();

    @AfterEach
    void stop() {
        groups.forEach(RealGroup::close);
    }

    @Test
    void inSyncReplicasHaveEveryAcknowledgedWriteOnDisk() {
        RealGroup group = startInSyncGroup(3);
        RealNode primary = group.nodes.getFirst();
        int verifiedReplicaWrites = 0;
        for (long id = 0; id < 200; id++) {
            Lsn lsn = group.add(primary, id).join().lsn();
            // A replica that stalled for a second is out of sync, and the write did not wait for
            // it.
            assertThat(primary.engine().log().durableLsn()).isGreaterThanOrEqualTo(lsn);
            for (RealNode replica : group.nodes.subList(1, 3)) {
                if (group.state(replica) != ReplicaState.ACTIVE) continue;
                assertThat(replica.engine().log().durableLsn())
                        .as(replica.uri)
                        .isGreaterThanOrEqualTo(lsn);
                verifiedReplicaWrites++;
            }
        }
        assertThat(verifiedReplicaWrites).isGreaterThan(200);
        assertConverged(group, 200);
    }

    @Test
    void writeWaitsUntilUnresponsiveReplicaIsMarkedStale() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        group.metadata.unavailable(true);
        primary.dropMessagesTo(replica, true);
        CompletableFuture<ApplyResult> write = group.add(primary, 1);
        CompletableFuture<ReplicaState> stateAtAck = write.thenApply(_ -> group.state(replica));
        await().atMost(TIMEOUT)
                .until(() ->
                        primary.engine().log().durableLsn().equals(primary.engine().lastLsn()));
        await().during(Duration.ofSeconds(3)).atMost(TIMEOUT).until(() -> !write.isDone());
        assertThat(primary.ids(RealGroup.COLLECTION))
                .as("an uncommitted write is not visible")
                .isEmpty();

        group.metadata.unavailable(false);
        assertThat(stateAtAck.join())
                .as("the replica's state when the write was acknowledged")
                .isEqualTo(ReplicaState.STALE);
        primary.dropMessagesTo(replica, false);
        awaitAllInSync(group);
        assertConverged(group, 1);
    }

    /**
     * Covers a shutdown in which no other member takes over in time. The metadata is unavailable,
     * so the write can commit only if both members have it.
     */
    @Test
    void writeCommitsAfterPrimaryClosedItsPort() throws InterruptedException {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        group.metadata.unavailable(true);
        Thread stopping = Thread.ofPlatform().start(() -> primary.stopServing(TIMEOUT));
        await().atMost(TIMEOUT).until(primary::isPortClosed);
        assertThat(group.add(primary, 1)).succeedsWithin(TIMEOUT.dividedBy(2));
        stopping.interrupt();
        stopping.join();
    }

    @Test
    void aReplicaThatIsStoppedIsMarkedStaleAndCatchesUpWhenItIsBack() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        group.add(primary, 0).join();
        replica.stop();
        for (long id = 1; id < 50; id++) group.add(primary, id).join();
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
        replica.start();
        group.sendAssignment();
        awaitAllInSync(group);
        assertConverged(group, 50);
    }

    @Test
    void promotedReplicaHasAllAcknowledgedWrites() {
        RealGroup group = startInSyncGroup(3);
        RealNode first = group.nodes.getFirst();
        RealNode second = group.nodes.get(1);
        for (long id = 0; id < 50; id++) group.add(first, id).join();
        Fence before = group.fence();
        awaitAllInSync(group);
        first.stop();
        group.promote(second);
        group.sendAssignment();
        // The new primary must first reach the third member, and rejects the read if that takes
        // more than a second.
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(LynseException.class)
                .untilAsserted(() -> second.awaitReadable(group.fence(), Consistency.DEFAULT));
        assertThat(second.ids(RealGroup.COLLECTION)).hasSize(50);
        group.add(second, 50).join();
        assertThatThrownBy(() -> second.awaitReadable(before, Consistency.DEFAULT))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("epoch");

        first.start();
        group.sendAssignment();
        awaitAllInSync(group);
        assertConverged(group, 51);
    }

    @Test
    void deposedPrimaryTruncatesUncommittedEntries() {
        RealGroup group = startInSyncGroup(2);
        RealNode first = group.nodes.getFirst();
        RealNode second = group.nodes.getLast();
        group.add(first, 0).join();
        awaitAllInSync(group);
        Fence old = group.fence();
        group.metadata.unavailable(true);
        first.dropMessagesTo(second, true);
        CompletableFuture<ApplyResult> lost = first.write(old, group.addRowsEntry(100, 1, 2));
        await().atMost(TIMEOUT)
                .until(() -> first.engine().log().durableLsn().equals(first.engine().lastLsn()));
        group.promote(second); // before the old primary can remove it from the in-sync set
        group.metadata.unavailable(false);
        second.probe(group.view());
        for (long id = 1; id < 5; id++) group.add(second, id).join();

        first.dropMessagesTo(second, false);
        group.sendAssignment();
        assertThatThrownBy(lost::join)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        unknown ->
                                assertThat(unknown.error())
                                        .isInstanceOf(LynseError.OutcomeUnknown.class));
        awaitAllInSync(group);
        assertConverged(group, 5);
    }

    @Test
    void retryOnNewPrimaryIsDeduplicated() {
        RealGroup group = startInSyncGroup(2);
        RealNode first = group.nodes.getFirst();
        RealNode second = group.nodes.getLast();
        ParsedEntry request = group.addRowsEntry(7, 3, 2);
        ApplyResult once = first.write(group.fence(), request).join();
        assertThat(first.write(group.fence(), request).join()).isEqualTo(once);
        awaitAllInSync(group);
        first.stop();
        group.promote(second);
        group.sendAssignment();
        assertThat(second.write(group.fence(), request).join()).isEqualTo(once);
        assertThat(second.ids(RealGroup.COLLECTION)).hasSize(3);
        second.stop();
        second.start();
        group.promote(second);
        group.sendAssignment();
        assertThat(second.write(group.fence(), request).join().result()).isEqualTo(once.result());
        assertThat(second.ids(RealGroup.COLLECTION)).hasSize(3);
    }

    @Test
    void replicatesEntryThatSpansManyFrames() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        primary.write(group.fence(), group.addRowsEntry(0, 3000, 1024)).join(); // 12 MB
        group.nodes.getLast().stop();
        primary.write(group.fence(), group.addRowsEntry(3000, 3000, 1024)).join();
        group.nodes.getLast().start();
        group.sendAssignment();
        awaitAllInSync(group);
        assertConverged(group, 6000);
    }

    @Test
    void restartedPrimaryAcceptsWritesOnlyAfterPromotion() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        group.add(primary, 0).join();
        primary.stop();
        primary.start();
        group.sendAssignment();
        assertThatThrownBy(() -> group.add(primary, 1).join())
                .hasMessageContaining("must be promoted again");
        assertThatThrownBy(() -> primary.awaitReadable(group.fence(), Consistency.DEFAULT))
                .as("an in-sync replica may have been promoted in the meantime")
                .hasMessageContaining("must be promoted again");
        group.promote(primary);
        group.sendAssignment();
        group.add(primary, 1).join();
        awaitAllInSync(group);
        assertConverged(group, 2);
    }

    @Test
    void replicaRestoredFromOldBackupCatchesUp() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        for (long id = 0; id < 10; id++) group.add(primary, id).join();
        replica.stop();
        Path older = directory.resolve("older");
        replica.saveTo(older);
        replica.start();
        group.sendAssignment();
        awaitAllInSync(group);
        for (long id = 10; id < 30; id++) group.add(primary, id).join();

        replica.stop();
        replica.restoreFrom(older);
        replica.start();
        group.sendAssignment();
        awaitAllInSync(group);
        assertConverged(group, 30);
    }

    /**
     * Both members are down, and the one that lacks writes starts first, so nothing can detect that
     * it is outdated.
     */
    @Test
    void primaryRestoredFromOldBackupYieldsToUpToDateReplica() {
        RealGroup group = startInSyncGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        for (long id = 0; id < 10; id++) group.add(primary, id).join();
        primary.stop();
        Path older = directory.resolve("older");
        primary.saveTo(older);
        primary.start();
        group.promote(primary);
        group.sendAssignment();
        awaitAllInSync(group);
        for (long id = 10; id < 30; id++) group.add(primary, id).join();

        awaitAllInSync(group);
        primary.stop();
        replica.stop();
        primary.restoreFrom(older);
        primary.start();
        group.promote(primary);
        group.sendAssignment();
        await().atMost(TIMEOUT).until(() -> group.state(replica) == ReplicaState.STALE);
        replica.start();
        group.sendAssignment();
        await().atMost(TIMEOUT).until(() -> primary.probe(null).integrity() == DataIntegrity.LOST);
        assertThat(group.state(replica)).isEqualTo(ReplicaState.ACTIVE);

        group.promote(replica); // as a coordinator does when the primary reports its data as lost
        group.sendAssignment();
        awaitAllInSync(group);
        assertConverged(group, 30);
    }

    @Test
    void replicatesManyConcurrentWrites() {
        RealGroup group = startInSyncGroup(3);
        RealNode primary = group.nodes.getFirst();
        List<CompletableFuture<ApplyResult>> writes =
                LongStream.range(0, 2000).mapToObj(id -> group.add(primary, id)).toList();
        writes.forEach(CompletableFuture::join);
        assertConverged(group, 2000);
    }

    @Test
    void asyncReplicaFollowsButNeverJoinsInSyncSet() {
        RealGroup group = startAssignedGroup(2, new Durability(false, 1));
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        group.createCollection(primary);
        primary.dropMessagesTo(replica, true);
        for (long id = 0; id < 20; id++) group.add(primary, id).join();
        assertThat(replica.engine().lastLsn()).isLessThan(primary.engine().lastLsn());
        primary.dropMessagesTo(replica, false);
        assertConverged(group, 20);
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
        assertThatThrownBy(() -> group.promote(replica))
                .hasMessageContaining("is not an active member");
    }

    @Test
    void belowMinimumPendingWriteWaitsAndNewWriteIsRejected() throws IOException {
        RealGroup group = startUnassignedGroup(2, new Durability(true, 2));
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        // Otherwise the replica could join the in-sync set before the write is rejected.
        primary.dropMessagesTo(replica, true);
        group.sendAssignment();
        Throwable rejected = catchThrowable(() -> group.createCollection(primary));
        assertThat(rejected)
                .hasMessageContaining(
                        "shard group "
                                + RealGroup.ID
                                + " has 1 active members, min_active_members is 2");
        primary.dropMessagesTo(replica, false);
        awaitAllInSync(group);
        group.createCollection(primary);
        primary.dropMessagesTo(replica, true);
        CompletableFuture<ApplyResult> write = group.add(primary, 1);
        await().during(Duration.ofSeconds(3)).atMost(TIMEOUT).until(() -> !write.isDone());
        assertThat(group.state(replica))
                .as("the replica stays in the in-sync set, which is at its minimum size")
                .isEqualTo(ReplicaState.ACTIVE);
        primary.dropMessagesTo(replica, false);
        write.join();
        assertConverged(group, 1);
    }

    /** The replica is lost permanently, and an operator lets writes continue without it. */
    @Test
    void loweringMinimumReleasesPendingWrite() {
        RealGroup group = startAssignedGroup(2, new Durability(true, 2));
        RealNode primary = group.nodes.getFirst();
        RealNode replica = group.nodes.getLast();
        awaitAllInSync(group);
        group.createCollection(primary);
        primary.dropMessagesTo(replica, true);
        CompletableFuture<ApplyResult> write = group.add(primary, 1);
        replica.stop();
        await().during(Duration.ofSeconds(2)).atMost(TIMEOUT).until(() -> !write.isDone());
        group.metadata.apply(new Command.SetMinActiveMembers(1));
        group.sendAssignment();
        write.join();
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
    }

    private RealGroup startInSyncGroup(int nodes) {
        RealGroup group = startAssignedGroup(nodes, Durability.DEFAULT);
        group.createCollection(group.nodes.getFirst());
        awaitAllInSync(group);
        return group;
    }

    private RealGroup startAssignedGroup(int nodes, Durability durability) {
        RealGroup group = startUnassignedGroup(nodes, durability);
        group.sendAssignment();
        return group;
    }

    /** Starts a group whose nodes have not received an assignment yet. */
    private RealGroup startUnassignedGroup(int nodes, Durability durability) {
        var group =
                new RealGroup(
                        directory.resolve("group" + groups.size()),
                        FreePorts.find(nodes),
                        settings -> settings,
                        durability);
        groups.add(group);
        return group;
    }

    static void awaitAllInSync(RealGroup group) {
        await().atMost(TIMEOUT)
                .until(() ->
                        group.image().replicas().stream()
                                .allMatch(replica -> replica.state() == ReplicaState.ACTIVE));
        group.sendAssignment();
    }

    /**
     * Waits until all members have applied the whole log, and checks that they have the same rows.
     */
    static void assertConverged(RealGroup group, int rows) {
        Lsn last =
                group.nodes.stream()
                        .map(node -> node.engine().lastLsn())
                        .max(Lsn::compareTo)
                        .orElseThrow();
        await().atMost(TIMEOUT)
                .until(() ->
                        group.nodes.stream().allMatch(node -> RealGroup.hasApplied(node, last)));
        List<String> expected = group.nodes.getFirst().ids(RealGroup.COLLECTION);
        assertThat(expected).hasSize(rows);
        for (RealNode node : group.nodes) {
            assertThat(node.ids(RealGroup.COLLECTION)).as(node.uri).isEqualTo(expected);
        }
    }
}
