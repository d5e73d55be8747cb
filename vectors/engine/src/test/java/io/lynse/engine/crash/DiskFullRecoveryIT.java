package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.LogSettings;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.DiskWatcher;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteRows;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Collections whose files hit a full disk have every acknowledged row once space is available
 * again, and after a restart.
 */
class DiskFullRecoveryIT {

    private static final long MIB = 1 << 20;
    private static final LogSettings SMALL_SEGMENTS =
            new LogSettings(64 << 10, 16 << 10, 64 << 10, Duration.ofMillis(20));

    @TempDir Path temporary;

    private final AtomicReference<DiskWatcher> watcher = new AtomicReference<>(_ -> true);
    private volatile boolean full;
    private volatile long freeWhenFull = MIB;
    private TestEngine engine;

    @BeforeEach
    void open() {
        Path directory =
                InterceptingFileSystem.path(
                        temporary.resolve("node"),
                        change -> {
                            boolean needsSpace =
                                    change instanceof Change.Create
                                            || change instanceof Change.Write;
                            if (full
                                    && needsSpace
                                    && change.path().toString().contains("/collections/")) {
                                throw new IOException("No space left on device");
                            }
                            return watcher.get().before(change);
                        });
        DiskSpace disk =
                new DiskSpace() {
                    @Override
                    public long freeBytes() {
                        return full ? freeWhenFull : 100 * MIB;
                    }

                    @Override
                    public long totalBytes() {
                        return 200 * MIB;
                    }
                };
        EngineSettings settings =
                EngineSettings.builder(directory)
                        .checkpointInterval(Duration.ofHours(1))
                        .diskWatermarks(new Watermarks(50 * MIB, 10 * MIB))
                        .build();
        engine = new TestEngine(settings, SMALL_SEGMENTS, FlushObserver.NONE, disk);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void checkpointDuringRecoveryCommitsNoPartialState() throws Exception {
        CollectionId first = engine.create("first");
        CollectionId second = engine.create("second");
        engine.engine().checkpoint();
        engine.bulkAdd(first, new float[] {1});
        engine.bulkAdd(second, new float[] {1}, new float[] {2});
        engine.setDeleted(second, Ids.of(0), true);
        engine.compact(second); // creates files when it is replayed
        engine.bulkAdd(first, new float[] {2});
        fillDisk(first, second);

        var applying = new CountDownLatch(1);
        var committing = new CountDownLatch(1);
        watcher.set(change -> {
            boolean create = change instanceof Change.Create;
            if (create
                    && change.path()
                            .toString()
                            .contains("/collections/" + first + "/pending_segments")) {
                committing.countDown();
            }
            if (create
                    && change.path().toString().contains("/collections/" + second + "/_")
                    && applying.getCount() > 0) {
                applying.countDown();
                assertNotReleasedWithin(committing, Duration.ofSeconds(2)); // expected to time out
            }
            return true;
        });
        full = false;
        assertThat(applying.await(60, TimeUnit.SECONDS)).isTrue();
        CompletableFuture.supplyAsync(engine.engine()::checkpoint).join();
        assertRowCount(first, 2);
        engine.reopen();
        assertRowCount(first, 2);
        assertRowCount(second, 1);
    }

    /** On a member, the log can contain duplicate entries from another member. */
    @Test
    void recoveryDoesNotApplyDuplicatesTwice() {
        CollectionId healthy = engine.create("sound");
        CollectionId affected = engine.create("hit");
        WriteRows rows =
                engine.entry(
                        healthy,
                        new RowBatch(
                                WriteKind.ADD, Vectors.of(new float[] {1}), null, FieldBlock.NONE));
        engine.apply(EntryType.WRITE_ROWS, rows);
        appendDuplicate(rows);
        engine.engine().checkpoint();
        engine.bulkAdd(affected, new float[] {1});
        fillDisk(affected);
        full = false;
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> assertRowCount(affected, 1));
        assertRowCount(healthy, 1);
    }

    /**
     * Simulates an exceeded quota: the disk reports free space, and the log is retained for an
     * absent follower.
     */
    @Test
    void recoveryToleratesCorruptionInUnneededLogSegment() throws IOException {
        freeWhenFull = 100 * MIB;
        engine.engine().log().registerFollower(new NodeId("follower")); // retains the log
        CollectionId idle = engine.create("idle");
        CollectionId affected = engine.create("hit");
        for (int i = 0; i < 300; i++) engine.bulkAdd(affected, new float[256]);
        engine.engine().checkpoint();
        engine.bulkAdd(affected, new float[256]);
        fillDisk(affected);
        corruptOldestLogSegment();
        full = false;
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> assertRowCount(affected, 301));
        engine.reopen();
        assertRowCount(affected, 301);
        assertRowCount(idle, 0);
    }

    @Test
    void aLackOfFileDescriptorsIsNotCorruptionAndEndsWithoutARestart() {
        CollectionId existing = engine.create("existing");
        engine.bulkAdd(existing, new float[] {1});
        watcher.set(change -> {
            if (change instanceof Change.Create
                    && change.path().toString().contains("/collections/")) {
                throw new IOException("Too many open files");
            }
            return true;
        });
        CollectionId created = engine.create("created");
        failCheckpoint(2);
        assertThat(engine.engine().health().corruptCollections()).isEmpty();

        watcher.set(_ -> true);

        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    assertRowCount(existing, 1);
                    assertRowCount(created, 0);
                });
    }

    @Test
    void aDropOnAnExhaustedDiskTrimsTheLogOfItsRows() {
        CollectionId dropped = engine.create("dropped");
        for (int i = 0; i < 20; i++) engine.bulkAdd(dropped, new float[4096]);
        full = true;
        await().until(() -> engine.engine().health().disk().isExhausted());

        engine.drop(dropped);

        await().until(() -> engine.engine().log().firstLsn().value() > 10);
        full = false;
        engine.reopen();
        assertThat(engine.engine().quarantine()).isNull();
    }

    /** Fills the disk and takes a checkpoint, whose writes to the given collections fail. */
    private void fillDisk(CollectionId... affected) {
        full = true;
        failCheckpoint(affected.length);
        await().until(() ->
                freeWhenFull > MIB || engine.engine().health().disk().level() == DiskLevel.FULL);
    }

    /** While the disk reports free space, a periodic recovery can reopen the failed collections. */
    private void failCheckpoint(int failedCollections) {
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    engine.engine().checkpoint();
                    assertThat(engine.engine().health().unavailableCollections())
                            .hasSize(failedCollections);
                });
    }

    private void assertRowCount(CollectionId id, long rows) {
        assertThat(engine.engine().stats(id, false).rows()).isEqualTo(rows);
    }

    /** Appends an entry directly, as if it were replicated from another member. */
    private void appendDuplicate(WriteRows rows) {
        Lsn lsn = engine.engine().lastLsn().next();
        ByteString bytes = rows.toByteString();
        engine.engine()
                .log()
                .append(
                        lsn,
                        TestEngine.EPOCH,
                        EntryType.WRITE_ROWS_VALUE,
                        1,
                        bytes.asReadOnlyByteBuffer());
        await().until(() -> engine.engine().appliedLsn().equals(lsn));
    }

    private void corruptOldestLogSegment() throws IOException {
        try (var files = Files.list(temporary.resolve("node/log"))) {
            Path oldest =
                    files.filter(file -> file.getFileName().toString().matches("\\d+.*"))
                            .sorted()
                            .findFirst()
                            .orElseThrow();
            try (var file = new RandomAccessFile(oldest.toFile(), "rw")) {
                file.seek(file.length() / 2);
                file.write(new byte[1024]);
            }
        }
    }

    private static void assertNotReleasedWithin(CountDownLatch latch, Duration timeout) {
        try {
            assertThat(latch.await(timeout.toMillis(), TimeUnit.MILLISECONDS))
                    .as("a partially replayed state must not be committed")
                    .isFalse();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
