package io.lynse.query.source;

import io.lynse.events.model.EventBatch;

import java.util.List;

/**
 * A chunk that reads encoded batches directly. It serves the events that are not in a segment yet.
 */
public final class BatchChunk implements EventChunk {
    /** A batch that is not empty, with the sequence number of its first event. */
    public record Numbered(
            long firstSequence,
            EventBatch batch,
            SubstringFilter filter,
            EscapeMarker.Cache escapes) {
        /** Reads the whole batch to build its filter. */
        public Numbered(long firstSequence, EventBatch batch) {
            this(firstSequence, batch, SubstringFilter.of(batch), new EscapeMarker.Cache());
        }
    }

    private final List<Numbered> batches;
    private final int size;
    private final long minTimeNanos;
    private final long maxTimeNanos;

    /**
     * @param batches at least one, in the order of their sequence numbers
     */
    public BatchChunk(List<Numbered> batches) {
        this.batches = List.copyOf(batches);
        int events = 0;
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (Numbered each : this.batches) {
            events += each.batch.count();
            min = Math.min(min, each.batch.minTimeNanos());
            max = Math.max(max, each.batch.maxTimeNanos());
        }
        size = events;
        minTimeNanos = min;
        maxTimeNanos = max;
    }

    public List<Numbered> batches() {
        return batches;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long minTimeNanos() {
        return minTimeNanos;
    }

    @Override
    public long maxTimeNanos() {
        return maxTimeNanos;
    }

    @Override
    public long firstSequence() {
        return batches.getFirst().firstSequence;
    }

    @Override
    public long lastSequence() {
        return batches.getLast().firstSequence + batches.getLast().batch.count() - 1;
    }

    @Override
    public boolean lacks(RequiredValue value) {
        return lacks(new RequiredText(value.text(), EscapeMarker.COLOURS));
    }

    @Override
    public boolean lacks(RequiredText text) {
        for (Numbered each : batches) if (each.filter.mayContain(text.text())) return false;
        return !text.mayBeHiddenIn(new BatchChunkReader(batches, size));
    }

    @Override
    public ChunkReader open() {
        return new AnsiFreeChunkReader(new BatchChunkReader(batches, size), size);
    }
}
