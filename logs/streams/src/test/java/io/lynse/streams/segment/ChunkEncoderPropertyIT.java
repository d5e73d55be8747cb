package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.streams.codec.ByteSink;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/**
 * A segment writer adds runs of events column by column, and reuses arrays from chunk to chunk. Its
 * file must equal that of new encoders that receive one event at a time.
 */
class ChunkEncoderPropertyIT {
    @TempDir Path directory;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 8));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void runsAndReusedArraysChangeNoByte(long seed) throws IOException {
        var random = new Random(new Random(seed).nextLong());
        var batches = new ArrayList<Numbered>();
        long sequence = 1;
        long hash = 0;
        while (sequence < 3 * ChunkEncoder.EVENTS_MAX) {
            EventBatch batch = batchOfRuns(random);
            batches.add(new Numbered(sequence, batch));
            hash += EventHash.sum(sequence, batch);
            sequence += batch.count() + random.nextInt(2);
        }
        Path path = directory.resolve("segment");

        SegmentDescription written = SegmentTestEvents.write(path, Compression.LZ4, batches);

        assertThat(written.eventHash()).isEqualTo(hash);
        assertThat(Arrays.mismatch(Files.readAllBytes(path), encodeByEvent(batches))).isEqualTo(-1);
    }

    /** Returns runs of similar events, between events of a random schema. */
    private static EventBatch batchOfRuns(Random random) {
        var writer = new EventBatchWriter();
        var event = new LogEvent();
        for (int run = random.nextInt(3); run >= 0; run--) {
            EventBatch.Reader others =
                    new SegmentTestEvents(random)
                            .nextBatch(1 + random.nextInt(20))
                            .batch()
                            .reader();
            while (random.nextInt(4) == 0 && others.next(event)) writer.add(event);
            int fields = random.nextInt(40) == 0 ? 300 : random.nextInt(7);
            int valueBits = 1 + random.nextInt(63);
            int padding = random.nextInt(4) == 0 ? 900 : 0;
            for (int i = random.nextInt(fields > 7 ? 20 : 1 << random.nextInt(14)); i >= 0; i--)
                writer.add(similarEvent(event, fields, valueBits, padding, random));
        }
        return EventBatch.parse(writer.toBytes());
    }

    /** A rare event has the same names, but another literal, another type or an empty value. */
    private static LogEvent similarEvent(
            LogEvent event, int fields, int valueBits, int padding, Random random) {
        var line = new StringBuilder();
        var starts = new int[fields];
        var ends = new int[fields];
        for (int i = 0; i < fields; i++) {
            starts[i] = line.append(random.nextInt(900) == 0 ? " x=" : " k=").length();
            if (random.nextInt(900) > 0)
                line.append(Long.toString(random.nextLong() >>> -valueBits, i % 2 == 0 ? 10 : 16));
            ends[i] = line.length();
        }
        event.reset(line.append(random.nextInt(900) == 0 ? '!' : '.').toString())
                .setTime(random.nextInt());
        for (int i = 0; i < fields; i++) {
            boolean number = i % 2 == 0 && ends[i] > starts[i] && random.nextInt(900) == 0;
            event.set(
                    "f" + i,
                    number ? FieldType.LONG : FieldType.STRING,
                    event.rawBytes(),
                    starts[i],
                    ends[i] - starts[i]);
        }
        return event.set("attribute", FieldType.STRING, "A".repeat(padding + random.nextInt(10)));
    }

    private static byte[] encodeByEvent(List<Numbered> batches) {
        var chunks = new ArrayList<>(List.of(new ChunkEncoder()));
        var event = new LogEvent();
        for (Numbered each : batches) {
            long sequence = each.firstSequence();
            for (EventBatch.Reader in = each.batch().reader(); in.next(event); sequence++) {
                if (!chunks.getLast().accepts(sequence)) chunks.add(new ChunkEncoder());
                chunks.getLast().add(sequence, event);
            }
        }
        var file = new ByteArrayOutputStream();
        var entries = new ArrayList<ChunkEntry>();
        append(SegmentFormat.header(false), file);
        for (ChunkEncoder chunk : chunks) {
            var encoded = new ByteSink();
            entries.add(chunk.encode(new FrameWriter(Compression.LZ4), encoded));
            append(encoded, file);
        }
        append(SegmentFormat.indexAndFooter(entries), file);
        return file.toByteArray();
    }

    private static void append(ByteSink bytes, ByteArrayOutputStream file) {
        file.write(bytes.array(), 0, bytes.size());
    }
}
