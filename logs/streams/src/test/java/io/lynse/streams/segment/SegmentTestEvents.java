package io.lynse.streams.segment;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk.Numbered;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** Generates events that exercise every column encoding, with a random schema per instance. */
final class SegmentTestEvents {
    private static final int KINDS = 13;
    private static final List<String> SEPARATORS = List.of("", " ", "\",\"", "=", "a", "0", " É ");
    private static final List<String> WORDS =
            List.of("", "a", "A", "ab", "Error", "0", "-0", "007", "日本", "\0", "a b");

    private record Value(FieldType type, String text) {}

    private record Column(String name, int kind, double presence, String separator) {}

    private record Slice(String name, FieldType type, int offset, int length) {}

    private final Random random;
    private final List<Column> columns = new ArrayList<>();
    private final boolean irregular;
    private long sequence = 1;
    private long time = 1_700_000_000_000_000_000L;

    SegmentTestEvents(Random random) {
        this.random = random;
        irregular = random.nextBoolean();
        for (int i = random.nextInt(9); i >= 0; i--)
            columns.add(
                    new Column(
                            "fé" + i,
                            random.nextInt(KINDS),
                            pick(List.of(1.0, 1.0, 0.7, 0.03)),
                            pick(SEPARATORS)));
    }

    static SegmentDescription write(Path path, Compression compression, List<Numbered> batches)
            throws IOException {
        try (var writer = SegmentFileWriter.create(path, compression)) {
            for (Numbered each : batches) writer.add(each.firstSequence(), each.batch());
            return writer.finish();
        }
    }

    Numbered nextBatch(int events) {
        var batch = new EventBatchWriter();
        for (int i = 0; i < events; i++) batch.add(nextEvent());
        long first = sequence + (random.nextBoolean() ? 0 : random.nextInt(1000));
        sequence = first + events;
        return new Numbered(first, EventBatch.parse(batch.toBytes()));
    }

    private LogEvent nextEvent() {
        time += random.nextInt(50) * 1_000_000L;
        var line = new StringBuilder();
        var slices = new ArrayList<Slice>();
        for (Column column : columns) {
            if (random.nextDouble() >= column.presence) continue;
            Value value = value(column.kind);
            int offset = utf8(line.append(column.separator).toString()).length;
            slices.add(new Slice(column.name, value.type, offset, utf8(value.text).length));
            line.append(value.text);
        }
        if (irregular) line.append(value(random.nextInt(KINDS)).text);
        byte[] raw = utf8(line.toString());
        var event = new LogEvent().reset(raw, 0, raw.length).setTime(time);
        if (irregular) {
            if (random.nextInt(8) == 0)
                slices.add(new Slice("whole", FieldType.STRING, 0, raw.length));
            if (random.nextInt(8) == 0)
                event.setTime(
                        pick(List.of(Long.MIN_VALUE, Long.MAX_VALUE, -1L, random.nextLong())));
            Collections.shuffle(slices, random);
        }
        for (Slice slice : slices)
            event.set(slice.name, slice.type, raw, slice.offset, slice.length);
        if (columns.size() % 2 == 0) event.startLabelSet();
        if (random.nextBoolean()) event.set("host", FieldType.STRING, "Host-" + random.nextInt(3));
        if (irregular && random.nextInt(3) == 0) {
            Value attribute = value(random.nextInt(KINDS));
            event.set("attribute", attribute.type, attribute.text);
        }
        return event;
    }

    private Value value(int kind) {
        return switch (kind) {
            case 0 -> string("Constant");
            case 1 -> string(pick(WORDS));
            case 2 -> new Value(FieldType.LONG, Long.toString(random.nextInt(2000) - 1000));
            case 3 ->
                    new Value(
                            FieldType.LONG, Long.toString(random.nextLong() >> random.nextInt(64)));
            case 4 ->
                    new Value(
                            FieldType.LONG,
                            Long.toString(random.nextLong() % 1_000_000_000_000_000_000L));
            case 5 ->
                    new Value(
                            FieldType.DOUBLE,
                            pick(List.of("", "-"))
                                    + random.nextInt(300)
                                    + pick(
                                            List.of(
                                                    ".50",
                                                    ".0",
                                                    "E2",
                                                    "."
                                                            + (random.nextLong()
                                                                    >>> (1
                                                                            + random.nextInt(
                                                                                    63))))));
            case 6 -> new Value(FieldType.BOOLEAN, Boolean.toString(random.nextBoolean()));
            case 7 ->
                    string(
                            HexFormat.of()
                                    .toHexDigits(random.nextLong())
                                    .substring(random.nextInt(2)));
            case 8 ->
                    string(
                            (irregular ? "ID-" : "id-")
                                    + new UUID(random.nextLong(), random.nextLong()));
            case 9 -> string(Instant.ofEpochSecond(0, time + random.nextInt(1000)).toString());
            case 10 -> string(pick(WORDS) + pick(WORDS) + pick(WORDS) + pick(WORDS));
            case 11 ->
                    new Value(
                            pick(List.of(FieldType.STRING, FieldType.LONG, FieldType.DOUBLE)),
                            Integer.toString(random.nextInt(20)));
            default -> value(random.nextInt(KINDS - 1));
        };
    }

    private static Value string(String text) {
        return new Value(FieldType.STRING, text);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
