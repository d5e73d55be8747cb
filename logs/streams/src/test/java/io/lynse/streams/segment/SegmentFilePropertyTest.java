package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.FieldSummary;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Compares stored chunks with {@link BatchChunk}, which reads the same events without encoding. */
class SegmentFilePropertyTest {
    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 16));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void writtenAndMergedSegmentsReadLikeTheirBatches(long seed) throws IOException {
        var random = new Random(new Random(seed).nextLong());
        var events = new SegmentTestEvents(random);
        var all = new ArrayList<Numbered>();
        Path merged = directory.resolve("merged");
        try (var merge = SegmentFileWriter.create(merged, Compression.LZ4)) {
            for (Compression compression : Compression.values()) {
                var batches =
                        List.of(
                                events.nextBatch(1),
                                events.nextBatch(1 + random.nextInt(1 << random.nextInt(10))));
                Path path = directory.resolve(compression.name());
                SegmentDescription written = SegmentTestEvents.write(path, compression, batches);
                try (var segment = SegmentFile.open(path)) {
                    assertThat(segment.description()).isEqualTo(written);
                    assertSameEvents(segment, batches, random);
                    merge.addAll(segment);
                }
                all.addAll(batches);
            }
            merge.finish();
        }
        try (var segment = SegmentFile.open(merged)) {
            assertSameEvents(segment, all, random);
        }
    }

    @Test
    void sparseColumnsCostInProportionToTheirValues() throws IOException {
        var batch = new EventBatchWriter();
        for (int row = 0; row < 5000; row++)
            batch.add(
                    new LogEvent()
                            .reset("x")
                            .set("a" + row, FieldType.LONG, "1")
                            .set("b" + row, FieldType.STRING, "v"));
        Path path = directory.resolve("sparse");
        var batches = List.of(new Numbered(1, EventBatch.parse(batch.toBytes())));
        assertThat(SegmentTestEvents.write(path, Compression.LZ4, batches).bytes())
                .isLessThan(10_000 * 50);
        try (var segment = SegmentFile.open(path)) {
            ChunkReader reader = segment.chunks().getFirst().open();
            ChunkReader expected = new BatchChunk(batches).open();
            assertSameRows(5000, reader::fields, expected::fields);
            assertSameColumn(5000, reader, expected, "b4321");
        }
    }

    @Test
    void theNumberOfColumnsInAChunkIsBounded() throws IOException {
        var batch = new EventBatchWriter();
        for (int row = 0; row < 2000; row++) {
            var event = new LogEvent().reset("x");
            for (int i = 0; i < 10; i++) event.set(row + "." + i, FieldType.LONG, "1");
            batch.add(event);
        }
        Path path = directory.resolve("wide");
        var batches = List.of(new Numbered(1, EventBatch.parse(batch.toBytes())));
        SegmentTestEvents.write(path, Compression.LZ4, batches);
        try (var segment = SegmentFile.open(path)) {
            assertThat(segment.chunks())
                    .hasSize(2)
                    .allMatch(chunk -> chunk.open().fieldSummaries().size() <= 16_384);
        }
    }

    @Test
    void anEventOfOneMebibyteIsRestored() throws IOException {
        byte[] raw = "12345 aB".repeat(1 << 17).getBytes(StandardCharsets.UTF_8);
        var event =
                new LogEvent()
                        .reset(raw, 0, raw.length)
                        .set("body", FieldType.STRING, raw, 3, raw.length - 5);
        Path path = directory.resolve("large");
        SegmentTestEvents.write(
                path,
                Compression.LZ4,
                List.of(
                        new Numbered(
                                1,
                                EventBatch.parse(
                                        new EventBatchWriter()
                                                .add(event)
                                                .add(event)
                                                .add(event)
                                                .toBytes()))));
        try (var segment = SegmentFile.open(path)) {
            assertThat(segment.chunks()).extracting(EventChunk::size).containsExactly(2, 1);
            assertThat(segment.chunks().getFirst().open().raw(1)).isEqualTo(event.raw());
        }
    }

    private static void assertSameEvents(SegmentFile segment, List<Numbered> batches, Random random)
            throws IOException {
        segment.verify(_ -> {});
        assertThat(segment.description().eventHash())
                .isEqualTo(
                        batches.stream()
                                .mapToLong(
                                        each -> EventHash.sum(each.firstSequence(), each.batch()))
                                .sum());
        assertThat(segment.description().rawBytes())
                .isEqualTo(batches.stream().mapToLong(each -> each.batch().rawBytes()).sum());
        assertThat(segment.chunks()).hasSize(1);
        EventChunk chunk = segment.chunks().getFirst();
        var oracle = new BatchChunk(batches);
        assertThat(ranges(chunk)).isEqualTo(ranges(oracle));

        int size = chunk.size();
        ChunkReader actual = chunk.open();
        ChunkReader expected = oracle.open();
        assertThat(actual.timesNanos()).isEqualTo(expected.timesNanos());
        assertSameRows(size, actual::sequence, expected::sequence);
        assertSameRows(size, actual::raw, expected::raw);
        assertSameRows(
                size,
                row -> List.copyOf(actual.fields(row).entrySet()),
                row -> List.copyOf(expected.fields(row).entrySet()));
        assertThat(actual.fieldSummaries())
                .containsExactlyInAnyOrderElementsOf(expected.fieldSummaries());
        for (FieldSummary field : expected.fieldSummaries())
            assertSameColumn(size, chunk.open(), expected, field.name());
        for (int i = 0; i < 5; i++)
            assertRetainsEqualRows(size, chunk.open(), expected, random.nextInt(size));
        assertThat(actual.column("unknown")).isNull();
        assertThat(actual.mayHaveValue("unknown", "a")).isFalse();
        assertMayHaveEveryValue(chunk.open(), batches);
        for (int i = 0; i < 40; i++) assertSameSearch(size, actual, expected, random);
    }

    private static List<Number> ranges(EventChunk chunk) {
        return List.of(
                chunk.size(),
                chunk.minTimeNanos(),
                chunk.maxTimeNanos(),
                chunk.firstSequence(),
                chunk.lastSequence());
    }

    private static void assertSameRows(int size, IntFunction<?> actual, IntFunction<?> expected) {
        assertThat(IntStream.range(0, size).mapToObj(actual).toArray())
                .isEqualTo(IntStream.range(0, size).mapToObj(expected).toArray());
    }

    private static void assertSameColumn(
            int size, ChunkReader actual, ChunkReader expected, String field) {
        FieldColumn stored = Objects.requireNonNull(actual.column(field));
        FieldColumn oracle = Objects.requireNonNull(expected.column(field));
        assertSameRows(
                size, row -> stored.value(stored.code(row)), row -> oracle.value(oracle.code(row)));
        for (int wanted : new int[] {0, size / 2}) {
            Object value = oracle.value(oracle.code(wanted));
            var rows = new BitSet();
            rows.set(0, size);
            stored.retain(rows, code -> Objects.equals(stored.value(code), value));
            assertSameRows(
                    size, rows::get, row -> Objects.equals(oracle.value(oracle.code(row)), value));
        }
    }

    private static void assertMayHaveEveryValue(ChunkReader reader, List<Numbered> batches) {
        var event = new LogEvent();
        var missed = new ArrayList<String>();
        for (Numbered each : batches) {
            for (EventBatch.Reader in = each.batch().reader(); in.next(event); ) {
                for (int i = 0; i < event.fieldCount(); i++) {
                    LogEvent.Field field = event.field(i);
                    var text =
                            new String(
                                    field.bytes(),
                                    field.offset(),
                                    field.length(),
                                    StandardCharsets.UTF_8);
                    if (isAscii(text)
                            && !reader.mayHaveValue(field.name(), text.toUpperCase(Locale.ROOT)))
                        missed.add(text);
                }
            }
        }
        assertThat(missed).isEmpty();
    }

    /** Searches for a part of a line or a whole value, sometimes with one character changed. */
    private static void assertSameSearch(
            int size, ChunkReader actual, ChunkReader expected, Random random) {
        int row = random.nextInt(size);
        String line = expected.raw(row);
        int start = random.nextInt(line.length() + 1);
        String text =
                line.substring(
                        start,
                        Math.min(
                                line.length(), start + 1 + random.nextInt(1 << random.nextInt(8))));
        List<Object> values = List.copyOf(expected.fields(row).values());
        if (!values.isEmpty() && random.nextInt(4) == 0)
            text = values.get(random.nextInt(values.size())).toString();
        if (text.isEmpty() || !isAscii(text)) return;
        var changed = new StringBuilder(text.toLowerCase(Locale.ROOT));
        if (random.nextInt(4) == 0)
            changed.setCharAt(random.nextInt(text.length()), "a01 ".charAt(random.nextInt(4)));
        var actualRows = new BitSet();
        actualRows.set(random.nextBoolean() ? 0 : random.nextInt(size), size);
        var expectedRows = (BitSet) actualRows.clone();
        actual.retainContaining(changed.toString(), actualRows);
        expected.retainContaining(changed.toString(), expectedRows);
        assertThat(actualRows).as("rows that contain '%s'", changed).isEqualTo(expectedRows);
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(character -> character < 128);
    }

    private static void assertRetainsEqualRows(
            int size, ChunkReader actual, ChunkReader expected, int row) {
        expected.fields(row)
                .forEach((field, value) -> {
                    if (value instanceof Double || !isAscii(value.toString())) return;
                    var rows = new BitSet();
                    rows.set(0, size);
                    actual.retainPossiblyEqual(field, List.of("absent", value.toString()), rows);
                    FieldColumn column = Objects.requireNonNull(expected.column(field));
                    assertThat(
                                    IntStream.range(0, size)
                                            .filter(other ->
                                                    column.code(other) == column.code(row)
                                                            && !rows.get(other)))
                            .isEmpty();
                });
    }
}
