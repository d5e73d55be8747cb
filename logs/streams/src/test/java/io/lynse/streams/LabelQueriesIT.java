package io.lynse.streams;

import static io.lynse.streams.LabeledEvent.NAMES;
import static io.lynse.streams.LabeledEvent.VALUES;
import static io.lynse.streams.LabeledEvent.pick;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.query.QueryBuilder;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.logql.LabelStats;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.Series;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares LogQL's filters, group keys and cached counts with the model of {@link LabeledEvent}, in
 * memtables and in local and remote segments.
 */
class LabelQueriesIT {
    private static final long SECOND = 1_000_000_000;
    private static final int STEP_SECONDS = 1_000;

    record Selection(String text, Predicate<LabeledEvent> test) {}

    @TempDir Path directory;

    @AutoClose
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));

    private final List<LabeledEvent> events = new ArrayList<>();
    private long nextSecond = 1;

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("io.lynse.streams.CountsAndLookupsIT#seeds")
    void answersEqualTheModelWhileTheStorageChanges(long seed) {
        var random = new Random(seed);
        var store = new ObservedStore(directory.resolve("store"));
        // The cache is too small for a segment, so each opened remote chunk is read from the store.
        try (var node =
                new TestStreams(
                        directory.resolve("node"),
                        StreamSettings.defaults(Compression.LZ4),
                        new SegmentCache(store, directory.resolve("cache"), 1))) {
            LogQl logQl = logQl(node, executor);
            append(node, "main", 4_500, 3, true, random);
            for (int kind = 0; kind < 3; kind++) append(node, "web", 100, kind, true, random);
            append(node, "web", 100, 3, false, random);
            append(node, "other", 50, 0, false, random);
            TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 4);
            List<Selection> selections =
                    Stream.generate(() -> selection(random)).limit(12).toList();
            compare(logQl, selections, random);

            String deleted = events.remove(random.nextInt(4_500)).line();
            node.submit(EventDeletionIT.find(node, deleted));
            compare(logQl, selections.subList(0, 4), random);

            TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 4);
            node.upload(store).forEach(node::submit);
            var services = new Selection("{service_name=~`.+`}", _ -> true);
            compareVolumes(logQl, services, 0, 6_000);
            compareCounts(logQl, services, List.of("service_name"), "", 6_000);
            assertThat(store.gets).isNotEmpty();
            store.gets.clear();
            compareVolumes(logQl, services, 1, 7_000);
            compareCounts(logQl, services, List.of("service_name"), "", 7_000);
            assertThat(store.gets).as("reads of a repeated query with another range").isEmpty();
            compareCounts(logQl, services, List.of("service_name"), "", 7_001);
        }
    }

    private void append(
            TestStreams node, String stream, int count, int kinds, boolean seals, Random random) {
        var writer = new EventBatchWriter();
        for (int i = 0; i < count; i++) {
            events.add(LabeledEvent.random(stream, nextSecond++, kinds, random));
            writer.add(events.getLast().toStored());
        }
        node.submit(
                TestStreams.entry(1, seals ? 1 : Long.MAX_VALUE)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream(stream)
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    static LogQl logQl(TestStreams node, ShardQueryExecutor executor) {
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
        return new LogQl(new DistributedQueries(() -> List.of(shard), 64 << 20));
    }

    static Selection selection(Random random) {
        Selection selector = matcher(true, random);
        if (random.nextBoolean()) return new Selection("{" + selector.text + "}", selector.test);
        Selection filter = matcher(false, random);
        return new Selection(
                "{" + selector.text + "} | " + filter.text, selector.test.and(filter.test));
    }

    private static Selection matcher(boolean inSelector, Random random) {
        String name = pick(random, NAMES);
        String operator = pick(random, List.of("=", "=", "!=", "=~", "!~"));
        boolean isRegex = operator.endsWith("~");
        String value =
                isRegex
                        ? pick(random, List.of(".+", "a|7|warn", "(?i)a|d.*|m.*"))
                        : random.nextInt(3) > 0
                                ? pick(random, VALUES)
                                : pick(random, List.of("", "main", "unknown_service", "debug"));
        Predicate<String> accepts =
                isRegex ? Pattern.compile(value).asMatchPredicate() : value::equals;
        Predicate<LabeledEvent> test =
                event -> accepts.test(event.label(name, inSelector)) != operator.startsWith("!");
        if (inSelector && operator.equals("=")) {
            if (name.equals("source")) test = test.or(event -> event.hasRequestSource(value));
            // The name of a stream limits the query to that stream.
            if (name.equals("index") && value.matches("\\w+"))
                test = test.and(event -> event.stream().equals(value));
        }
        return new Selection(name + operator + "`" + value + "`", test);
    }

    private void compare(LogQl logQl, List<Selection> selections, Random random) {
        for (Selection selection : selections) {
            List<String> by = List.of(pick(random, NAMES), pick(random, NAMES));
            compareCounts(logQl, selection, by, "", 5_000);
            compareCounts(logQl, selection, by, "", pick(random, List.of(4_000, 6_000, 5_001)));
            // This stage changes nothing, but makes the query read each event's labels singly.
            compareCounts(logQl, selection, by, "| label_format unused=`x`", 5_000);
            compareVolumes(logQl, selection, 0, nextSecond);
            compareVolumes(logQl, selection, random.nextLong(2) * 4_400, 4_700);
        }
    }

    private void compareCounts(
            LogQl logQl, Selection selection, List<String> by, String stage, long end) {
        String query =
                "sum by (%s) (count_over_time(%s %s [%ds]))"
                        .formatted(String.join(",", by), selection.text, stage, STEP_SECONDS);
        long start = end % STEP_SECONDS;
        var expected = new HashMap<List<Object>, Double>();
        for (LabeledEvent event : events) {
            if (event.second() > end || !selection.test.test(event)) continue;
            var labels = new TreeMap<String, String>();
            by.forEach(name -> labels.put(name, event.label(name, false)));
            labels.values().removeIf(String::isEmpty);
            long step = start + Math.ceilDiv(event.second() - start, STEP_SECONDS) * STEP_SECONDS;
            expected.merge(List.of(labels, step * SECOND), 1.0, Double::sum);
        }
        var actual = new HashMap<List<Object>, Double>();
        for (Series series :
                logQl.range(query, start * SECOND, end * SECOND, STEP_SECONDS * SECOND, minutes())
                        .series()) {
            for (int i = 0; i < series.size(); i++)
                actual.put(List.of(series.labels(), series.timeNanos(i)), series.value(i));
        }
        assertThat(actual).as("%s until %d", query, end).isEqualTo(expected);
    }

    /** Compares the bytes by service. If the range is short, it compares them by label set. */
    private void compareVolumes(LogQl logQl, Selection selection, long from, long to) {
        boolean bySet = to - from < 1_000;
        String key = bySet ? LogQl.STREAM : "service_name";
        var actual = new HashMap<Object, Object>();
        logQl.aggregate(
                selection.text,
                List.of(key, LogQl.BYTES),
                QueryBuilder.command(
                        bySet
                                ? "stats sum(__bytes__) as bytes by __stream__"
                                : "stats sum(__bytes__) as bytes by service_name"),
                from * SECOND,
                to * SECOND,
                row -> actual.put(bySet ? LogQl.streamLabels(row) : row.get(key), row.get("bytes")),
                minutes());
        Map<Object, Long> expected =
                events.stream()
                        .filter(event -> event.second() >= from && event.second() < to)
                        .filter(selection.test)
                        .collect(
                                Collectors.groupingBy(
                                        event ->
                                                bySet
                                                        ? event.streamLabels()
                                                        : event.label(key, true),
                                        Collectors.summingLong(event -> event.line().length())));
        assertThat(actual).as("%s from %d to %d", selection.text, from, to).isEqualTo(expected);
        compareLabelStats(logQl, selection, from, to);
    }

    private void compareLabelStats(LogQl logQl, Selection selection, long from, long to) {
        List<LabeledEvent> selected =
                events.stream()
                        .filter(event -> event.second() >= from && event.second() < to)
                        .filter(selection.test)
                        .toList();
        var labelSets = selected.stream().map(LabeledEvent::streamLabels).distinct().toList();
        LabelStats stats =
                logQl.labelStats(
                        selection.text, true, from * SECOND, to * SECOND, _ -> {}, minutes());
        assertThat(stats.labelSets()).as("%s", selection.text).isEqualTo(labelSets.size());
        assertThat(stats.entries()).isEqualTo(selected.size());
        assertThat(stats.bytes())
                .isEqualTo(selected.stream().mapToLong(event -> event.line().length()).sum());
        stats.valuesByLabel()
                .forEach((name, count) ->
                        assertThat(
                                        labelSets.stream()
                                                .flatMap(set -> Stream.ofNullable(set.get(name)))
                                                .distinct()
                                                .count())
                                .isEqualTo(count));
    }

    static Deadline minutes() {
        return Deadline.after(Duration.ofMinutes(5));
    }
}
