package io.lynse.streams.warmup;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.model.request.Deadline;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.HeapSegmentInput;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.streams.segment.SegmentFileWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A stream of generated request logs, with a segment and a memtable. The segment is read from the
 * heap, so its file is deleted at once. Not thread-safe.
 */
final class SyntheticStream implements EventSource, AutoCloseable {
    static final int EVENTS = 4_000;

    /** The code that reads a chunk's directory runs only once per opened segment. */
    static final int OPENINGS = 30;

    static final int PODS = 72;

    private static final String NAME = "main";

    /** One large chunk runs the decoders, and many small ones run the code that skips chunks. */
    private static final int LARGE_CHUNK_EVENTS = 1_600;

    private static final int SMALL_CHUNK_EVENTS = 40;
    private static final int MEMTABLE_EVENTS = 400;
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<String> MESSAGES =
            List.of("request completed", "the upstream server did not respond in time", "denied");

    private static final List<String> PREFIXES =
            List.of(
                    "INFO [main] task ",
                    "Jan  1 00:00:01 sshd: user=",
                    "worker/",
                    "[warning] \"slot\": ",
                    "");

    private final Deque<SegmentFile> openings = new ArrayDeque<>();
    private final List<BatchChunk.Numbered> memtable = new ArrayList<>();

    private SyntheticStream() {
        for (int from = 0; from < MEMTABLE_EVENTS; from += SMALL_CHUNK_EVENTS)
            memtable.add(
                    new BatchChunk.Numbered(from + 1L, batch(from, from + SMALL_CHUNK_EVENTS)));
    }

    static SyntheticStream create(Path directory, Compression compression) throws IOException {
        return create(directory, path -> write(path, compression));
    }

    /** Returns a stream whose segment has the pushed lines of {@link #PODS} pods. */
    static SyntheticStream ofPods(Path directory, Compression compression) throws IOException {
        return create(directory, path -> writePods(path, compression));
    }

    private interface SegmentWriter {
        SegmentDescription write(Path path) throws IOException;
    }

    private static SyntheticStream create(Path directory, SegmentWriter writer) throws IOException {
        var stream = new SyntheticStream();
        Path path = Files.createTempFile(directory, "lynse-warm-up-", ".segment");
        try {
            SegmentDescription description = writer.write(path);
            byte[] bytes = Files.readAllBytes(path);
            for (int i = 0; i < OPENINGS; i++) {
                var input = new HeapSegmentInput("warm-up", bytes.length, 0, bytes);
                stream.openings.add(SegmentFile.open(input, description, _ -> {}));
                var _ = stream.openings.getLast().chunks();
            }
            return stream;
        } catch (IOException | RuntimeException failure) {
            stream.close();
            throw failure;
        } finally {
            Files.deleteIfExists(path);
        }
    }

    /** The sequence numbers of the batches descend, so that each batch starts a chunk. */
    private static SegmentDescription write(Path path, Compression compression) throws IOException {
        try (var writer = SegmentFileWriter.create(path, compression)) {
            int to = EVENTS;
            for (int size = LARGE_CHUNK_EVENTS; to > MEMTABLE_EVENTS; size = SMALL_CHUNK_EVENTS) {
                writer.add(to - size + 1L, batch(to - size, to));
                to -= size;
            }
            return writer.finish();
        }
    }

    private static SegmentDescription writePods(Path path, Compression compression)
            throws IOException {
        var parser = new LineParser(0);
        var batch = new EventBatchWriter();
        var event = new LogEvent();
        for (int number = MEMTABLE_EVENTS; number < EVENTS; number++) {
            int pod = number / 5 % PODS;
            String text =
                    PREFIXES.get(number % PREFIXES.size())
                            + number
                            + " "
                            + MESSAGES.get(number % MESSAGES.size())
                            + (number % 10 == 0 ? " trace=" + id(number) : "");
            parser.parse(event.reset(pod % 6 == 0 ? line(number) : text));
            event.set("app", FieldType.STRING, "app-" + pod % 3)
                    .set("pod", FieldType.STRING, "pod-" + pod)
                    .set(PushedLabels.LABELS, FieldType.STRING, "app,pod");
            batch.add(event.setTime(1_000_003L * number));
        }
        try (var writer = SegmentFileWriter.create(path, compression, Long.MAX_VALUE)) {
            writer.enableLabelCounts();
            writer.add(MEMTABLE_EVENTS + 1L, EventBatch.parse(batch.toBytes()));
            return writer.finish();
        }
    }

    private static EventBatch batch(int from, int to) {
        var parser = new LineParser(0);
        var batch = new EventBatchWriter();
        var event = new LogEvent();
        for (int number = from; number < to; number++) {
            event.setTime(parser.parse(event.reset(line(number))));
            batch.add(event.set(LogEvent.SOURCE, FieldType.STRING, "warm-up"));
        }
        return EventBatch.parse(batch.toBytes());
    }

    private static String line(int number) {
        var random = new SplittableRandom(-1L - number);
        return new StringBuilder("{\"time\":\"")
                .append(START.plusMillis(10L * number + 1))
                .append(random.nextInt(20) == 0 ? "\",\"level\":\"error" : "\",\"level\":\"info")
                .append("\",\"host\":\"web-")
                .append(random.nextInt(20))
                .append("\",\"path\":\"/orders/")
                .append(random.nextInt(200))
                .append("\",\"duration\":")
                .append(random.nextInt(2_000))
                .append(",\"id\":\"")
                .append(id(number))
                .append("\",\"message\":\"")
                .append(MESSAGES.get(random.nextInt(MESSAGES.size())))
                .append("\"}")
                .toString();
    }

    /** Returns the value of the field {@code id} in the event with this number, from 0. */
    static String id(int number) {
        var random = new SplittableRandom(number);
        return HexFormat.of().toHexDigits(random.nextLong())
                + HexFormat.of().toHexDigits(random.nextLong());
    }

    /** Continues with another opening of the segment. No query may be running. */
    void reopen() {
        openings.remove().close();
    }

    @Override
    public EventView view() {
        var chunks = new ArrayList<>(openings.element().chunks());
        for (BatchChunk.Numbered batch : memtable) chunks.add(new BatchChunk(List.of(batch)));
        return new AllChunks(chunks);
    }

    private record AllChunks(List<EventChunk> all) implements EventView {
        @Override
        public long lastSequence() {
            return EVENTS;
        }

        @Override
        public long version() {
            return 0;
        }

        @Override
        public List<StreamSummary> streams() {
            return List.of(
                    new StreamSummary(
                            NAME, EVENTS, MEMTABLE_EVENTS, 0, 0, 1, 1, 0, Long.MAX_VALUE, 0));
        }

        @Override
        public List<EventChunk> chunks(
                String stream, long minTimeNanos, long maxTimeNanos, long afterSequence) {
            return all;
        }

        @Override
        public void close() {}
    }

    @Override
    public void awaitEventsAfter(long sequence, Deadline deadline) {}

    @Override
    public void close() {
        while (!openings.isEmpty()) reopen();
    }
}
