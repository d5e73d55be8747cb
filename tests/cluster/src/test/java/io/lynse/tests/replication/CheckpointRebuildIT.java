package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.metadata.Command;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Rows;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.transfer.CatchUpProgress.Phase;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.processes.FileCorruption;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Tests that a member is rebuilt from a checkpoint automatically if it cannot catch up from the
 * primary's log, or if its data is corrupt.
 */
class CheckpointRebuildIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int BATCH_ROWS = 500;
    private static final int DIMENSION = 1024;

    @TempDir Path directory;

    private RealGroup group;
    private RealNode primary;
    private RealNode replica;
    private int rows;

    @BeforeEach
    void start() {
        group =
                new RealGroup(
                        directory,
                        FreePorts.find(2),
                        settings ->
                                settings.toBuilder()
                                        .retention(RetentionLimits.DEFAULT.withoutFollowers())
                                        .scrubInterval(Duration.ofSeconds(10))
                                        .build());
        primary = group.nodes.getFirst();
        replica = group.nodes.getLast();
        group.sendAssignment();
        group.createCollection(primary);
        write();
        ReplicationIT.awaitAllInSync(group);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private void write() {
        write(BATCH_ROWS);
    }

    private void write(int count) {
        primary.write(group.fence(), group.addRowsEntry(rows, count, DIMENSION)).join();
        rows += count;
    }

    /**
     * Writes and checkpoints until the primary has trimmed the entries that the replica needs next.
     */
    private void trimLogPastReplica() {
        Lsn reached = primary.engine().lastLsn();
        await().atMost(TIMEOUT)
                .until(() -> {
                    write();
                    primary.engine().checkpoint();
                    return primary.engine().log().firstLsn().compareTo(reached.next()) > 0;
                });
    }

    private void assertRebuilt() {
        ReplicationIT.awaitAllInSync(group);
        ReplicationIT.assertConverged(group, rows);
        assertThat(replica.engine().storage().rebuildMarker()).isNull();
        assertThat(replica.engine().log().firstLsn())
                .as("the log starts at the snapshot's checkpoint")
                .isGreaterThan(new Lsn(1));
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(replica.directory().resolve("incoming")).doesNotExist());
    }

    @Test
    void replicaBehindTrimmedLogIsRebuiltUnderLoad() {
        replica.stop();
        trimLogPastReplica();
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
        var stopWriting = new AtomicBoolean();
        CompletableFuture<Void> writing =
                CompletableFuture.runAsync(() -> {
                    while (!stopWriting.get()) write(1);
                });
        replica.start();
        group.sendAssignment();
        ReplicationIT.awaitAllInSync(group);
        stopWriting.set(true);
        writing.join();
        assertRebuilt();
    }

    @Test
    void replicaWithWipedDiskIsRebuilt() throws IOException {
        trimLogPastReplica();
        replica.stop();
        try (Stream<Path> all = Files.walk(replica.directory())) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        }
        replica.start();
        group.metadata.apply(new Command.BindNode(RealGroup.ID, replica.uri, replica.id()));
        group.sendAssignment();
        assertRebuilt();
    }

    @Test
    @Tag("long")
    @Tag("timing") // must stop the replica before its fetch ends
    void interruptedFetchResumesAfterRestart() {
        primary.stop();
        primary.catchUpSettings = CatchUpSettings.DEFAULT.withBytesPerSecond(4_000_000);
        primary.start();
        group.promote(primary);
        group.sendAssignment();
        replica.stop();
        trimLogPastReplica();
        replica.start();
        group.sendAssignment();
        await().atMost(TIMEOUT)
                .until(() ->
                        replica.catchUp().phase() == Phase.FETCHING
                                && replica.catchUp().bytesDone() > 0);
        replica.stop();
        assertThat(replica.directory().resolve("incoming")).isNotEmptyDirectory();
        write();
        replica.start();
        group.sendAssignment();
        assertRebuilt();
    }

    @Test
    void replicaWithCorruptFilesIsRebuilt() throws IOException {
        trimLogPastReplica();
        replica.stop();
        FileCorruption.flipBitInLargestFile(replica.directory().resolve("collections"));
        replica.start();
        assertThat(replica.engine().health().unavailableCollections()).isNotEmpty();
        group.sendAssignment();
        await().atMost(TIMEOUT)
                .until(() ->
                        replica.engine().quarantine() == null
                                && replica.engine().health().unavailableCollections().isEmpty());
        assertRebuilt();
    }

    /** Disk corruption is silent, so only the background scrub can find it. */
    @Test
    void corruptRowOnReplicaIsDetectedAndRepaired() throws IOException {
        // An earlier checkpoint would have no row to corrupt.
        ReplicationIT.assertConverged(group, rows);
        replica.engine().checkpoint();
        ReplicatedLog before = replica.engine().log();
        FileCorruption.flipBitInLargestFile(replica.directory().resolve("collections"));
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> replica.engine().log() != before);
        ReplicationIT.awaitAllInSync(group);
        assertSameVectors();
    }

    @Test
    void corruptPrimaryReportsItAndIsRebuiltAfterFailover() throws IOException {
        primary.engine().checkpoint();
        ReplicatedLog before = primary.engine().log();
        FileCorruption.flipBitInLargestFile(primary.directory().resolve("collections"));
        await().atMost(TIMEOUT)
                .until(() -> primary.probe(group.view()).integrity() == DataIntegrity.CORRUPT);
        ReplicationIT.awaitAllInSync(group);
        group.promote(replica);
        group.sendAssignment();
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> primary.engine().log() != before);
        ReplicationIT.awaitAllInSync(group);
        assertSameVectors();
    }

    private void assertSameVectors() {
        assertThat(vectors(primary)).isEqualTo(vectors(replica));
    }

    private ByteBuffer vectors(RealNode node) {
        Rows all =
                node.engine().read(RealGroup.COLLECTION, new RowSelection.Head(rows), true, false);
        assertThat(all.ids().size()).isEqualTo(rows);
        return all.vectors().data();
    }

    /** The replica is lost permanently while the metadata still lists it as in sync. */
    @Test
    void primaryWithCorruptCollectionServesCheckpointsOnceItIsDropped() throws IOException {
        trimLogPastReplica(); // so that no replica can be restored from the log alone
        ReplicationIT.awaitAllInSync(group);
        primary.stop(); // first, so that it does not see the replica stop
        replica.stop();
        FileSystemUtils.deleteRecursively(replica.directory());
        FileCorruption.flipBitInLargestFile(primary.directory().resolve("collections"));
        primary.start();
        MemberReport restarted = primary.probe(null);
        assertThat(restarted.integrity()).isEqualTo(DataIntegrity.CORRUPT);
        assertThat(restarted.problem()).contains("db/c");
        group.promote(primary);
        replica.start();
        group.metadata.apply(new Command.BindNode(RealGroup.ID, replica.uri, replica.id()));
        group.sendAssignment();
        await().atMost(TIMEOUT)
                .until(() -> replica.catchUp().trouble().contains("cannot provide a snapshot"));
        assertThat(primary.probe(null).leads()).isTrue();

        var drop =
                DropCollection.newBuilder().setCollectionId(RealGroup.COLLECTION.value()).build();
        primary.write(
                        group.fence(),
                        RealGroup.entry(
                                EntryType.DROP_COLLECTION,
                                drop.toByteString().asReadOnlyByteBuffer()))
                .join();
        ReplicationIT.awaitAllInSync(group);
        assertThat(primary.probe(null).integrity()).isEqualTo(DataIntegrity.INTACT);
        assertThat(primary.engine().storage().rebuildMarker()).isNull();
    }
}
