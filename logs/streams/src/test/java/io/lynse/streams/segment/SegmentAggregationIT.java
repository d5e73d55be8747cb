package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Compares aggregates over segments, which use unboxed numbers and value ids, with the same
 * aggregates over {@link BatchChunk}, which has neither.
 */
class SegmentAggregationIT {
    private final Random random = new Random(Long.getLong("lynse.seed", 1));
    private final List<EventChunk> stored = new ArrayList<>();
    private final List<EventChunk> buffered = new ArrayList<>();
    private int requests;

    @TempDir Path directory;

    @Test
    void columnsOfEveryEncodingGiveTheSameAggregates() throws IOException {
        var batches = new ArrayList<EventBatch>();
        for (int schema = 0; schema < 16; schema++) {
            var events = new SegmentTestEvents(random);
            for (int i = 0; i < 2; i++) batches.add(events.nextBatch(300).batch());
        }
        try (SegmentFile _ = store(batches)) {
            for (int field = 0; field < 5; field++) {
                String calls =
                        "count, sum(F), avg(F), min(F), max(F), var(F), p30(F), exactperc80(F)"
                                .replace("F", "'fé" + field + "'");
                assertSameRows("* | stats " + calls + " by host");
                assertSameRows("host=Host-1 | stats " + calls + " by 'fé" + (field + 1) + "'");
                assertSameRows("* | stats count by 'fé" + field + "'");
            }
        }
    }

    @Test
    void countedIntegersAndRecurringKeysGiveTheSameAggregates() throws IOException {
        var batches = new ArrayList<EventBatch>();
        for (int chunk = 0; chunk < 20; chunk++) {
            var batch = new EventBatchWriter();
            for (int row = 0; row < 4_000; row++) batch.add(request(chunk));
            batches.add(EventBatch.parse(batch.toBytes()));
        }
        try (SegmentFile _ = store(batches)) {
            for (String key : List.of("path", "status")) {
                assertSameRows("* | stats count, p1(ms), p50(ms), p99.9(ms), max(ms) by " + key);
                assertSameRows("ms>20 | stats count, p95(ms), sum(seconds) by " + key);
            }
            // One counter overflows. The estimates are close to the end of its ranks.
            assertThat(run("* | stats p97.4(retries) as a, p97.6(retries) as b", stored, 1))
                    .containsExactly(Map.of("a", 0.0, "b", 1.0));
            assertThat(run("* | stats p95(ms) by path", stored, 2))
                    .isEqualTo(run("* | stats p95(ms) by path", buffered, 1));
        }
    }

    /** Some keys differ only in their leading zeros or their type, and some are absent. */
    private LogEvent request(int chunk) {
        var event = new LogEvent().reset("x");
        int key = random.nextInt(50);
        String prefix = List.of("/a/", "/a/0", "/b/", "/b/9999999999999999").get(random.nextInt(4));
        if (key > 0) event.set("path", FieldType.STRING, key == 1 ? "/" : prefix + key);
        boolean isText = chunk % 3 == 0 || (chunk % 3 == 1 && random.nextBoolean());
        event.set("status", isText ? FieldType.STRING : FieldType.LONG, "" + (key % 20 - 2));
        long millis = (long) Math.exp(3 + chunk * 0.1 + random.nextGaussian()) - 2;
        if (random.nextInt(10) > 0) event.set("ms", FieldType.LONG, Long.toString(millis));
        boolean isWhole = millis % 4 == 0;
        event.set(
                "seconds",
                isWhole ? FieldType.LONG : FieldType.DOUBLE,
                isWhole ? Long.toString(millis) : Double.toString(millis / -100.0));
        return event.set("retries", FieldType.LONG, ++requests % 40 == 0 ? "1" : "0");
    }

    /** Stores each batch as one chunk: a sequence number that does not ascend starts a chunk. */
    private SegmentFile store(List<EventBatch> batches) throws IOException {
        Path path = directory.resolve("segment");
        List<Numbered> restarting = batches.stream().map(each -> new Numbered(1, each)).toList();
        SegmentTestEvents.write(path, Compression.LZ4, restarting);
        for (Numbered each : restarting) buffered.add(new BatchChunk(List.of(each)));
        SegmentFile segment = SegmentFile.open(path);
        stored.addAll(segment.chunks());
        return segment;
    }

    /** Uses one thread, so that doubles are added in the same order. */
    private void assertSameRows(String query) {
        assertThat(run(query, stored, 1)).as(query).isNotEmpty().isEqualTo(run(query, buffered, 1));
    }

    static List<Map<String, Object>> run(String query, List<EventChunk> chunks, int threads) {
        var rows = new ArrayList<Map<String, Object>>();
        try (var executor =
                new ShardQueryExecutor(new ShardQuerySettings(threads, 4, 64 << 20, 0))) {
            List<QueryShard> shards = List.of(new Shard(executor, chunks));
            new DistributedQueries(() -> shards, 64 << 20)
                    .run(
                            LogQuery.of(query),
                            0,
                            Long.MAX_VALUE,
                            rows::add,
                            Deadline.after(Duration.ofMinutes(1)));
        }
        return rows;
    }

    private record Shard(ShardQueryExecutor executor, List<EventChunk> all)
            implements QueryShard, EventSource, EventView {
        @Override
        public String name() {
            return "shard";
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            return executor.execute(request, this, deadline);
        }

        @Override
        public EventView view() {
            return this;
        }

        @Override
        public void awaitEventsAfter(long sequence, Deadline deadline) {}

        @Override
        public long lastSequence() {
            return Long.MAX_VALUE;
        }

        @Override
        public long version() {
            return 1;
        }

        @Override
        public List<StreamSummary> streams() {
            return List.of(new StreamSummary("main", 1, 0, 1, 1, 1, 1, 0, 0, 0));
        }

        @Override
        public List<EventChunk> chunks(
                String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
            return all;
        }

        @Override
        public void close() {}
    }
}
