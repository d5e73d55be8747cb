package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.dataset.CollectionUnavailableException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a write blocked on a flush is released when its collection fails or closes before
 * that flush runs.
 */
class FlushBackpressureIT {

    @TempDir Path directory;

    private final CountDownLatch flushPaused = new CountDownLatch(1);
    private final CountDownLatch waiting = new CountDownLatch(1);
    private final CountDownLatch resumeFlush = new CountDownLatch(1);

    /** Blocks the only flush thread in its first flush. */
    private final FlushObserver observer =
            new FlushObserver() {
                @Override
                public void onPhase(FlushPhase phase) {
                    flushPaused.countDown();
                    try {
                        resumeFlush.await();
                    } catch (InterruptedException interrupted) {
                        Thread.currentThread().interrupt();
                    }
                }

                @Override
                public void onWait() {
                    waiting.countDown();
                }
            };

    @Test
    void blockedWriteFailsWhenCollectionCloses() throws Exception {
        var thresholds = new FlushThresholds(1, 1 << 20, 1 << 20, Duration.ofHours(1));
        try (var flushScheduler = new FlushScheduler(thresholds, 1 << 20, 1, observer);
                var indexScheduler = TestIndexing.scheduler();
                var busy = open("busy", 1, flushScheduler, indexScheduler);
                var full = open("full", 2, flushScheduler, indexScheduler)) {
            write(busy, 1);
            flushPaused.await();
            write(full, 2);
            write(full, 3);
            var third = CompletableFuture.runAsync(() -> write(full, 4));
            waiting.await();
            full.close();
            try {
                assertThatThrownBy(() -> third.get(30, TimeUnit.SECONDS))
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(CollectionUnavailableException.class);
            } finally {
                resumeFlush.countDown();
            }
        }
    }

    @Test
    void aRequestWaitsForANearlyFullMemtableWhileEntriesAreStillApplied() throws Exception {
        var thresholds = new FlushThresholds(8, 1 << 30, 1 << 20, Duration.ofHours(1));
        Deadline later = Deadline.after(Duration.ofHours(1));
        try (var flushScheduler = new FlushScheduler(thresholds, 1 << 30, 1, observer);
                var indexScheduler = TestIndexing.scheduler();
                var busy = open("busy", 1, flushScheduler, indexScheduler)) {
            var request =
                    new FutureTask<>(() -> {
                        busy.awaitMemtableRoom(later);
                        return resumeFlush.getCount();
                    });
            try {
                for (int row = 1; row <= 8; row++) write(busy, row);
                flushPaused.await();
                for (int row = 9; row <= 21; row++) write(busy, row);
                busy.awaitMemtableRoom(later);
                write(busy, 22);

                Thread.startVirtualThread(request);
                assertThat(waiting.await(1, TimeUnit.MINUTES)).isTrue();
                write(busy, 23);
                busy.awaitMemtableRoom(Deadline.after(Duration.ofMillis(1)));
            } finally {
                resumeFlush.countDown();
            }

            assertThat(request.get(1, TimeUnit.MINUTES))
                    .as("paused flushes after the wait")
                    .isZero();
        }
    }

    @Test
    void anUpdateWaitsForALaggingFlushWhileEntriesAreStillApplied() throws Exception {
        var thresholds = new FlushThresholds(1, 1 << 30, 1 << 20, Duration.ofHours(1));
        try (var flushScheduler = new FlushScheduler(thresholds, 1 << 30, 1, observer);
                var indexScheduler = TestIndexing.scheduler();
                var busy = open("busy", 1, flushScheduler, indexScheduler)) {
            var update =
                    new FutureTask<>(() -> {
                        busy.awaitFlushBacklog(Deadline.after(Duration.ofHours(1)));
                        return resumeFlush.getCount();
                    });
            try {
                write(busy, 1);
                flushPaused.await();
                write(busy, 2);
                Thread.startVirtualThread(update);
                assertThat(waiting.await(1, TimeUnit.MINUTES)).isTrue();
                write(busy, 3);
                busy.awaitFlushBacklog(Deadline.after(Duration.ofMillis(1)));
            } finally {
                resumeFlush.countDown();
            }

            assertThat(update.get(1, TimeUnit.MINUTES))
                    .as("paused flushes after the wait")
                    .isZero();
        }
    }

    private Collection open(
            String name, long id, FlushScheduler flushScheduler, IndexScheduler indexScheduler) {
        return Collection.open(
                directory.resolve(name),
                new CollectionId(id),
                2,
                ElementType.FLOAT32,
                Lsn.NONE,
                Lsn.NONE,
                flushScheduler,
                GraphRequest.NONE,
                indexScheduler,
                Long.MAX_VALUE);
    }

    private static void write(Collection collection, long lsn) {
        collection.write(
                new Lsn(lsn),
                new RowBatch(WriteKind.ADD, Vectors.of(new float[] {1, 2}), null, FieldBlock.NONE),
                lsn);
    }
}
