package io.lynse.streams.segment;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.ChunkCache;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.RemoteChunks;
import io.lynse.query.source.SegmentKey;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A chunk without its deleted events, for the time until its segment is rewritten. Opening it
 * decodes the other events into batches, so no reader needs to know about deletions. Its ranges of
 * times and sequence numbers can be wider than those of its events.
 */
public record MaskedChunk(EventChunk stored, List<DeletedEvents> deleted, int size)
        implements EventChunk {

    /**
     * Returns the chunks without the deleted events. A chunk that has no other events is omitted.
     */
    public static List<EventChunk> mask(List<EventChunk> chunks, List<DeletedEvents> deleted) {
        if (deleted.isEmpty() || chunks.isEmpty()) return chunks;
        RemoteChunks remote = chunks.getFirst().remote();
        if (remote == null) return maskEach(chunks, deleted);
        List<EventChunk> uncounted =
                chunks.stream().filter(chunk -> needsSequences(chunk, deleted)).toList();
        try (var _ = remote.prefetch(uncounted, new RemoteChunks.Part.Whole())) {
            return maskEach(chunks, deleted);
        }
    }

    /** Returns whether counting the chunk's deleted events will probably read it. */
    private static boolean needsSequences(EventChunk chunk, List<DeletedEvents> deleted) {
        long span = chunk.lastSequence() - chunk.firstSequence() + 1;
        long inRange = DeletedEvents.count(deleted, chunk.firstSequence(), chunk.lastSequence());
        SegmentKey segment = chunk.segmentKey();
        return inRange > 0
                && inRange < span
                && chunk.size() < span
                && segment != null
                && ChunkCache.find(
                                DeletedCount.class,
                                new CountKey(segment, chunk.firstSequence(), inRange))
                        == null;
    }

    private static List<EventChunk> maskEach(List<EventChunk> chunks, List<DeletedEvents> deleted) {
        var masked = new ArrayList<EventChunk>();
        for (EventChunk chunk : chunks) {
            long count = countDeleted(chunk, deleted);
            if (count == 0) masked.add(chunk);
            else if (count < chunk.size())
                masked.add(new MaskedChunk(chunk, deleted, chunk.size() - (int) count));
        }
        return masked;
    }

    /** Deletions only add events, so their number in the chunk's range identifies them. */
    private record CountKey(SegmentKey segment, long firstSequence, long deletedInRange) {}

    private record DeletedCount(long events) implements ChunkCache.Entry {
        @Override
        public long heapBytes() {
            return 64;
        }
    }

    private static long countDeleted(EventChunk chunk, List<DeletedEvents> deleted) {
        long inRange = DeletedEvents.count(deleted, chunk.firstSequence(), chunk.lastSequence());
        SegmentKey segment = chunk.segmentKey();
        // The chunks of a memtable do not overlap.
        if (inRange == 0 || segment == null) return inRange;
        return ChunkCache.get(
                        DeletedCount.class,
                        new CountKey(segment, chunk.firstSequence(), inRange),
                        () ->
                                new DeletedCount(
                                        DeletedEvents.count(
                                                deleted, chunk, () -> sequences(chunk))))
                .events;
    }

    private static long[] sequences(EventChunk chunk) {
        try (ChunkReader reader = chunk.open()) {
            return IntStream.range(0, chunk.size()).mapToLong(reader::sequence).toArray();
        }
    }

    @Override
    public long minTimeNanos() {
        return stored.minTimeNanos();
    }

    @Override
    public long maxTimeNanos() {
        return stored.maxTimeNanos();
    }

    @Override
    public long firstSequence() {
        return stored.firstSequence();
    }

    @Override
    public long lastSequence() {
        return stored.lastSequence();
    }

    @Override
    public @Nullable RemoteChunks remote() {
        return stored.remote();
    }

    @Override
    public ChunkReader open() {
        var runs = new Runs();
        ChunkEvents.forEach(this, runs);
        runs.finishBatch();
        return new BatchChunk(runs.batches).open();
    }

    /** Collects one batch for each run of consecutive sequence numbers. */
    private static final class Runs implements ChunkEvents.Visitor {
        final List<BatchChunk.Numbered> batches = new ArrayList<>();
        private EventBatchWriter writer = new EventBatchWriter();
        private long next;

        @Override
        public void accept(long sequence, LogEvent event) {
            if (sequence != next) finishBatch();
            writer.add(event);
            next = sequence + 1;
        }

        void finishBatch() {
            if (writer.count() == 0) return;
            batches.add(
                    new BatchChunk.Numbered(
                            next - writer.count(), EventBatch.parse(writer.toBytes())));
            writer = new EventBatchWriter();
        }
    }
}
