package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.log.LogSettings;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteRows;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Earlier entries that wait for disk space must not block a drop. */
class FullDiskDropIT {

    private static final long MIB = 1 << 20;

    @TempDir Path directory;

    private volatile long free = 500 * MIB;
    private final DiskSpace disk =
            new DiskSpace() {
                @Override
                public long freeBytes() {
                    return free;
                }

                @Override
                public long totalBytes() {
                    return 1024 * MIB;
                }
            };

    @ParameterizedTest(name = "{0}")
    @CsvSource({"one memtable is full, 1, 100000000", "the budget is exhausted, 1000, 1000000"})
    void aDropIsAppliedBehindWritesThatWaitForAFlush(String when, int flushRows, long budgetBytes) {
        var waiting = new AtomicBoolean();
        var observer =
                new FlushObserver() {
                    @Override
                    public void onWait() {
                        waiting.set(true);
                    }
                };
        EngineSettings settings =
                EngineSettings.builder(directory)
                        .flushThresholds(FlushThresholds.DEFAULT.withRows(flushRows))
                        .memtableBytesMax(budgetBytes)
                        .build();
        try (var engine = new TestEngine(settings, LogSettings.DEFAULT, observer, disk)) {
            CollectionId kept = engine.create("kept");
            CollectionId dropped = engine.create("dropped");
            free = 0;
            await().until(() -> engine.engine().health().disk().isExhausted());
            // These entries stand for writes that were accepted just before the disk filled up.
            for (int i = 0; i < 100; i++) {
                engine.engine()
                        .log()
                        .append(
                                engine.engine().lastLsn().next(),
                                TestEngine.EPOCH,
                                EntryType.WRITE_ROWS_VALUE,
                                1,
                                row(engine, kept).toByteString().asReadOnlyByteBuffer());
            }
            await().untilTrue(waiting);

            assertThat(drop(engine, dropped)).succeedsWithin(Duration.ofMinutes(1));
            assertThat(engine.engine().stats(kept, false).rows()).isEqualTo(100);
        }
    }

    private static WriteRows row(TestEngine engine, CollectionId id) {
        return engine.entry(
                id,
                new RowBatch(WriteKind.ADD, Vectors.of(new float[4096]), null, FieldBlock.NONE));
    }

    private static CompletableFuture<?> drop(TestEngine engine, CollectionId id) {
        return engine.send(
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(id.value()).build());
    }
}
