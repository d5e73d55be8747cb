package io.lynse.engine.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.row.Ids;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.storage.transfer.CorruptCheckpointException;
import io.lynse.storage.transfer.IncomingFiles.AppendResult;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;

/**
 * Tests checkpoint transfers that are interrupted, corrupted in transit or rejected by the source.
 * A partial checkpoint must never be installed.
 */
class CheckpointTransferFailureIT extends CheckpointTransferFixture {

    @Test
    void resumedTransferSkipsReceivedBytes() {
        long half;
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            transfer.begin(lease.manifest());
            MissingRange vectors =
                    transfer.missing().stream()
                            .filter(each ->
                                    lease.manifest()
                                            .files()
                                            .get(each.file())
                                            .path()
                                            .endsWith(".cfs"))
                            .findFirst()
                            .orElseThrow();
            half = vectors.bytes() / 2;
            ByteBuffer beginning = ByteBuffer.allocate((int) half);
            lease.read(vectors.file(), 0, beginning);
            transfer.append(vectors.file(), 0, beginning.flip());
            for (MissingRange each : transfer.missing()) {
                if (each.file() == vectors.file() || random.nextBoolean()) continue;
                ByteBuffer content = ByteBuffer.allocate((int) each.bytes());
                lease.read(each.file(), each.from(), content);
                transfer.append(each.file(), each.from(), content.flip());
            }
        }
        reopenReceiver();
        // Causes a new checkpoint, which shares most files with the first.
        sourceNode.upsert(graph, Ids.of(1), rows(1));
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            transfer.begin(lease.manifest());
            long receivedBytes = transfer.bytesDone();
            assertThat(receivedBytes).isGreaterThan(half);
            assertThat(CheckpointTransfers.fetch(lease, transfer, 100_000))
                    .isEqualTo(lease.manifest().bytes() - receivedBytes);
            transfer.verify(() -> false);
            receiver.storage().install(transfer);
        }
        assertSameContents();
    }

    @Test
    void corruptChunkIsDetectedAndFetchedAgain() {
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            transfer.begin(lease.manifest());
            for (MissingRange each : transfer.missing()) {
                ByteBuffer content = ByteBuffer.allocate((int) each.bytes());
                lease.read(each.file(), 0, content);
                int at = random.nextInt(content.flip().limit());
                content.put(at, (byte) (content.get(at) ^ 4));
                assertThat(transfer.append(each.file(), 0, content.duplicate()))
                        .as("byte %d of %s", at, lease.manifest().files().get(each.file()))
                        .isEqualTo(AppendResult.CORRUPT);
            }
            assertThat(transfer.bytesDone()).isZero();
            CheckpointTransfers.fetch(lease, transfer, 100_000);
            transfer.verify(() -> false);
            receiver.storage().install(transfer);
        }
        assertSameContents();
    }

    @Test
    void corruptStagedFileIsFetchedAgain() throws IOException {
        CheckpointFile corrupt;
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            transfer.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, transfer, 100_000);
            corrupt =
                    lease.manifest().files().stream()
                            .max(Comparator.comparingLong(CheckpointFile::bytes))
                            .orElseThrow();
            flipBit(
                    temporary.resolve("receiver/incoming/files").resolve(corrupt.path()),
                    corrupt.bytes() / 3);
            transfer.begin(lease.manifest());
            assertThat(transfer.missing())
                    .extracting(each -> lease.manifest().files().get(each.file()))
                    .containsExactly(corrupt);
        }
    }

    @Test
    void detectsCorruptFileOnSource() throws IOException {
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            CheckpointFile vectors =
                    lease.manifest().files().stream()
                            .filter(file -> file.path().endsWith(".cfs"))
                            .findFirst()
                            .orElseThrow();
            flipBit(temporary.resolve("source").resolve(vectors.path()), vectors.bytes() / 2);
            transfer.begin(lease.manifest());
            int file = lease.manifest().files().indexOf(vectors);
            ByteBuffer content = ByteBuffer.allocate((int) vectors.bytes());
            lease.read(file, 0, content);
            assertThat(transfer.append(file, 0, content.flip())).isEqualTo(AppendResult.CORRUPT);
        }
    }

    /** Every checksum is valid, but the files do not match the manifest's LSN. */
    @Test
    void rejectsFilesFromAnotherCheckpoint() {
        try (CheckpointLease old =
                sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId())) {
            sourceNode.upsert(plain, Ids.of(1), rows(1));
            try (CheckpointLease lease =
                            sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                    CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
                transfer.begin(new CheckpointManifest(lease.lsn(), old.manifest().files()));
                CheckpointTransfers.fetch(old, transfer, 100_000);
                assertThatThrownBy(() -> transfer.verify(() -> false))
                        .isInstanceOf(CorruptCheckpointException.class)
                        .hasMessageContaining("LSN " + old.lsn());
                assertThatThrownBy(() -> receiver.storage().install(transfer))
                        .isInstanceOf(IllegalStateException.class);
            }
        }
    }

    @Test
    void cancelledTransferKeepsExistingData() {
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            assertThatThrownBy(receiver.storage()::checkpointReceiver)
                    .as("only one transfer at a time per directory")
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            e -> assertThat(e.error()).isInstanceOf(LynseError.Conflict.class));
            transfer.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, transfer, 100_000);
            assertThat(transfer.verify(() -> true)).isNull();
            transfer.discard();
        }
        assertThat(temporary.resolve("receiver/incoming")).doesNotExist();
        assertSameContents();
    }

    @Test
    void expiredLeaseRejectsReads() throws IOException {
        sourceNode.close();
        var settings =
                EngineSettings.builder(temporary.resolve("source"))
                        .retention(new RetentionLimits(1 << 20, Duration.ofMillis(1)))
                        .checkpointInterval(Duration.ofMillis(20))
                        .build();
        sourceNode = new TestEngine(settings, SMALL_SEGMENTS, FlushObserver.NONE);
        CheckpointLease lease = sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
        sourceNode.upsert(plain, Ids.of(1), rows(1));
        await().until(lease::hasEnded);
        assertThatThrownBy(() -> lease.read(0, 0, ByteBuffer.allocate(10)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.NotFound.class))
                .hasMessageContaining("expired because of its age");
    }

    @Test
    void nodeWithCorruptCollectionServesNoCheckpoint() throws IOException {
        sourceNode.engine().checkpoint();
        sourceNode.close();
        try (var files =
                Files.list(temporary.resolve("source/collections").resolve(float16.toString()))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".cfs")).toList()) {
                flipBit(file, 64);
            }
        }
        sourceNode =
                new TestEngine(
                        EngineSettings.of(temporary.resolve("source")),
                        SMALL_SEGMENTS,
                        FlushObserver.NONE);
        assertThatThrownBy(() -> sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.Unavailable.class));
    }

    @Test
    void rejectsOutOfRangeReads() {
        try (CheckpointLease lease =
                sourceNode.engine().storage().leaseCheckpoint(new NodeId("other"))) {
            int files = lease.manifest().files().size();
            for (int file : new int[] {-1, files}) {
                assertThatThrownBy(() -> lease.read(file, 0, ByteBuffer.allocate(1)))
                        .isInstanceOf(LynseException.class)
                        .hasMessageContaining("files");
            }
            long end = lease.manifest().files().getFirst().bytes();
            for (long offset : new long[] {-1, end + 1}) {
                assertThatThrownBy(() -> lease.read(0, offset, ByteBuffer.allocate(1)))
                        .isInstanceOf(LynseException.class)
                        .hasMessageContaining("bytes");
            }
            ByteBuffer pastEnd = ByteBuffer.allocate(10);
            lease.read(0, end, pastEnd);
            assertThat(pastEnd.position()).isZero();
        }
    }

    @Test
    void abandonedTransferIsDeletedAtStartup() throws IOException {
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver transfer = receiver.storage().checkpointReceiver()) {
            transfer.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, transfer, 100_000);
        }
        Path incoming = temporary.resolve("receiver/incoming");
        reopenReceiver();
        assertThat(incoming).as("a recent transfer may be resumed").exists();
        try (var all = Files.walk(incoming)) {
            for (Path path : all.toList()) {
                Files.setLastModifiedTime(
                        path, FileTime.from(Instant.now().minus(Duration.ofHours(30))));
            }
        }
        reopenReceiver();
        assertThat(incoming).doesNotExist();
    }
}
