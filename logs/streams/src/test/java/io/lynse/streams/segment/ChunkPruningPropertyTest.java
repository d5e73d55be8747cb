package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.transform.EventSelection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A memtable or a segment may rule out a lookup only if none of its events matches. */
class ChunkPruningPropertyTest {
    private static final int ROWS = 40;

    /** In each of these events, a search for the id finds it. */
    private static final List<Function<String, LogEvent>> PLACES =
            List.of(
                    id -> parsed("{\"id\":\"" + id + "\"}"),
                    id -> parsed("id=" + id.toUpperCase(Locale.ROOT)),
                    id -> parsed("plain " + id + " text"),
                    id -> parsed("{\"message\":\"" + "long text ".repeat(50) + "x" + id + "y\"}"),
                    id -> parsed("attribute").set("id", FieldType.STRING, id),
                    id -> parsed("{\"id\":\"" + hide(id, "\\u00%02x") + "\"}"),
                    id -> parsed("plain " + hide(id, "\\x%02x")),
                    id -> parsed("plain " + hide(id, "\033[1m%c")),
                    id -> parsed("plain " + hide(id, "#033[1m%c")),
                    id -> new LogEvent().reset("\033[1mid\033[0m=" + hide(id, "\033[1m%c")),
                    ChunkPruningPropertyTest::splitByAField);

    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", PLACES.size()));
    }

    private static LogEvent parsed(String line) {
        var event = new LogEvent().reset(line);
        return event.setTime(new LineParser(0).parse(event));
    }

    private static String hide(String id, String escape) {
        return id.substring(0, 16) + escape.formatted((int) id.charAt(16)) + id.substring(17);
    }

    private static LogEvent splitByAField(String id) {
        var event = new LogEvent().reset(id);
        return event.set("half", FieldType.STRING, event.rawBytes(), 0, 16);
    }

    private static String id(Random random) {
        return "f"
                + HexFormat.of().toHexDigits(random.nextLong()).substring(1)
                + HexFormat.of().toHexDigits(random.nextLong());
    }

    private static List<Numbered> batch(Stream<LogEvent> events) {
        var batch = new EventBatchWriter();
        events.forEach(event -> batch.add(event.setTime(0)));
        return List.of(new Numbered(1, EventBatch.parse(batch.toBytes())));
    }

    private SegmentFile write(List<Numbered> batches) throws IOException {
        Path path = directory.resolve("segment");
        SegmentTestEvents.write(path, Compression.LZ4, batches);
        return SegmentFile.open(path);
    }

    private static List<String> lookups(String id) {
        return List.of(
                id,
                "id=" + id,
                logQl("|= `" + id + "`"),
                '"' + id.substring(0, 3) + '*' + id.substring(5) + '"');
    }

    private static String logQl(String filter) {
        return "| logql entries \"{index=`main`} " + filter + '"';
    }

    private static boolean hasMatch(EventSelection selection, EventChunk chunk) {
        var rows = new BitSet();
        rows.set(0, chunk.size());
        try (ChunkReader reader = chunk.open()) {
            selection.filter("main", reader, rows);
        }
        return !rows.isEmpty();
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void aChunkWithAMatchIsNeverRuledOut(long seed) throws IOException {
        var random = new Random(seed);
        String id = id(random);
        Function<String, LogEvent> place = PLACES.get(Math.floorMod(seed, PLACES.size()));
        assertNeverRuledOut(id, place, place, random);
        assertNeverRuledOut(id, place, PLACES.getFirst(), random);
    }

    private void assertNeverRuledOut(
            String id,
            Function<String, LogEvent> place,
            Function<String, LogEvent> others,
            Random random)
            throws IOException {
        List<Numbered> batches =
                batch(
                        Stream.concat(
                                Stream.generate(() -> others.apply(id(random))).limit(ROWS),
                                Stream.of(place.apply(id))));
        try (var segment = write(batches)) {

            List<EventChunk> chunks = List.of(new BatchChunk(batches), segment.chunks().getFirst());
            assertThat(chunks)
                    .allMatch(chunk -> hasMatch(QueryPlanner.plan(id).selection(), chunk));
            String part = id.substring(random.nextInt(8), 24 + random.nextInt(8));
            for (String query :
                    Stream.concat(lookups(id).stream(), lookups(part).stream()).toList()) {
                EventSelection selection = QueryPlanner.plan(query).selection();
                if (chunks.stream().anyMatch(chunk -> hasMatch(selection, chunk)))
                    assertThat(chunks).as(query).noneMatch(selection::rulesOut);
            }
        }
    }

    @Test
    void onlyARequiredIdRulesOutAChunk() throws IOException {
        var random = new Random(1);
        List<Numbered> batches =
                batch(
                        Stream.generate(() ->
                                        parsed(
                                                "{\"level\":\"info\",\"text\":\""
                                                        + "word ".repeat(60)
                                                        + "\",\"id\":\""
                                                        + id(random)
                                                        + "\"}"))
                                .limit(ROWS));
        String absent = id(random);
        try (var segment = write(batches)) {
            for (EventChunk chunk : List.of(new BatchChunk(batches), segment.chunks().getFirst())) {
                for (String query : List.of("%s", "id=%s", "level=info %s", logQl("|= `%s`")))
                    assertThat(rulesOut(query.formatted(absent), chunk)).as(query).isTrue();
                for (String query :
                        List.of(
                                "NOT %s",
                                "%s OR word",
                                logQl("!= `%s`"),
                                logQl("|= `%s` or `word`"),
                                "* | eval _raw=\"%s\" | search %1$s"))
                    assertThat(rulesOut(query.formatted(absent), chunk)).as(query).isFalse();
            }
        }
    }

    private static boolean rulesOut(String query, EventChunk chunk) {
        return QueryPlanner.plan(query).selection().rulesOut(chunk);
    }
}
