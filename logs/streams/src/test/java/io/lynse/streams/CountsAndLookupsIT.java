package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.Series;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Compares repeated counts and searches with a list of events, while their storage changes. */
class CountsAndLookupsIT {
    private static final long SECOND = 1_000_000_000;

    private record Event(String stream, long second, String host, String id) {
        String line() {
            return "request " + id + " of " + host + " has completed";
        }
    }

    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 1));
    }

    private final List<Event> events = new ArrayList<>();
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));
    private long nextSecond;

    @AfterEach
    void stop() {
        executor.close();
    }

    /** The cache is too small for a segment, so each opened remote chunk is read from the store. */
    private TestStreams start(ObservedStore store) {
        return new TestStreams(
                directory.resolve("node"),
                StreamSettings.defaults(Compression.LZ4),
                new SegmentCache(store, directory.resolve("cache"), 1));
    }

    private void append(TestStreams node, String stream, int count, boolean seals, Random random) {
        var writer = new EventBatchWriter();
        for (int i = 0; i < count; i++) {
            var event =
                    new Event(
                            stream,
                            nextSecond++,
                            "web-" + random.nextInt(5),
                            HexFormat.of().toHexDigits(random.nextLong()));
            events.add(event);
            writer.add(
                    new LogEvent()
                            .reset(event.line())
                            .setTime(event.second * SECOND)
                            .set("host", FieldType.STRING, event.host)
                            .set("id", FieldType.STRING, event.id));
        }
        node.submit(
                TestStreams.entry(1, seals ? 1 : Long.MAX_VALUE)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream(stream)
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    private DistributedQueries queries(TestStreams node) {
        QueryShard shard =
                new QueryShard() {
                    @Override
                    public String name() {
                        return "shard";
                    }

                    @Override
                    public byte[] execute(byte[] request, Deadline deadline) {
                        return executor.execute(request, node.dataset(), deadline);
                    }
                };
        return new DistributedQueries(() -> List.of(shard), 64 << 20);
    }

    /** Returns the count of each value of the first column. */
    private static Map<Object, Object> counts(LogQueries queries, String text, long from, long to) {
        var counts = new HashMap<Object, Object>();
        queries.run(
                new LogQuery(text, from * SECOND, to * SECOND, false),
                0,
                Long.MAX_VALUE,
                row -> counts.put(row.values().iterator().next(), row.getOrDefault("count", -1)),
                Deadline.after(Duration.ofMinutes(5)));
        return counts;
    }

    private static Map<Object, Long> countBy(Stream<Event> selected, Function<Event, Object> key) {
        return selected.collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    private void assertSameAnswers(TestStreams node, Random random) {
        for (int round = 0; round < 3; round++) {
            long from = round == 1 ? random.nextLong(nextSecond / 2) : 0;
            long to = round == 1 ? random.nextLong(from + 1, nextSecond) : nextSecond;
            NamePatterns scope = round == 2 ? NamePatterns.parse("web") : NamePatterns.ALL;
            LogQueries queries = queries(node).scoped(() -> scope, tables -> tables);
            List<Event> visible =
                    events.stream()
                            .filter(each ->
                                    each.second >= from
                                            && each.second < to
                                            && scope.matches(each.stream))
                            .toList();
            assertSamePanel(queries, scope, from / 600 * 600, to);
            String word = events.get(random.nextInt(events.size())).id.substring(random.nextInt(3));
            String id = events.get(random.nextInt(events.size())).id;
            Map.of(
                            "search id=\"" + id + "\" | stats count by host",
                            countBy(
                                    visible.stream().filter(each -> each.id.equals(id)),
                                    Event::host),
                            "search id=\"" + id + "\" | table host | eval count=1",
                            countBy(
                                    visible.stream().filter(each -> each.id.equals(id)),
                                    Event::host),
                            "stats count by host",
                            countBy(visible.stream(), Event::host),
                            "stats count by index",
                            countBy(visible.stream(), Event::stream),
                            "search \"" + word + "\" | stats count by host",
                            countBy(
                                    visible.stream().filter(each -> each.id.contains(word)),
                                    Event::host),
                            "search host=web-1 | timechart span=1h count",
                            countBy(
                                    visible.stream().filter(each -> each.host.equals("web-1")),
                                    each -> Instant.ofEpochSecond(each.second / 3600 * 3600)))
                    .forEach((text, expected) ->
                            assertThat(counts(queries, "from * | " + text, from, to))
                                    .as(text)
                                    .isEqualTo(expected));
        }
    }

    private void assertSamePanel(LogQueries queries, NamePatterns scope, long from, long to) {
        var expected = new HashMap<String, Double>();
        for (long end = from; end <= to; end += 600) {
            for (Event each : events) {
                if (each.second > end - 1500 && each.second <= end && scope.matches(each.stream))
                    expected.merge(each.host + " " + end * SECOND, 1.0, Double::sum);
            }
        }
        var actual = new HashMap<String, Double>();
        String panel = "sum by (h) (count_over_time({} | pattern `<_> of <h> <_>` [25m]))";
        for (Series series :
                new LogQl(queries)
                        .range(
                                panel,
                                from * SECOND,
                                to * SECOND,
                                600 * SECOND,
                                Deadline.after(Duration.ofMinutes(5)))
                        .series()) {
            for (int i = 0; i < series.size(); i++)
                actual.put(series.labels().get("h") + " " + series.timeNanos(i), series.value(i));
        }
        assertThat(actual).isEqualTo(expected);
    }

    private void delete(TestStreams node, String text) {
        node.submit(EventDeletionIT.find(node, text));
        events.removeIf(each -> each.stream.equals("main") && each.line().contains(text));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void answersFollowDeletionsUploadsRangesAndScopes(long seed) {
        var random = new Random(seed);
        var store = new ObservedStore(directory.resolve("store"));
        try (var node = start(store)) {
            append(node, "main", 8_500, true, random);
            append(node, "web", 1 + random.nextInt(500), true, random);
            append(node, "web", 50, false, random);
            TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 2);
            assertSameAnswers(node, random);
            delete(node, events.get(8_400).id);
            assertSameAnswers(node, random);

            TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 2);
            node.upload(store).forEach(node::submit);
            assertSameAnswers(node, random);
            store.gets.clear();
            assertThat(counts(queries(node), "* | stats count by host", 0, nextSecond + 1))
                    .hasSize(5);
            assertSamePanel(queries(node), NamePatterns.ALL, 3000, nextSecond);
            assertThat(store.gets).isEmpty();
            // The second query finds the mark of a segment with too many groups.
            for (int i = 0; i < 2; i++)
                assertThat(counts(queries(node), "from * | stats count by id", 0, nextSecond))
                        .isEqualTo(countBy(events.stream(), Event::id));

            delete(node, events.get(8_300).id);
            assertSameAnswers(node, random);
            node.upload(store).forEach(node::submit);
            assertSameAnswers(node, random);
        }
    }
}
