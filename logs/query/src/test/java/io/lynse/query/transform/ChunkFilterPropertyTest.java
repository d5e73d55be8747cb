package io.lynse.query.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.command.Filter;
import io.lynse.query.command.QueryParser;
import io.lynse.query.expression.Row;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkReader;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Compares the filter with row-by-row evaluation. Repeat a run with {@code -Dlynse.seed=N}. */
class ChunkFilterPropertyTest {
    private static final int ROWS = 70;

    private final long seed = Long.getLong("lynse.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void keepsTheSameRowsAsRowByRowEvaluation() {
        for (int chunk = 0; chunk < 20; chunk++) {
            ChunkReader reader = randomChunk();
            for (int i = 0; i < 40; i++)
                check(
                        random.nextBoolean() ? "| search " + search(2) : "| where " + where(2),
                        reader);
        }
    }

    private void check(String query, ChunkReader reader) {
        var stage = (Filter) QueryParser.parse(query).stages().getFirst();
        Predicate<Row> model = stage.compile();
        var rows = new BitSet();
        var expected = new BitSet();
        for (int row = 0; row < ROWS; row++) {
            rows.set(row, random.nextInt(5) > 0);
            expected.set(row, rows.get(row) && model.test(new Row().reset("ab", reader, row)));
        }
        stage.chunkFilter().retain("ab", reader, rows);
        assertThat(rows).as("seed %d: %s", seed, query).isEqualTo(expected);
    }

    private String pick(String... options) {
        return options[random.nextInt(options.length)];
    }

    private String text(int partsMax, String extra) {
        var text = new StringBuilder();
        for (int i = random.nextInt(partsMax + 1); i > 0; i--)
            text.append(
                    pick("a", "B", "k", "\u212A", "é", "É", "İ", "i", "1", " ", "-", extra, extra));
        return text.toString();
    }

    private String field() {
        return pick("a", "a", "b", "source", "missing", "index", "_raw", "_time");
    }

    private String value() {
        return '"'
                + pick(text(2, "*"), text(2, "*"), "1", "1.5", "15e-1", "100", "TRUE", "true", "ab")
                + '"';
    }

    private String search(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 7)) {
            case 0 -> '"' + text(4, "*") + '"';
            case 1 -> "TERM(" + pick("a", "ab", "k*", "é", "a-b", "*1") + ")";
            case 2 -> field() + pick("=", "=", "!=", "<", ">=") + value();
            case 3 -> field() + " IN (" + value() + ", " + value() + ")";
            case 4 -> "NOT " + search(depth - 1);
            default -> "(" + search(depth - 1) + pick(" ", " OR ") + search(depth - 1) + ")";
        };
    }

    private String where(int depth) {
        return switch (random.nextInt(depth == 0 ? 3 : 6)) {
            case 0, 1 -> field() + pick("=", "=", "!=", "<") + pick(value(), value(), field(), "1");
            case 2 -> pick(field() + " is null", field(), "true", "null");
            case 3 -> "not " + where(depth - 1);
            default -> "(" + where(depth - 1) + pick(" and ", " or ") + where(depth - 1) + ")";
        };
    }

    private ChunkReader randomChunk() {
        var writer = new EventBatchWriter();
        var stored = new HashSet<List<String>>();
        for (int row = 0; row < ROWS; row++) {
            LogEvent event = new LogEvent().reset(text(8, "b")).setTime(row * 500_000_000L);
            for (String field : List.of("a", "b", "_source")) {
                if (random.nextInt(4) == 0) continue;
                FieldType type = FieldType.of(random.nextInt(4));
                String text =
                        switch (type) {
                            case STRING -> text(2, "b");
                            case LONG -> pick("1", "15");
                            case DOUBLE -> pick("1.50", "1e2");
                            case BOOLEAN -> pick("true", "false");
                        };
                event.set(field, type, text);
                stored.add(List.of(field, text.toLowerCase(Locale.ROOT)));
            }
            writer.add(event);
        }
        var batch = new BatchChunk.Numbered(1, EventBatch.parse(writer.toBytes()));
        return withValueIndex(new BatchChunk(List.of(batch)).open(), stored);
    }

    /** A batch never rules out a value, but a segment does. */
    private static ChunkReader withValueIndex(ChunkReader reader, Set<List<String>> stored) {
        return (ChunkReader)
                Proxy.newProxyInstance(
                        ChunkReader.class.getClassLoader(),
                        new Class<?>[] {ChunkReader.class},
                        (_, method, arguments) ->
                                method.getName().equals("mayHaveValue")
                                        ? stored.contains(List.of(arguments))
                                        : method.invoke(reader, arguments));
    }
}
