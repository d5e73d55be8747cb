package io.lynse.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.checkpoint.PinnedCheckpoint;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.RetainedRange;
import io.lynse.storage.log.RetentionClaim;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Tests what retains the log of a running engine that takes ten automatic checkpoints per second.
 */
class LogRetentionIT {

    private static final CollectionId COLLECTION = new CollectionId(1);
    private static final NodeId FOLLOWER = new NodeId("follower");
    private static final LogSettings SMALL_SEGMENTS =
            new LogSettings(64 << 10, 16 << 10, 64 << 10, Duration.ofMillis(20));

    @TempDir Path directory;

    private final AtomicLong free = new AtomicLong(Long.MAX_VALUE / 2);
    private Duration checkpointInterval = Duration.ofMillis(100);
    private LogSettings logSettings = SMALL_SEGMENTS;
    private Engine engine;
    private long rows;

    @BeforeEach
    void open() {
        engine = openEngine(RetentionLimits.DEFAULT);
        apply(EntryType.CREATE_DATABASE, CreateDatabase.newBuilder().setDatabase("d").build());
        apply(
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setDatabase("d")
                        .setCollection("c")
                        .setCollectionId(1)
                        .setDimension(256)
                        .build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void followerRetainsLogUntilItConfirms() {
        engine.log().registerFollower(FOLLOWER);
        Lsn covered = writeAndAwaitCheckpoint();
        assertThat(engine.log().firstLsn()).isEqualTo(new Lsn(1));
        assertThat(oldestClaim()).isEqualTo(new RetentionClaim.Follower(FOLLOWER, new Lsn(1)));
        // No more writes follow: the confirmation alone must release the log.
        engine.log().updateFollowerLsn(FOLLOWER, covered);
        await().until(() -> engine.log().firstLsn().value() > covered.value() / 2);
        await().until(() -> engine.health().retainedLog().bytes() < 512 << 10);
    }

    @Test
    @Tag("long")
    @Tag("timing")
    void logIsTrimmedAfterABurstOnceAllMembersAreInSync() {
        engine.close();
        // The check for the end of a burst runs every 4 s.
        checkpointInterval = Duration.ofMinutes(2);
        engine = openEngine(RetentionLimits.DEFAULT);
        engine.log().setLaggingMember(true);
        writeOneMegabyte();
        await().during(Duration.ofSeconds(10))
                .atMost(Duration.ofSeconds(30))
                .until(() -> engine.log().firstLsn().equals(new Lsn(1)));

        engine.log().setLaggingMember(false);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> engine.health().retainedLog().bytes() < 256 << 10);
    }

    @Test
    void aQuietLogShrinksOnceAllMembersAreInSync() {
        engine.close();
        logSettings = LogSettings.DEFAULT;
        engine = openEngine(RetentionLimits.DEFAULT);
        engine.log().setLaggingMember(true);
        writeOneMegabyte();
        Lsn covered = writeAndAwaitCheckpoint();
        await().during(checkpointInterval.multipliedBy(5))
                .until(() -> engine.log().firstLsn().compareTo(covered) <= 0);

        engine.log().setLaggingMember(false);

        await().until(() -> logDirectoryBytes() < 300 << 10);
        assertThat(engine.log().firstLsn()).isEqualTo(covered.next());
    }

    private long logDirectoryBytes() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("log"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Test
    void unregisteredFollowerRetainsNothing() {
        engine.log().registerFollower(FOLLOWER);
        Lsn covered = writeAndAwaitCheckpoint();
        engine.log().unregisterFollower(FOLLOWER);
        await().until(() -> engine.log().firstLsn().value() > covered.value() / 2);
    }

    @Test
    void followerRetainsNothingWhileDiskIsLow() {
        engine.log().registerFollower(FOLLOWER);
        Lsn covered = writeAndAwaitCheckpoint();
        assertThat(engine.log().firstLsn()).isEqualTo(new Lsn(1));
        free.set(40 << 20);
        await().until(() -> engine.health().disk().level() == DiskLevel.LOW);
        await().until(() -> engine.log().firstLsn().value() > covered.value() / 2);
        assertThat(engine.health().retainedLog().expired())
                .extracting(RetainedRange.Hold::claim)
                .containsExactly(new RetentionClaim.Follower(FOLLOWER, new Lsn(1)));
    }

    @Test
    void expiredPinReleasesLogAndPinFile() {
        engine.close();
        engine = openEngine(new RetentionLimits(0, Duration.ofNanos(1)));
        Lsn pinned = engine.checkpoint();
        assertThat(directory.resolve(PinnedCheckpoint.FILE)).exists();
        Lsn covered = writeAndAwaitCheckpoint();
        await().until(() -> engine.log().firstLsn().value() > covered.value() / 2);
        assertThat(pinned).isLessThan(covered);
        assertThat(directory.resolve(PinnedCheckpoint.FILE))
                .as("a stale pin file would corrupt a later backup")
                .doesNotExist();
    }

    @Test
    void pinnedCheckpointRetainsLogUntilItExpires() {
        Lsn pinned = engine.checkpoint();
        writeAndAwaitCheckpoint();
        assertThat(Files.exists(directory.resolve(PinnedCheckpoint.FILE))).isTrue();
        assertThat(engine.log().firstLsn()).isLessThanOrEqualTo(pinned.next());
        assertThat(oldestClaim()).isInstanceOf(RetentionClaim.Pin.class);
    }

    @Test
    void pinExpiresEvenIfDiskIsTooFullForCheckpoint() {
        Lsn pinned = engine.checkpoint();
        Lsn covered = writeAndAwaitCheckpoint();
        assertThat(engine.log().firstLsn()).isLessThanOrEqualTo(pinned.next());
        // Drops from ample space to under a quarter of the hard watermark between two checks.
        free.set(2 << 20);
        await().until(() -> engine.log().firstLsn().value() > covered.value() / 2);
        assertThat(directory.resolve(PinnedCheckpoint.FILE)).doesNotExist();
        assertThat(engine.health().disk().isExhausted()).isTrue();
    }

    private Engine openEngine(RetentionLimits limits) {
        DiskSpace disk =
                new DiskSpace() {
                    @Override
                    public long freeBytes() {
                        return free.get();
                    }

                    @Override
                    public long totalBytes() {
                        return Long.MAX_VALUE / 2;
                    }
                };
        EngineSettings settings =
                EngineSettings.builder(directory)
                        .checkpointInterval(checkpointInterval)
                        .checkpointLogBytes(16 << 20)
                        .diskWatermarks(new Watermarks(50 << 20, 10 << 20))
                        .build();
        return Engine.open(
                settings.toBuilder().retention(limits).build(),
                logSettings,
                FlushObserver.NONE,
                disk);
    }

    private void writeOneMegabyte() {
        for (int i = 0; i < 100; i++) {
            var batch =
                    new RowBatch(
                            WriteKind.ADD, Vectors.of(new float[10][256]), null, FieldBlock.NONE);
            apply(
                    EntryType.WRITE_ROWS,
                    Wire.writeRows(
                            COLLECTION,
                            batch,
                            (1 + rows++) << 16,
                            TestEngine.writeId().toByteArray()));
        }
    }

    /** Writes 1 MB, waits until a checkpoint covers it, and returns the last LSN. */
    private Lsn writeAndAwaitCheckpoint() {
        writeOneMegabyte();
        Lsn last = engine.lastLsn();
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        engine.health().retainedLog().holds().stream()
                                .anyMatch(hold ->
                                        hold.claim()
                                                .equals(
                                                        new RetentionClaim.Checkpoint(
                                                                last.next()))));
        return last;
    }

    private RetentionClaim oldestClaim() {
        return engine.health().retainedLog().holds().getFirst().claim();
    }

    private void apply(EntryType type, MessageLite message) {
        ApplyResult.Result result =
                engine.submit(
                                TestEngine.EPOCH,
                                type.getNumber(),
                                1,
                                message.toByteString().asReadOnlyByteBuffer())
                        .join()
                        .result();
        assertThat(result).isNotInstanceOf(ApplyResult.Rejected.class);
    }
}
