package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StreamView;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** A page opens only the segments that it reaches, and no chunk index has to stay on the heap. */
class LongRetentionIT {
    private static final long SECOND = 1_000_000_000;

    @TempDir Path temporary;
    private RemoteStream stream;

    @BeforeEach
    void start() {
        stream = new RemoteStream(temporary);
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    private static List<String> lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> "line " + n).toList();
    }

    private void appendSegments(int count) {
        for (int i = 0; i < count; i++) stream.appendBlock(1, lines(10 * i, 10 * i + 10));
        stream.node.replica().leaseCheckpoint(stream.node.replica().nodeId()).close();
    }

    private QueryOutcome assertPage(
            String text, long fromSecond, long toSecond, List<String> expected) {
        var rows = new ArrayList<String>();
        var query = new LogQuery(text, fromSecond * SECOND, toSecond * SECOND, false);
        QueryOutcome outcome =
                stream.queries()
                        .run(
                                query,
                                0,
                                expected.size(),
                                row -> rows.add(String.valueOf(row.get("_raw"))),
                                Deadline.after(Duration.ofMinutes(1)));
        assertThat(rows).as(text).isEqualTo(expected);
        return outcome;
    }

    /** Reads two segments at each end. The far end of the first two ranges is inside a segment. */
    private void assertPagesAtBothEnds(int events) {
        assertPage("line | reverse | head 15", 35, events, lines(events - 15, events).reversed());
        assertPage("line | head 15", 0, 35, lines(0, 15));
        QueryOutcome counted = assertPage("from main", 0, events, lines(0, 15));
        assertThat(counted.total()).isEqualTo(events);
        assertThat(counted.scanned()).isEqualTo(events);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 80})
    void aPageRequestsOnlyTheObjectsThatItReaches(int segments) {
        appendSegments(segments);
        stream.upload();
        stream.restart(RemoteStream.CACHE_BYTES);

        assertPagesAtBothEnds(10 * segments);

        assertThat(stream.store.gets.stream().map(ObservedStore.ObservedGet::key).distinct())
                .hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 80})
    void aPageOpensOnlyTheFilesThatItReaches(int segments) throws IOException {
        appendSegments(segments);
        stream.restart(RemoteStream.CACHE_BYTES);
        try (StreamView view = stream.node.dataset().view()) {
            List<EventBlock> blocks = view.blocksByStream().firstEntry().getValue();
            for (EventBlock block : blocks.subList(2, segments - 2)) {
                String name = block.segments().getFirst().listed().fileName();
                Files.delete(stream.node.files(name).getFirst());
            }
        }

        assertPagesAtBothEnds(10 * segments);

        assertThat(stream.node.dataset().corruptStreams()).isEmpty();
    }

    @Test
    void pagesAndTotalsAreExactIfSegmentsOverlapInTime() {
        var random = new Random(1);
        var seconds = new ArrayList<Integer>();
        for (int block = 0; block < 30; block++) {
            int typical = 3 * block;
            stream.appendBlock(
                    1,
                    lines(10 * block, 10 * block + 10),
                    () -> {
                        seconds.add(
                                random.nextInt(20) == 0
                                        ? random.nextInt(100)
                                        : typical + random.nextInt(5));
                        return seconds.getLast() * SECOND;
                    });
            if (block == 15) stream.upload();
        }
        for (int round = 0; round < 50; round++) {
            int from = random.nextInt(50);
            int to = from + 10 + random.nextInt(60);
            List<String> all =
                    IntStream.range(0, seconds.size())
                            .boxed()
                            .filter(n -> seconds.get(n) >= from && seconds.get(n) < to)
                            .sorted(Comparator.comparing(seconds::get))
                            .map(n -> "line " + n)
                            .toList();
            int limit = 1 + random.nextInt(all.size());

            assertPage(
                    "line | reverse | head " + limit, from, to, all.reversed().subList(0, limit));
            for (String text : List.of("from main", "line"))
                assertThat(assertPage(text, from, to, all.subList(0, limit)).total())
                        .isEqualTo(all.size());
        }
    }

    @Test
    void memoryPressureEvictsLocalAndRemoteIndexes() {
        appendSegments(1);
        stream.upload();
        appendSegments(1);
        List<String> events = stream.node.events("main");
        try (EventView view = stream.node.dataset().view()) {
            List<EventChunk> before = view.chunks("main", 0, Long.MAX_VALUE, 0);
            stream.node.resources.cache.evict(Long.MAX_VALUE);
            stream.store.gets.clear();

            MemoryAccount other = MemoryPool.ofThisProcess().open(MemoryUse.LOG_MEMTABLES);
            other.set(1L << 50);
            other.set(0);

            List<EventChunk> after = view.chunks("main", 0, Long.MAX_VALUE, 0);
            assertThat(stream.store.gets).as("reads of the remote index").hasSize(1);
            assertThat(after.getLast()).as("the local chunk").isNotSameAs(before.getLast());
            assertThat(TestStreams.events(view, "main")).isEqualTo(events);
        }
    }

    @Test
    void theLastViewOfExpiredSegmentsDeletesTheirFiles() throws IOException {
        appendSegments(3);
        try (EventView last = stream.node.dataset().view()) {
            try (EventView first = stream.node.dataset().view()) {
                stream.node.expire(2);
                appendSegments(1);
                assertThat(TestStreams.events(first, "main")).hasSize(30);
            }
            assertThat(TestStreams.events(last, "main")).hasSize(30);
            assertThat(stream.node.files(".seg")).hasSize(4);
        }
        TestStreams.waitUntil(() -> stream.node.files(".seg").size() == 1);
    }
}
