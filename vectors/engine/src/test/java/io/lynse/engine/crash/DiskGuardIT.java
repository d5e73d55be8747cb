package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MarkRows;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Uses a fake disk to check which writes are rejected while it is full, and that the node recovers
 * without a restart.
 */
class DiskGuardIT {

    private static final CollectionId COLLECTION = new CollectionId(1);
    private static final long MIB = 1 << 20;

    @TempDir Path directory;

    private final AtomicLong free = new AtomicLong(100 * MIB);
    private Engine engine;
    private long clock;

    @BeforeEach
    void open() {
        DiskSpace disk =
                new DiskSpace() {
                    @Override
                    public long freeBytes() {
                        return free.get();
                    }

                    @Override
                    public long totalBytes() {
                        return 200 * MIB;
                    }
                };
        engine =
                Engine.open(
                        EngineSettings.builder(directory)
                                .diskWatermarks(new Watermarks(50 * MIB, 10 * MIB))
                                .build(),
                        LogSettings.DEFAULT,
                        FlushObserver.NONE,
                        disk);
        apply(EntryType.CREATE_DATABASE, CreateDatabase.newBuilder().setDatabase("d").build());
        apply(
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setDatabase("d")
                        .setCollection("c")
                        .setCollectionId(1)
                        .setDimension(2)
                        .build());
        apply(EntryType.WRITE_ROWS, rows(1, 2));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void revokesCheckpointLeaseWhenDiskIsLow() {
        CheckpointLease lease = engine.storage().leaseCheckpoint(new NodeId("receiver"));
        free.set(30 * MIB);
        Awaitility.await().until(lease::hasEnded);
        assertThatThrownBy(() -> lease.read(0, 0, ByteBuffer.allocate(1)))
                .hasMessageContaining("low disk space");
    }

    @Test
    void rejectsCheckpointThatWouldFillTheDisk() {
        var catalog = new CheckpointFile(CheckpointFile.CATALOG, 91 * MIB, 91 * MIB, 0);
        try (CheckpointReceiver receiver = engine.storage().checkpointReceiver()) {
            assertThatThrownBy(() ->
                            receiver.begin(new CheckpointManifest(new Lsn(9), List.of(catalog))))
                    .hasMessageContaining("not enough disk space");
            free.set(102 * MIB);
            receiver.begin(new CheckpointManifest(new Lsn(9), List.of(catalog)));
            assertThat(receiver.bytesTotal()).isEqualTo(91 * MIB);
        }
    }

    @Test
    void acceptsOnlySpaceFreeingEntriesBelowHardWatermark() {
        setFreeSpaceAndAwait(9 * MIB, DiskLevel.FULL);
        assertFull(EntryType.WRITE_ROWS, rows(3));
        assertFull(EntryType.CREATE_DATABASE, CreateDatabase.newBuilder().setDatabase("e").build());
        assertFull(
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setDatabase("d")
                        .setCollection("x")
                        .setCollectionId(2)
                        .build());
        assertThat(engine.read(COLLECTION, new RowSelection.Head(9), true, true).ids())
                .isEqualTo(Ids.of(1, 2));
        apply(
                EntryType.MARK_ROWS,
                MarkRows.newBuilder()
                        .setCollectionId(1)
                        .setIds(Wire.ids(Ids.of(1)))
                        .setDeleted(true)
                        .build());
        assertThat(apply(EntryType.COMPACT, Compact.newBuilder().setCollectionId(1).build()))
                .isEqualTo(new ApplyResult.RowsCompacted(1));

        // Exactly at the hard watermark is still full.
        setFreeSpaceAndAwait(10 * MIB, DiskLevel.FULL);
        assertFull(EntryType.WRITE_ROWS, rows(3));
        setFreeSpaceAndAwait(12 * MIB, DiskLevel.LOW);
        apply(EntryType.WRITE_ROWS, rows(3));
        assertThat(engine.read(COLLECTION, new RowSelection.Head(9), true, true).ids())
                .isEqualTo(Ids.of(2, 3));
        setFreeSpaceAndAwait(9 * MIB, DiskLevel.FULL);
        apply(EntryType.DROP_COLLECTION, DropCollection.newBuilder().setCollectionId(1).build());
        setFreeSpaceAndAwait(100 * MIB, DiskLevel.OK);
    }

    @Test
    void rejectionNamesTheFreeSpaceAtWhichWritesResume() {
        setFreeSpaceAndAwait(9 * MIB, DiskLevel.FULL);
        setFreeSpaceAndAwait(10 * MIB + 1, DiskLevel.FULL);

        assertThatThrownBy(() -> apply(EntryType.WRITE_ROWS, rows(3)))
                .hasMessageContaining(String.valueOf(11 * MIB));
    }

    @Test
    void dropFreesSpaceEvenWithoutSpaceForCheckpoint() {
        engine.checkpoint();
        Path collectionDirectory = directory.resolve("collections/1");
        assertThat(collectionDirectory).exists();
        setFreeSpaceAndAwait(2 * MIB, DiskLevel.FULL);
        assertThat(engine.health().disk().isExhausted()).isTrue();
        apply(EntryType.DROP_COLLECTION, DropCollection.newBuilder().setCollectionId(1).build());
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> !Files.exists(collectionDirectory));
    }

    @Test
    void rejectsOnlyEntriesThatWouldReachHardWatermark() {
        setFreeSpaceAndAwait(12 * MIB, DiskLevel.LOW);
        // 720 KB each of vectors and ids; twice the total exceeds 2 MiB.
        long[] many = java.util.stream.LongStream.range(10, 90_010).toArray();
        assertFull(EntryType.WRITE_ROWS, rows(many));
        apply(EntryType.WRITE_ROWS, rows(3));
    }

    private void setFreeSpaceAndAwait(long bytes, DiskLevel level) {
        free.set(bytes);
        Awaitility.await()
                .until(() ->
                        engine.health().disk().freeBytes() == bytes
                                && engine.health().disk().level() == level);
    }

    private void assertFull(EntryType type, MessageLite message) {
        long before = engine.lastLsn().value();
        assertThatThrownBy(() -> apply(type, message))
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected -> {
                            assertThat(rejected.error()).isInstanceOf(LynseError.Unavailable.class);
                            assertThat(rejected)
                                    .hasMessageContaining("the disk of this node is full");
                        });
        assertThat(engine.lastLsn().value()).as("nothing was appended").isEqualTo(before);
    }

    private ApplyResult.Result apply(EntryType type, MessageLite message) {
        return engine.submit(
                        TestEngine.EPOCH,
                        type.getNumber(),
                        1,
                        message.toByteString().asReadOnlyByteBuffer())
                .join()
                .result();
    }

    private MessageLite rows(long... ids) {
        var vectors = new float[ids.length][2];
        return Wire.writeRows(
                COLLECTION,
                new RowBatch(WriteKind.ADD, Vectors.of(vectors), Ids.of(ids), FieldBlock.NONE),
                clock += 1L << 16,
                TestEngine.writeId().toByteArray());
    }
}
