package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.Deadline;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.Pending;
import io.lynse.query.source.RemoteChunks;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Counts the sequential round trips of scans with a logical clock. A segment's time is its number.
 */
class ChunkScanTest {
    private static final int SEGMENT_CHUNKS = 40;

    private int roundTrips;
    private int openReads;
    private int openReadsMax;
    private int listedSegments;
    private int readChunks;

    private <T> Pending<T> startRead(T result) {
        int arrival = roundTrips + 1;
        openReadsMax = Math.max(openReadsMax, ++openReads);
        var closed = new AtomicBoolean();
        return Pending.of(
                () -> {
                    roundTrips = Math.max(roundTrips, arrival);
                    return result;
                },
                () -> {
                    if (!closed.getAndSet(true)) openReads--;
                });
    }

    private record Chunk(
            int size,
            long minTimeNanos,
            long maxTimeNanos,
            long firstSequence,
            long lastSequence,
            Segment remote)
            implements EventChunk {
        @Override
        public ChunkReader open() {
            throw new UnsupportedOperationException();
        }
    }

    /** Its index rules out all chunks, except for the first one if the segment has a match. */
    private final class Segment implements RemoteChunks {
        private final boolean hasMatch;
        private Pending<Boolean> data = () -> false;

        Segment(boolean hasMatch) {
            this.hasMatch = hasMatch;
        }

        @Override
        public Pending<Boolean> prefetch(List<EventChunk> chunks, Part part) {
            data = startRead(true);
            return data;
        }

        @Override
        public int storedBytes(EventChunk chunk) {
            return 90_000;
        }

        @Override
        public boolean testIndex(EventChunk chunk, Predicate<EventChunk> test) {
            return !hasMatch || chunk.firstSequence() % SEGMENT_CHUNKS != 0;
        }

        @Override
        public boolean hasMissedReadAhead(EventChunk chunk) {
            return false;
        }
    }

    private ChunkTree leaf(long number, boolean hasMatch) {
        long first = number * SEGMENT_CHUNKS;
        return new ChunkTree.Leaf(
                new Extent(SEGMENT_CHUNKS, number, number, first, first + SEGMENT_CHUNKS - 1),
                OptionalLong.empty(),
                false,
                true,
                () -> {
                    listedSegments++;
                    var segment = new Segment(hasMatch);
                    return startRead(
                            IntStream.range(0, SEGMENT_CHUNKS)
                                    .<EventChunk>mapToObj(i ->
                                            new Chunk(
                                                    1, number, number, first + i, first + i,
                                                    segment))
                                    .toList());
                });
    }

    private record View(long lastSequence, long version, List<ChunkTree> leaves)
            implements EventView {
        @Override
        public List<StreamSummary> streams() {
            return List.of(new StreamSummary("main", 1, 0, 0, 0, 1, 1, 0, 0, 0));
        }

        @Override
        public List<EventChunk> chunks(String stream, long min, long max, long after) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<ChunkTree> chunkTrees(String stream, long min, long max, long after) {
            return leaves;
        }

        @Override
        public void close() {}
    }

    private final class FirstChunks implements ScanVisitor<Object> {
        private final int limit;

        FirstChunks(int limit) {
            this.limit = limit;
        }

        @Override
        public Object newWorker() {
            return this;
        }

        @Override
        public boolean mayStopEarly() {
            return true;
        }

        @Override
        public boolean trySkip(String stream, ChunkTree node) {
            return readChunks >= limit;
        }

        @Override
        public boolean needs(List<EventChunk> chunks) {
            return readChunks < limit;
        }

        @Override
        public void onPruned(String stream, ChunkTree node, ToLongFunction<EventRange> events) {}

        @Override
        public List<ScanTask<Object>> plan(
                Object worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> chunks) {
            if (chunks.isEmpty()) return List.of();
            return List.of(
                    new ScanTask<>(
                            chunks,
                            _ -> {
                                if (needs(chunks)
                                        && ((Chunk) chunks.getFirst()).remote.data.await())
                                    readChunks++;
                            }));
        }
    }

    @ParameterizedTest(name = "{2} chunks from segment {1} of {0}")
    @CsvSource({
        "200, 1, 1, 2, 1",
        "200, 50, 16, 6, 81",
        "200, 150, 16, 7, 200",
        "5000, 1, 5000, 95, 5000"
    })
    void roundTripsAreFewAndOpenReadsAreBounded(
            int segments, int firstMatch, int limit, int roundTripsMax, int listedMax) {
        var view =
                new View(
                        Long.MAX_VALUE,
                        1,
                        IntStream.rangeClosed(1, segments)
                                .mapToObj(number -> leaf(number, number >= firstMatch))
                                .toList());
        var scan =
                new ChunkScan<>(
                        view,
                        StreamFilter.ALL,
                        EventRange.ALL,
                        QueryPlanner.plan("word").selection(),
                        new FirstChunks(limit));

        try (var threads = new ScanThreads(1);
                var budget =
                        new QueryBudget(
                                new ShardQuerySettings(1, 1, 64 << 20, 0).newMemoryBudget(),
                                Deadline.after(Duration.ofMinutes(5)))) {
            QueryThreads.run(budget, () -> scan.run(threads, budget));
        }

        assertThat(readChunks).isEqualTo(limit);
        assertThat(roundTrips).isLessThanOrEqualTo(roundTripsMax);
        assertThat(listedSegments).isLessThanOrEqualTo(listedMax);
        assertThat(openReadsMax).isLessThanOrEqualTo(128);
        assertThat(openReads).isZero();
    }

    @Test
    void aFewLocalSegmentsAreListedWithoutAnotherThread() {
        var workers = new AtomicInteger();
        var listed = new AtomicInteger();
        var visitor =
                new ScanVisitor<Object>() {
                    @Override
                    public Object newWorker() {
                        return workers.incrementAndGet();
                    }

                    @Override
                    public void onPruned(
                            String stream, ChunkTree node, ToLongFunction<EventRange> events) {}

                    @Override
                    public List<ScanTask<Object>> plan(
                            Object worker,
                            String stream,
                            ChunkTree.Leaf leaf,
                            List<EventChunk> chunks) {
                        listed.incrementAndGet();
                        return List.of();
                    }
                };
        var leaves = new ArrayList<ChunkTree>();
        for (int number = 1; number <= 4; number++) {
            var extent = new Extent(1, number, number, number, number);
            leaves.add(
                    new ChunkTree.Leaf(extent, OptionalLong.empty(), false, false, () -> List::of));
        }
        var scan =
                new ChunkScan<>(
                        new View(Long.MAX_VALUE, 1, leaves),
                        StreamFilter.ALL,
                        EventRange.ALL,
                        QueryPlanner.plan("word").selection(),
                        visitor);

        try (var threads = new ScanThreads(4);
                var budget =
                        new QueryBudget(
                                new ShardQuerySettings(1, 1, 64 << 20, 0).newMemoryBudget(),
                                Deadline.after(Duration.ofMinutes(5)))) {
            QueryThreads.run(budget, () -> scan.run(threads, budget));
        }

        assertThat(listed).hasValue(4);
        assertThat(workers).hasValue(1);
    }
}
