package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.events.query.QueryArgument;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Verifies the results of LogQL's selectors and template plans, and the reads that they save. */
class SegmentLogQlIT {
    /** Each % is a hole. */
    private static final List<String> TEMPLATES =
            """
            {"a":"%","b":%,"c":"%"}
            { "c" : "é\\n" , "n":{"a":"%","x":{"y":%}},"a":null,"b":"%"} error
            {"a":"%","a":"%","job":"%","":{" b ":%},"l":[1,"]"]}
            {"n.a":"%","n":{"a":"%"},"b":-1.5e3,"c":"\\q",}
            {"%":"%","b":1%,"c":"err%"}
            {"l":["%"],"a":"%"}
            {"n":{"x":1"2,"a":"%","y":3"},"a":"%"}
            {"a":"%","b":nope,"c":"%"}
            {"a":"%","b":%
            {"a":"%"} %
            a=% error b=%
            """
                    .lines()
                    .toList();

    private static final List<String> REGULAR = List.of("1", "2", "-0.5", "true");
    private static final List<String> IRREGULAR =
            List.of("or", "é\uFFFD", "}", "\"", "\\", "\\t", "null", ".5", "[1]", "1,\"a\":2");

    private final Random random = new Random(Long.getLong("lynse.seed", 1));
    private final List<String> reads = new ArrayList<>();

    @TempDir Path directory;

    @Test
    void templatesGiveTheSameResultsAsWholeLines() throws IOException {
        Numbered batch =
                batch(
                        1,
                        700,
                        _ ->
                                event(
                                        pick(TEMPLATES),
                                        () -> pick(random.nextInt(4) == 0 ? IRREGULAR : REGULAR)));
        List<EventChunk> wholeLines = List.of(new BatchChunk(List.of(batch)));
        try (SegmentFile segment = store(batch)) {
            for (String query :
                    List.of(
                            entries("{} | json"),
                            entries("{} | json | b=`1`"),
                            entries("{} |= `error` != `true` |~ `(?i)B`"),
                            entries("{} != `error` |~ `^.\"a`"),
                            entries("{} | line_format `{\"a\":7}` | json != `error`"),
                            count("a, n_a", "| json | drop __error__"),
                            count("n_x_y, job_extracted, b, __error__", "| json")))
                assertThat(run(query, segment.chunks()))
                        .as(query)
                        .isNotEmpty()
                        .containsExactlyInAnyOrderElementsOf(run(query, wholeLines));
        }
    }

    @ParameterizedTest(name = "runs of {0} rows")
    @ValueSource(ints = {1, 70})
    void aSelectorFindsOnlyTheFieldsThatAreLabels(int runRows) throws IOException {
        var labels = new ArrayList<String>();
        Numbered batch =
                batch(
                        1,
                        3_000,
                        row -> {
                            int run = row / runRows;
                            boolean isLabel = run % 2 == 0;
                            labels.add(isLabel ? "a" + run % 3 : "");
                            return event("x", () -> "")
                                    .set("app", FieldType.STRING, "a" + run % 3)
                                    .set(
                                            PushedLabels.LABELS,
                                            FieldType.STRING,
                                            isLabel ? "app,job" : "job");
                        });
        Map<String, Predicate<String>> models =
                Map.of(
                        "{app=`a1`}",
                        "a1"::equals,
                        "{app!=`a1`, app=~`.*`}",
                        label -> !label.equals("a1"),
                        "{app=``}",
                        String::isEmpty,
                        "{service_name=~`web|a2`}",
                        label -> label.matches("|a2"));
        try (SegmentFile segment = store(batch)) {
            List<EventChunk> chunks = segment.chunks();
            models.forEach((selector, model) ->
                    assertThat(run(entries(selector) + " | stats count", chunks))
                            .as(selector)
                            .containsExactly(
                                    Map.of("count", labels.stream().filter(model).count())));
        }
    }

    @Test
    void theIndexOfAMemtableChunkIncludesLaterBatches() {
        Numbered first = batch(1, 3, _ -> event("x", () -> ""));
        Numbered second = batch(4, 2, _ -> event("x", () -> "").set("job", FieldType.STRING, "db"));
        assertThat(run(entries("{job=`db`}"), List.of(new BatchChunk(List.of(first))))).isEmpty();
        assertThat(run(entries("{job=`db`}"), List.of(new BatchChunk(List.of(first, second)))))
                .hasSize(2);
    }

    @Test
    void withoutALabelTableASelectorReadsOneColumn() throws IOException {
        assertThat(readsOfLast("column", entries("{job=~`b.+`}"))).isOne();
    }

    @Test
    void aParserRestoresOnlyTheFirstLinesOfATemplate() throws IOException {
        assertThat(readsOfLast("raw", count("a", "|= `b` | json"))).isLessThan(10);
    }

    @Test
    void linesBeyondTheLimitAreNotRead() throws IOException {
        assertThat(readsOfLast("raw", entries("{} |~ `[0-9]`") + " | reverse | head 5"))
                .isBetween(5, 20);
    }

    @Test
    void theLevelOfALineIsDetectedOnce() throws IOException {
        assertThat(
                        readsOfLast(
                                "raw",
                                count("detected_level", ""),
                                count("detected_level, job", "")))
                .isZero();
    }

    /**
     * Runs queries on 200 similar lines, and counts the last query's calls of a reader's method.
     */
    private int readsOfLast(String method, String... queries) throws IOException {
        try (SegmentFile segment =
                store(batch(1, 200, _ -> event(TEMPLATES.getFirst(), () -> "1")))) {
            for (String query : queries) {
                reads.clear();
                run(query, List.of(observed(EventChunk.class, segment.chunks().getFirst())));
            }
        }
        assertThat(reads).contains("open");
        return Collections.frequency(reads, method);
    }

    private <T> T observed(Class<T> type, T target) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) return proxy == arguments[0];
                    reads.add(method.getName());
                    Object result = method.invoke(target, arguments);
                    return result instanceof ChunkReader reader
                            ? observed(ChunkReader.class, reader)
                            : result;
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private String pick(List<String> texts) {
        return texts.get(random.nextInt(texts.size()));
    }

    /** Returns a pushed event that has a field for each hole. */
    private static LogEvent event(String template, Supplier<String> holes) {
        String[] literals = template.split("%", -1);
        var edges = new ArrayList<Integer>();
        var line = new StringBuilder(literals[0]);
        for (int hole = 1; hole < literals.length; hole++) {
            edges.add(line.toString().getBytes(UTF_8).length);
            edges.add(line.append(holes.get()).toString().getBytes(UTF_8).length);
            line.append(literals[hole]);
        }
        byte[] bytes = line.toString().getBytes(UTF_8);
        LogEvent event = new LogEvent().reset(bytes, 0, bytes.length);
        for (int i = 0; i < edges.size(); i += 2)
            event.set(
                    "f" + i,
                    FieldType.STRING,
                    bytes,
                    edges.get(i),
                    edges.get(i + 1) - edges.get(i));
        return event.set("job", FieldType.STRING, "web")
                .set(PushedLabels.LABELS, FieldType.STRING, "job");
    }

    private static Numbered batch(long firstSequence, int size, IntFunction<LogEvent> eventOfRow) {
        var writer = new EventBatchWriter();
        for (int row = 0; row < size; row++)
            writer.add(eventOfRow.apply(row).setTime(firstSequence + row));
        return new Numbered(firstSequence, EventBatch.parse(writer.toBytes()));
    }

    private SegmentFile store(Numbered batch) throws IOException {
        Path path = directory.resolve("segment");
        SegmentTestEvents.write(path, Compression.LZ4, List.of(batch));
        return SegmentFile.open(path);
    }

    private static String entries(String query) {
        return "| logql entries " + QueryArgument.string(query).text();
    }

    private static String count(String labels, String pipeline) {
        String query = "sum by (" + labels + ") (count_over_time({} " + pipeline + " [1s]))";
        return "| logql metric " + QueryArgument.string(query).text() + " 1000000000 1000000000 1";
    }

    private static List<Map<String, Object>> run(String query, List<EventChunk> chunks) {
        return SegmentAggregationIT.run(query, chunks, 1);
    }
}
