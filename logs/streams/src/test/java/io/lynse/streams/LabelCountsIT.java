package io.lynse.streams;

import static io.lynse.events.query.QueryArgument.field;
import static io.lynse.events.query.QueryArgument.seconds;
import static io.lynse.streams.LabelQueriesIT.minutes;
import static io.lynse.streams.LabeledEvent.NAMES;
import static io.lynse.streams.LabeledEvent.VALUES;
import static io.lynse.streams.LabeledEvent.pick;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryBuilder;
import io.lynse.query.api.QueryException;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.logql.LabelStats;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.Series;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkKey;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventView;
import io.lynse.query.source.Resolution;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.LabelTableFiles;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.wire.v1.StreamBatch;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares the answers from label tables and block summaries with those of a scan. */
class LabelCountsIT {
    private static final long SECOND = 1_000_000_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final int BLOCK_EVENTS = 5_000;

    /** Keeps every line, but makes a query read the chunks. */
    private static final String SCAN = " != `no line has this`";

    /** A request, given its selection. */
    private record Request(String name, Function<String, Object> answer) {}

    @TempDir Path directory;

    @AutoClose
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));

    @AutoClose
    private final ShardQueryExecutor cachingExecutor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 16 << 20));

    private ObservedStore store;
    @AutoClose private TestStreams node;
    private LogQl logQl;
    private long lines;
    private int deletions;

    @BeforeEach
    void start() {
        store = new ObservedStore(directory.resolve("store"));
        node =
                new TestStreams(
                        directory.resolve("node"),
                        StreamSettings.defaults(Compression.LZ4),
                        new SegmentCache(store, directory.resolve("cache"), 1));
        node.dataset().enableLogLayout();
        logQl = LabelQueriesIT.logQl(node, executor);
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("io.lynse.streams.CountsAndLookupsIT#seeds")
    void answersEqualThoseOfAScan(long seed) {
        var random = new Random(seed);
        appendBlock("main", random, senders(1, random));
        node.upload(store).forEach(node::submit);
        appendBlock("main", random, senders(1, random));
        node.dataset().enableBlockSummaries();
        appendBlock("main", random, senders(1, random));
        appendBlock("main", random, pods());
        appendBlock("web", random, senders(2, random));
        appendBlock("web", random, senders(3, random));
        compare(random);

        delete(random);
        List<Object> local = compare(new Random(seed));
        TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 5);
        node.upload(store).forEach(node::submit);
        // A scan also uses the summary, to skip chunks.
        assertThat(compare(new Random(seed))).isEqualTo(local);

        delete(random);
        compare(random);
        node.upload(store).forEach(node::submit);
        compare(random);
    }

    @Test
    void aRemoteBlockCostsOneReadOfItsSummary() {
        node.dataset().enableBlockSummaries();
        appendBlock("main", new Random(1), pods());
        var requests = new ArrayList<>(alignedRequests());
        requests.add(metric("count", "level, detected_level", -HOUR, HOUR, MINUTE, MINUTE));
        requests.add(values("detected_level", -HOUR, HOUR));
        List<Object> expected = answers(requests, SCAN);
        node.upload(store).forEach(node::submit);

        for (int i = 0; i < requests.size(); i++) {
            store.gets.clear();
            assertThat(answers(List.of(requests.get(i)), " |= `` | drop __error__"))
                    .containsExactly(expected.get(i));
            assertThat(store.gets)
                    .as(requests.get(i).name)
                    .hasSizeLessThanOrEqualTo(1)
                    .allMatch(get -> get.key().endsWith(".sum"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLocalSegmentAnswersWithoutItsChunks(boolean hasCounts) throws IOException {
        if (hasCounts) node.dataset().enableBlockSummaries();
        appendBlock("main", new Random(1), pods());
        List<Request> requests =
                hasCounts
                        ? alignedRequests()
                        : List.of(
                                names(-DAY, DAY),
                                values("pod", -DAY, DAY),
                                values(LogQl.STREAM, -DAY, DAY));
        List<Object> expected = answers(requests, SCAN);
        for (Path file : node.files(".seg")) eraseChunks(file);

        assertThat(answers(requests, "")).isEqualTo(expected);
        assertThatThrownBy(() -> answers(requests, " |= `event`"))
                .isInstanceOfAny(QueryException.class, LynseException.class);
    }

    @Test
    void aRewriteKeepsTheCountsOfTheChunksThatItCopies() throws IOException {
        node.dataset().enableBlockSummaries();
        appendBlock("main", 34_000, new Random(1), pods());
        node.submit(EventDeletionIT.find(node, " event 7."));
        TestStreams.waitUntil(
                () -> node.dataset().readyUploads().size() == 1 && node.files(".seg").size() == 1);
        List<Request> requests = List.of(metric("bytes", "pod", -DAY, DAY, HOUR, HOUR));
        List<Object> expected = answers(requests, SCAN);
        eraseChunks(node.files(".seg").getFirst());

        assertThat(answers(requests, "")).isEqualTo(expected);
    }

    /** Waits for the builder of the id index, which would report the segment as corrupt. */
    private static void eraseChunks(Path file) throws IOException {
        Path idIndex = Path.of(StreamDirectory.idIndexName(file.toString()));
        try (SegmentFile segment = SegmentFile.open(file)) {
            if (segment.chunks().size() > 1) TestStreams.waitUntil(() -> Files.exists(idIndex));
        }
        LabelTableFiles.eraseChunks(file);
    }

    /** Why a summary cannot count one of a block's chunks. */
    enum Obstacle {
        NO_LABELS,
        COLOURED_LABEL,
        LONG_LEVEL,
        TOO_MANY_CELLS;

        LogEvent event() {
            return switch (this) {
                case NO_LABELS -> labeled(Map.of(), Map.of());
                case COLOURED_LABEL -> labeled(Map.of("app", "a", "pod", "\033[31mp"), Map.of());
                case LONG_LEVEL -> labeled(Map.of("app", "a"), Map.of("level", "x".repeat(65)));
                case TOO_MANY_CELLS -> labeled(Map.of("app", "a"), Map.of());
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUncountedChunkLeavesTheRestOfItsBlockCounted(Obstacle obstacle) {
        appendBlockWith(obstacle);
        List<Request> early =
                List.of(
                        values("app", MINUTE, HOUR),
                        metric("count", "level, detected_level", 0, HOUR, MINUTE, MINUTE));
        List<Request> whole =
                List.of(
                        names(0, 30 * DAY),
                        values(LogQl.STREAM, 0, 30 * DAY),
                        stats(MINUTE, 30 * DAY),
                        metric("bytes", "pod, level", 0, 30 * DAY, 61 * MINUTE, 61 * MINUTE));
        List<Object> expectedEarly = answers(early, SCAN);
        List<Object> expectedWhole = answers(whole, SCAN);
        node.upload(store).forEach(node::submit);

        store.gets.clear();
        assertThat(answers(early, "")).isEqualTo(expectedEarly);
        assertThat(store.gets).isNotEmpty().allMatch(get -> get.key().endsWith(".sum"));
        assertThat(answers(whole, "")).isEqualTo(expectedWhole);
        assertThat(answers(whole, SCAN)).isEqualTo(expectedWhole);
    }

    /** The summary answers only the ranges that end at a full minute. */
    @ParameterizedTest
    @ValueSource(longs = {0, MINUTE})
    void cachedResultsAndAPartlyCountedBlockIncludeEachEventOnce(long from) {
        appendBlockWith(Obstacle.NO_LABELS);
        List<Request> requests =
                Stream.of(4 * DAY, 5 * DAY + SECOND, 6 * DAY, 30 * DAY, 30 * DAY)
                        .map(to -> stats(from, to))
                        .toList();
        List<Object> expected = answers(requests, SCAN);
        node.upload(store).forEach(node::submit);

        logQl = LabelQueriesIT.logQl(node, cachingExecutor);
        assertThat(answers(requests, "")).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_LABELS", "LONG_LEVEL"})
    void aDeletionAndAnExpiryChangeCachedCountsAtOnce(Obstacle obstacle) {
        appendBlockWith(obstacle);
        node.upload(store).forEach(node::submit);
        logQl = LabelQueriesIT.logQl(node, cachingExecutor);
        assertThat(countEntries()).isEqualTo(10_000);

        node.submit(EventDeletionIT.find(node, " event 7."));
        assertThat(countEntries()).isEqualTo(9_999);

        node.expire(2);
        assertThat(countEntries()).isZero();
    }

    private long countEntries() {
        return logQl.labelStats("{app=~`a|b`}", true, 0, 30 * DAY, _ -> {}, minutes()).entries();
    }

    @Test
    void eachSectionOfASummaryKeepsItsOwnCacheKey() {
        node.dataset().enableBlockSummaries();
        appendBlock("main", 100, new Random(1), pods());
        node.upload(store).forEach(node::submit);

        assertThat(cacheKeysOfSections()).doesNotHaveDuplicates().isEqualTo(cacheKeysOfSections());
    }

    private List<ChunkKey> cacheKeysOfSections() {
        var keys = new ArrayList<ChunkKey>();
        try (EventView view = node.dataset().view()) {
            ChunkTree tree = view.chunkTrees("main", -DAY, DAY, 0).getFirst();
            while (tree instanceof ChunkTree.Branch branch)
                tree = branch.children().get().getFirst();
            BlockIndex index = Objects.requireNonNull(((ChunkTree.Block) tree).index());
            for (Resolution each : Resolution.values()) {
                try (var section = index.labelRows(each);
                        ChunkReader reader = section.await().orElseThrow().rows().sets().open()) {
                    keys.add(reader.key());
                }
            }
        }
        return keys;
    }

    /** Appends one event per minute. The obstacle is in the second chunk, on the fourth day. */
    private void appendBlockWith(Obstacle obstacle) {
        node.dataset().enableBlockSummaries();
        var writer = new EventBatchWriter();
        LogEvent usual = labeled(Map.of("app", "a"), Map.of());
        int events = obstacle == Obstacle.TOO_MANY_CELLS ? 22_000 : 10_000;
        for (int i = 0; i < events; i++) {
            LogEvent event = i == 5_000 ? obstacle.event() : usual;
            byte[] line = ("debug event " + i + ".").getBytes(UTF_8);
            writer.add(event.setRaw(line, 0, line.length).setTime(i * MINUTE + SECOND));
        }
        append("main", writer, 1);
        TestStreams.waitUntil(() -> node.dataset().readyUploads().size() == 1);
    }

    private static LogEvent labeled(Map<String, String> labels, Map<String, String> metadata) {
        return new LabeledEvent("", 0, false, labels, metadata, Map.of("app", "b"), "debug")
                .toStored();
    }

    private List<Request> alignedRequests() {
        return List.of(
                names(-DAY, DAY),
                values("pod", MINUTE, HOUR),
                values(LogQl.STREAM, -DAY, DAY),
                stats(-HOUR, 7 * MINUTE),
                volume("app", -HOUR, HOUR, 300),
                metric("count", "app", -HOUR, HOUR, 10 * MINUTE, 10 * MINUTE),
                metric("count", "app, absent", -HOUR, HOUR, 2 * MINUTE, 5 * MINUTE),
                metric("bytes", "pod", -DAY, DAY, HOUR, HOUR));
    }

    private static List<Object> answers(List<Request> requests, String pipeline) {
        return requests.stream().map(each -> each.answer.apply("{app=~`a|b`}" + pipeline)).toList();
    }

    private static List<LabeledEvent> senders(int kinds, Random random) {
        return Stream.generate(() -> LabeledEvent.random("", 0, kinds, random)).limit(40).toList();
    }

    /** The lines have fields with the names of labels that were not sent. */
    private static List<LabeledEvent> pods() {
        return IntStream.range(0, 30)
                .mapToObj(pod ->
                        new LabeledEvent(
                                "",
                                0,
                                false,
                                new TreeMap<>(Map.of("app", VALUES.get(pod % 5), "pod", "p" + pod)),
                                Map.of(),
                                Map.of("job", "a", "level", VALUES.get(pod % VALUES.size())),
                                ""))
                .toList();
    }

    private void appendBlock(String stream, Random random, List<LabeledEvent> senders) {
        appendBlock(stream, BLOCK_EVENTS, random, senders);
    }

    private void appendBlock(String stream, int events, Random random, List<LabeledEvent> senders) {
        int ready = node.dataset().readyUploads().size();
        for (long blockBytesMax : List.of(Long.MAX_VALUE, 1L)) {
            var writer = new EventBatchWriter();
            for (int i = 0; i < events / 2; i++) {
                // The last senders are rare, so a time range or a deletion can remove their labels.
                LogEvent event =
                        senders.get(
                                        random.nextInt(
                                                1
                                                        + random.nextInt(
                                                                1
                                                                        + random.nextInt(
                                                                                senders.size()))))
                                .toStored();
                // In ISO 8859-1, the letter with the accent is invalid UTF-8.
                String start = pick(random, List.of("", "WARN", "é", "\033[31mlevel\033[0m=error"));
                byte[] line =
                        (start + " event " + ++lines + ".")
                                .getBytes(random.nextBoolean() ? UTF_8 : ISO_8859_1);
                writer.add(event.setRaw(line, 0, line.length).setTime(time(random)));
            }
            append(stream, writer, blockBytesMax);
        }
        TestStreams.waitUntil(() -> node.dataset().readyUploads().size() > ready);
    }

    private void append(String stream, EventBatchWriter writer, long blockBytesMax) {
        node.submit(
                TestStreams.entry(1, blockBytesMax)
                        .addStreams(
                                StreamBatch.newBuilder()
                                        .setStream(stream)
                                        .setEvents(ByteString.copyFrom(writer.toBytes())))
                        .build());
    }

    private void delete(Random random) {
        for (int block = 0; block < 4; block++)
            node.submit(
                    EventDeletionIT.find(
                            node,
                            " event "
                                    + (block * BLOCK_EVENTS
                                            + 1
                                            + 2 * random.nextInt(BLOCK_EVENTS / 2)
                                            + deletions)
                                    + "."));
        deletions++;
    }

    private static long time(Random random) {
        long aligned =
                random.nextInt(4) == 0
                        ? random.nextInt(-1, 2) * HOUR
                        : random.nextInt(-70, 70) * MINUTE;
        return aligned + pick(random, List.of(0L, 0L, 0L, 1L, -1L, 30 * SECOND));
    }

    private List<Object> compare(Random random) {
        var answers = new ArrayList<Object>();
        for (int i = 0; i < 40; i++) {
            String selection =
                    random.nextInt(3) == 0
                            ? "{service_name=~`.+`}"
                            : LabelQueriesIT.selection(random).text();
            Request request = request(random);
            answers.add(request.answer.apply(selection));
            assertThat(answers.getLast())
                    .as("%s of %s", request.name, selection)
                    .isEqualTo(request.answer.apply(selection + SCAN));
        }
        return answers;
    }

    private Request request(Random random) {
        long from = random.nextInt(3) == 0 ? -2 * HOUR : time(random);
        long to = random.nextInt(3) == 0 ? 2 * HOUR : from + 1 + Math.abs(time(random));
        String label = random.nextInt(4) == 0 ? LogQl.STREAM : pick(random, NAMES);
        List<Long> lengths = List.of(90 * SECOND, 2 * MINUTE, 5 * MINUTE, HOUR);
        long step = pick(random, lengths);
        return switch (random.nextInt(8)) {
            case 0 -> names(from, to);
            case 1 -> values(label, from, to);
            case 2 -> stats(from, to);
            case 3 -> volume(label, from, to, step / SECOND);
            default ->
                    metric(
                            pick(random, List.of("count", "bytes")),
                            label + "," + pick(random, NAMES),
                            from,
                            random.nextInt(6) == 0 ? from : to,
                            step,
                            random.nextBoolean() ? step : pick(random, lengths));
        };
    }

    private Request names(long from, long to) {
        return rows(
                List.of(LogQl.KEYS_ONLY),
                QueryBuilder.command(
                        "stats count(host) as hosts by _labels | eval hosts=if(isnull(_labels),"
                                + " hosts, 0)"),
                from,
                to);
    }

    private Request values(String label, long from, long to) {
        return rows(
                List.of(label, LogQl.KEYS_ONLY),
                QueryBuilder.command("stats count by ? | table ?", field(label), field(label)),
                from,
                to);
    }

    private Request volume(String label, long from, long to, long stepSeconds) {
        return rows(
                List.of(label, LogQl.BYTES),
                QueryBuilder.command(
                        "bin _time span=? as step | stats count, sum(__bytes__) as bytes by ?,"
                                + " step",
                        seconds(stepSeconds),
                        field(label)),
                from,
                to);
    }

    private Request rows(List<String> labels, QueryBuilder commands, long from, long to) {
        return new Request(
                commands.text() + List.of(from, to),
                selection -> {
                    var rows = new ArrayList<Object>();
                    logQl.aggregate(selection, labels, commands, from, to, rows::add, minutes());
                    return rows;
                });
    }

    private Request stats(long from, long to) {
        return new Request(
                "stats" + List.of(from, to),
                selection -> {
                    LabelStats stats =
                            logQl.labelStats(selection, true, from, to, _ -> {}, minutes());
                    return List.of(
                            stats.labelSets(),
                            stats.valuesByLabel(),
                            stats.entries(),
                            stats.bytes());
                });
    }

    private Request metric(
            String function, String by, long start, long end, long step, long range) {
        return new Request(
                function + List.of(by, start, end, step, range),
                selection -> {
                    String query =
                            "sum by (%s) (%s_over_time(%s [%ss]))"
                                    .formatted(by, function, selection, range / SECOND);
                    var points = new ArrayList<Object>();
                    for (Series series : logQl.range(query, start, end, step, minutes()).series()) {
                        for (int i = 0; i < series.size(); i++)
                            points.add(
                                    List.of(series.labels(), series.timeNanos(i), series.value(i)));
                    }
                    return points;
                });
    }
}
