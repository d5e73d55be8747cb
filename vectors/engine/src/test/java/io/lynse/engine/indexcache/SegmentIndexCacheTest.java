package io.lynse.engine.indexcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.compute.ComputePool;
import io.lynse.engine.ScratchRows;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.inverted.field.FieldIndexKey;
import io.lynse.engine.inverted.field.FieldPath;
import io.lynse.engine.text.TextSearcher;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.memory.RequestMemory;
import io.lynse.model.field.Fields;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.text.TextQuery;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.RamUsageEstimator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

class SegmentIndexCacheTest {

    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger builds = new AtomicInteger();
    private final MemoryPool pool = new MemoryPool(new MemoryPlan(1 << 20, 1 << 30));
    private final SegmentIndexCache cache =
            new SegmentIndexCache(pool, MemoryUse.FIELD_INDEXES, 100_000, nanos::get);
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    private ScratchRows rows;
    private ReadView view;
    private SegmentView segment;
    private boolean segmentOpen = true;

    @BeforeEach
    void open(@TempDir Path directory) {
        rows = new ScratchRows(directory);
        rows.upsert(0, List.of(Fields.EMPTY), 1);
        rows.flush();
        view = rows.view();
        segment = view.segments().getFirst();
    }

    @AfterEach
    void close() throws IOException {
        proceed.complete(true);
        if (segmentOpen) closeSegment();
    }

    @Test
    void callersWaitForOneBuildUntilTheirDeadline() {
        SegmentIndexKey<Accountable> key = paused();
        cache.buildInBackground(segment, key);
        started.join();
        var clockReads = new AtomicLong();
        var soon = new Deadline(2, clockReads::incrementAndGet);
        assertThatThrownBy(() -> cache.getOrBuild(segment, key, soon))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        timeout ->
                                assertThat(timeout.error())
                                        .isInstanceOf(LynseError.DeadlineExceeded.class));
        var waiter = CompletableFuture.supplyAsync(() -> cache.getOrBuild(segment, key, DEADLINE));
        proceed.complete(true);
        assertThat(waiter.join()).isNotNull().isSameAs(cache.getOrBuild(segment, key, DEADLINE));
        assertThat(builds).hasValue(1);
    }

    @Test
    void givesIndexesBackWhenOtherUsesNeedTheMemory() {
        SegmentIndexKey<Accountable> older = sized(40_000);
        SegmentIndexKey<Accountable> newer = sized(40_000);
        assertThat(cache.getOrBuild(segment, older, DEADLINE)).isNotNull();
        nanos.incrementAndGet();
        assertThat(cache.getOrBuild(segment, newer, DEADLINE)).isNotNull();
        MemoryAccount reads = pool.open(MemoryUse.READ_REQUESTS, Long.MAX_VALUE);

        assertThat(reads.tryReserve(reads.capacity() - 50_000)).isTrue();

        assertThat(cache.find(segment, older)).isNull();
        assertThat(cache.find(segment, newer)).isNotNull();
        assertThat(cache.getOrBuild(segment, sized(40_000), DEADLINE)).isNull();
        assertThat(reads.usedBytes()).isPositive();
    }

    @Test
    @Timeout(120)
    void theBuildOfACancelledRequestMovesToTheBackground() {
        var query = new QueryControl();
        Deadline deadline = DEADLINE.controlledBy(query);
        SegmentIndexKey<Accountable> key =
                (_, memory) -> {
                    query.cancel(new LynseError.DeadlineExceeded("cancelled"));
                    while (Thread.currentThread().getName().startsWith("request-"))
                        memory.reserve(0);
                    return () -> 1;
                };

        try (var compute = new ComputePool("request-", 1, 1)) {
            assertThatThrownBy(() ->
                            compute.invoke(
                                    RequestMemory.unbounded(),
                                    deadline,
                                    () ->
                                            Optional.ofNullable(
                                                    cache.getOrBuild(segment, key, deadline))))
                    .isInstanceOf(LynseException.class);
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> cache.find(segment, key) != null);
    }

    @Test
    void evictsOnlyIdleIndexesInLeastRecentlyUsedOrder() {
        SegmentIndexKey<Accountable> first = sized(40_000);
        SegmentIndexKey<Accountable> second = sized(40_000);
        SegmentIndexKey<Accountable> third = sized(40_000);
        for (int round = 0; round < 3; round++) {
            assertThat(cache.getOrBuild(segment, second, DEADLINE)).isNotNull();
            nanos.incrementAndGet();
            assertThat(cache.getOrBuild(segment, first, DEADLINE)).isNotNull();
            assertThat(cache.getOrBuild(segment, third, DEADLINE)).isNull();
        }
        assertThat(builds).hasValue(3);

        nanos.addAndGet(SegmentIndexCache.IDLE_MIN.toNanos());
        assertThat(cache.getOrBuild(segment, third, DEADLINE)).isNotNull();
        assertThat(cache.find(segment, first)).isNotNull();
        assertThat(cache.find(segment, second)).isNull();
    }

    @Test
    void aComputedResultEvictsTheLeastRecentlyUsedEntryUnlessItCannotFit() {
        SegmentIndexKey<Accountable> first = sized(0);
        SegmentIndexKey<Accountable> second = sized(0);
        SegmentIndexKey<Accountable> third = sized(0);
        cache.put(segment, first, () -> 40_000);
        cache.put(segment, second, () -> 40_000);
        cache.put(segment, third, () -> 200_000);
        assertThat(cache.find(segment, third)).isNull();
        assertThat(cache.find(segment, first)).isNotNull();

        cache.put(segment, third, () -> 40_000);

        assertThat(cache.sizes(segment)).containsOnlyKeys(first, third);
        assertThat(cache.bytes()).isEqualTo(2 * (40_000 + SegmentIndexCache.ENTRY_BYTES));
        assertThat(cache.usage().refusals()).isZero();
    }

    @Test
    void backgroundBuildsYieldToRequestedOnes() {
        SegmentIndexKey<Accountable> unused = sized(40_000);
        SegmentIndexKey<Accountable> large = sized(70_000);
        cache.buildInBackground(segment, unused);
        cache.buildInBackground(segment, large);
        awaitBackground();
        assertThat(cache.find(segment, large)).isNull();
        assertThat(cache.getOrBuild(segment, large, DEADLINE)).isNotNull();
        assertThat(cache.find(segment, unused)).isNull();
    }

    @Test
    void failedBuildReleasesItsMemoryAndIsNotRepeatedAtOnce() {
        SegmentIndexKey<Accountable> failing =
                (_, memory) -> {
                    builds.incrementAndGet();
                    memory.reserve(50_000);
                    throw new IOException("expected by the test");
                };
        assertThat(cache.getOrBuild(segment, failing, DEADLINE)).isNull();
        assertThat(cache.getOrBuild(segment, failing, DEADLINE)).isNull();
        assertThat(builds).hasValue(1);
        assertThat(cache.bytes()).isEqualTo(SegmentIndexCache.ENTRY_BYTES);
    }

    @Test
    void closingSegmentDuringBuildFreesAllItsEntries() throws IOException {
        assertThat(cache.getOrBuild(segment, sized(1_000), DEADLINE)).isNotNull();
        cache.buildInBackground(
                segment,
                (indexed, memory) -> {
                    started.complete(true);
                    try {
                        while (true) memory.reserve(0);
                    } finally {
                        proceed.complete(indexed.rows().fields(0) != null);
                    }
                });
        started.join();
        cache.buildInBackground(segment, sized(1_000));

        closeSegment();

        assertThat(proceed)
                .as("the cancelled build can read its segment")
                .isCompletedWithValue(true);
        assertThat(cache.pending()).isZero();
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void longTextFieldNamesCountTowardTheBudget() throws IOException {
        String name = "x".repeat(16_000);
        new TextSearcher(cache)
                .statistics(
                        FilteredRows.all(view),
                        new TextQuery("word", List.of(name), 1, false, null),
                        RequestMemory.unbounded(),
                        DEADLINE);
        assertThat(cache.bytes()).isGreaterThan(name.length());
    }

    @Test
    void deepPathsCountTowardTheBudget() {
        var path = new FieldPath(Collections.nCopies(64, "x"));
        assertThat(cache.getOrBuild(segment, new FieldIndexKey(path), DEADLINE)).isNotNull();
        assertThat(cache.bytes()).isGreaterThan(RamUsageEstimator.sizeOfCollection(path.keys()));
    }

    private SegmentIndexKey<Accountable> sized(long bytes) {
        return (_, memory) -> {
            builds.incrementAndGet();
            memory.reserve(bytes);
            return () -> bytes;
        };
    }

    private SegmentIndexKey<Accountable> paused() {
        return (indexed, _) -> {
            builds.incrementAndGet();
            started.complete(true);
            proceed.join();
            long bytes = indexed.rows().fields(0).length;
            return () -> bytes;
        };
    }

    private void awaitBackground() {
        await().pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofMinutes(1))
                .until(() -> cache.pending() == 0);
    }

    private void closeSegment() throws IOException {
        segmentOpen = false;
        view.close();
        rows.close();
    }
}
