package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.command.Filter;
import io.lynse.query.command.QueryParser;
import io.lynse.query.expression.Row;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Searches events with escapes, colours and attributes. The chunk filter must keep the same rows as
 * row-by-row evaluation, in a memtable and in a segment.
 */
class EscapedSearchPropertyTest {
    private static final List<String> PLAIN =
            List.of("a", "B", "n", "t", "1", "31m", "u", " ", "/", "é", "#");
    private static final List<String> ESCAPES =
            List.of(
                    "\\n",
                    "\\t",
                    "\\/",
                    "\\\"",
                    "\\\\",
                    "\\",
                    "\"",
                    "\\u0061",
                    "\\u00e9",
                    "\\u2031",
                    "\\u005c",
                    "\\u001b[31m",
                    "\\x61",
                    "\033[31m",
                    "\033[1;31m",
                    "\033(B",
                    "#033[m",
                    "\033");
    private static final List<String> SEARCHED =
            List.of("\\", "\"", "\n", "*", "31", "00", "[", "\033", "a/", "aa");

    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 40));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void chunksAndRowsAgree(long seed) throws IOException {
        var random = new Random(new Random(seed).nextLong());
        // Most chunks lack most kinds of escape, so that each shortcut is taken.
        var escapes = new ArrayList<String>();
        for (int i = 1 + random.nextInt(4); i > 0; i--) escapes.add(pick(random, ESCAPES));
        var batches = List.of(batch(1, random, escapes), batch(1000, random, escapes));
        Path path = directory.resolve("segment");
        SegmentTestEvents.write(path, Compression.LZ4, batches);
        try (var segment = SegmentFile.open(path)) {
            List<EventChunk> chunks = List.of(new BatchChunk(batches), segment.chunks().getFirst());
            for (int i = 0; i < 60; i++) assertSameRows(search(random), chunks, random);
        }
    }

    private static void assertSameRows(String search, List<EventChunk> chunks, Random random) {
        var stage = (Filter) QueryParser.parse("| search " + search).stages().getFirst();
        var candidates = new BitSet();
        for (int row = 0; row < chunks.getFirst().size(); row++)
            candidates.set(row, random.nextInt(8) > 0);
        Predicate<Row> model = stage.compile();
        var results = new ArrayList<BitSet>();
        for (EventChunk chunk : chunks) {
            ChunkReader reader = chunk.open();
            var byRow = new BitSet();
            candidates.stream()
                    .filter(row -> model.test(new Row().reset("s", reader, row)))
                    .forEach(byRow::set);
            var byChunk = (BitSet) candidates.clone();
            stage.chunkFilter().retain("s", chunk.open(), byChunk);
            results.addAll(List.of(byRow, byChunk));
        }
        assertThat(results).as(search).containsOnly(results.getFirst());
    }

    private static String search(Random random) {
        String text = pick(random, PLAIN) + text(random, SEARCHED, 2);
        String quoted = '"' + escape(random.nextBoolean() ? text : text(random, SEARCHED, 3)) + '"';
        return switch (random.nextInt(6)) {
            case 0 ->
                    "TERM(" + pick(random, List.of("a", "n", "aa", "a*", "31m", "é", "a/a")) + ")";
            case 1 -> pick(random, List.of("m", "k", "attribute")) + "=" + quoted;
            case 2 -> "NOT " + quoted;
            default -> quoted;
        };
    }

    private static Numbered batch(long firstSequence, Random random, List<String> escapes) {
        var writer = new EventBatchWriter();
        for (int i = 1 + random.nextInt(1 << random.nextInt(7)); i > 0; i--) {
            String text = text(random, escapes, 6);
            String json = "{\"m\":\"" + text + "\"}";
            String docker = "{\"log\":\"" + escape(json) + "\\n\"}";
            String logfmt =
                    pick(random, escapes) + " k=" + text(random, escapes, 2) + " m=\"" + text + '"';
            var event =
                    new LogEvent()
                            .reset(pick(random, List.of(text, json, "F " + json, docker, logfmt)));
            if (!FieldExtractor.json(event.rawBytes(), 0, event.rawLength(), event))
                FieldExtractor.logfmt(event.rawBytes(), 0, event.rawLength(), event);
            if (random.nextInt(3) == 0)
                event.set("attribute", FieldType.STRING, text(random, escapes, 3));
            if (random.nextInt(3) == 0)
                event.set(
                        "n",
                        FieldType.DOUBLE,
                        pick(random, List.of("1.00", "1e2", "31" + "0".repeat(20))));
            writer.add(event.set("host", FieldType.STRING, "a"));
        }
        return new Numbered(firstSequence, EventBatch.parse(writer.toBytes()));
    }

    private static String text(Random random, List<String> special, int partsMax) {
        var text = new StringBuilder();
        for (int i = random.nextInt(partsMax + 1); i > 0; i--)
            text.append(pick(random, random.nextInt(3) == 0 ? special : PLAIN));
        return text.toString();
    }

    private static String escape(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }

    private static String pick(Random random, List<String> options) {
        return options.get(random.nextInt(options.size()));
    }
}
