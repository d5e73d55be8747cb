package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Compares a batch that has label sets with the batch of the same events that has none. */
class LabelSetBatchesPropertyTest {
    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + 20);
    }

    private static EventBatchWriter write(long seed, int count, boolean sharesLabels) {
        var random = new Random(seed);
        var writer = new EventBatchWriter();
        var event = new LogEvent();
        while (writer.count() < count) {
            int pod = random.nextInt(6);
            int kind = random.nextInt(12);
            for (int left = 1 + random.nextInt(kind == 0 ? 150 : 12); left > 0; left--) {
                event.reset("served n=" + random.nextInt(10)).setTime(writer.count());
                event.set("n", FieldType.LONG, event.rawBytes(), 9, 1);
                // A label replaces this field in its place, which is outside the label set.
                if (kind == 1) event.set("pod", FieldType.STRING, "own");
                if (kind == 2) event.set("trace", FieldType.STRING, "t" + random.nextInt());
                if (sharesLabels && kind != 3) event.startLabelSet();
                if (kind == 4) event.set("slice", FieldType.STRING, event.rawBytes(), 0, 6);
                for (int i = 0; kind == 5 && i < 130; i++) event.set("l" + i, FieldType.LONG, "1");
                event.set("pod", FieldType.STRING, "Checkout-" + pod)
                        .set("empty", FieldType.STRING, "");
                if (kind != 6) event.set("_labels", FieldType.STRING, "pod");
                writer.add(event);
            }
        }
        return writer;
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void onlyTheSizeDiffers(long seed) throws IOException {
        EventBatchWriter shared = write(seed, 1_000, true);
        EventBatchWriter plain = write(seed, 1_000, false);
        EventBatch batch = EventBatch.parse(shared.toBytes());
        EventBatch expected = EventBatch.parse(plain.toBytes());

        assertThat(List.of(batch.hasLabelSets(), expected.hasLabelSets()))
                .containsExactly(true, false);
        assertThat(batch.encodedBytes()).isLessThan(expected.encodedBytes() * 3 / 4);
        assertThat(shared.expandedBytes()).isEqualTo(expected.encodedBytes());
        assertThat(EventHash.sum(1, batch)).isEqualTo(EventHash.sum(1, expected));
        assertThat(read(batch)).isEqualTo(read(expected));
        assertThat(segment(batch)).isEqualTo(segment(expected));
    }

    private static List<Object> read(EventBatch batch) {
        var results = new ArrayList<Object>();
        var texts = new TreeSet<String>();
        batch.forEachText((bytes, from, to) ->
                texts.add(Arrays.toString(Arrays.copyOfRange(bytes, from, to))));
        results.add(texts);
        try (ChunkReader reader =
                new BatchChunk(List.of(new BatchChunk.Numbered(1, batch))).open()) {
            FieldColumn pods = Objects.requireNonNull(reader.column("pod"));
            for (int row = 0; row < batch.count(); row++)
                results.add(reader.raw(row) + reader.fields(row) + pods.value(pods.code(row)));
            for (String text : List.of("checkout-3", "n=4", "empty", "absent")) {
                var rows = new BitSet();
                rows.set(100, 900);
                reader.retainContaining(text, rows);
                results.add(rows);
            }
        }
        return results;
    }

    private byte[] segment(EventBatch batch) throws IOException {
        Path path = directory.resolve("segment");
        try (var writer = SegmentFileWriter.create(path, Compression.LZ4, 1 << 20)) {
            writer.enableLabelCounts();
            writer.add(1, batch);
            writer.finish();
        }
        return Files.readAllBytes(path);
    }

    @Test
    void aCorruptBatchIsRejectedOrReadWhole() {
        byte[] valid = write(1, 30, true).toBytes();
        int rejected = 0;
        for (int at = 0; at < valid.length; at++) {
            for (int value : List.of(0, 1, 4, 0x7F, 0xFF)) {
                byte[] bytes = valid.clone();
                bytes[at] = (byte) value;
                EventBatch batch;
                try {
                    batch = EventBatch.parse(bytes);
                } catch (IllegalArgumentException malformed) {
                    rejected++;
                    continue;
                }
                int events = 0;
                for (EventBatch.Reader in = batch.reader(); in.next(new LogEvent()); ) events++;
                assertThat(events).isEqualTo(batch.count());
            }
        }
        assertThat(rejected).isPositive();
    }
}
