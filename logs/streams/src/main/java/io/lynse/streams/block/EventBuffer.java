package io.lynse.streams.block;

import io.lynse.events.model.EventBatch;
import io.lynse.query.source.BatchChunk;
import io.lynse.query.source.EventChunk;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The memtable of one block: the batches that are not in a segment yet. It is an immutable list,
 * linked from the newest batch to the oldest, so that both an append and a view take constant time.
 */
public final class EventBuffer {
    static final EventBuffer EMPTY = new EventBuffer();

    private static final int CHUNK_EVENTS = 4096;

    /** A reader decodes whole columns, so its memory grows with the chunk's size. */
    private static final int CHUNK_HEAP_BYTES = 2 << 20;

    // Approximate heap sizes of a batch besides its bytes, and of a decoded field name.
    private static final int BATCH_OVERHEAD_BYTES = 256;
    private static final int FIELD_NAME_BYTES = 64;

    private final @Nullable EventBuffer older;
    private final BatchChunk.@Nullable Numbered newest;
    private final long firstSequence;
    private final long events;
    private final long heapBytes;
    private final long minTimeNanos;
    private final long maxTimeNanos;

    private EventBuffer() {
        older = null;
        newest = null;
        firstSequence = Long.MAX_VALUE;
        events = 0;
        heapBytes = 0;
        minTimeNanos = Long.MAX_VALUE;
        maxTimeNanos = Long.MIN_VALUE;
    }

    private EventBuffer(EventBuffer older, BatchChunk.Numbered newest) {
        this.older = older;
        this.newest = newest;
        EventBatch batch = newest.batch();
        firstSequence = Math.min(older.firstSequence, newest.firstSequence());
        events = older.events + batch.count();
        heapBytes = older.heapBytes + heapBytesOf(newest);
        minTimeNanos = Math.min(older.minTimeNanos, batch.minTimeNanos());
        maxTimeNanos = Math.max(older.maxTimeNanos, batch.maxTimeNanos());
    }

    private static long heapBytesOf(BatchChunk.Numbered numbered) {
        EventBatch batch = numbered.batch();
        return BATCH_OVERHEAD_BYTES
                + (long) FIELD_NAME_BYTES * batch.fieldNameCount()
                + batch.encodedBytes()
                + batch.indexBytes()
                + numbered.filter().heapBytes();
    }

    EventBuffer with(BatchChunk.Numbered batch) {
        return new EventBuffer(this, batch);
    }

    /** Returns a buffer with only the batches that have an event after the sequence number. */
    EventBuffer after(long sequence) {
        EventBuffer rest = EMPTY;
        for (BatchChunk.Numbered batch : batchesAfter(sequence)) rest = rest.with(batch);
        return rest;
    }

    /** Returns all batches, oldest first. */
    public List<BatchChunk.Numbered> batches() {
        return batchesAfter(0);
    }

    private List<BatchChunk.Numbered> batchesAfter(long sequence) {
        var batches = new ArrayList<BatchChunk.Numbered>();
        for (EventBuffer each = this; each != null && each.newest != null; each = each.older) {
            if (each.newest.firstSequence() + each.newest.batch().count() - 1 <= sequence) break;
            batches.add(each.newest);
        }
        return batches.reversed();
    }

    /** Groups the batches that have an event after the sequence number into chunks. */
    List<EventChunk> chunksAfter(long sequence) {
        List<BatchChunk.Numbered> batches = batchesAfter(sequence);
        var chunks = new ArrayList<EventChunk>();
        int start = 0;
        int size = 0;
        long bytes = 0;
        for (int index = 0; index < batches.size(); index++) {
            size += batches.get(index).batch().count();
            bytes += heapBytesOf(batches.get(index));
            if (size >= CHUNK_EVENTS || bytes >= CHUNK_HEAP_BYTES || index == batches.size() - 1) {
                chunks.add(new BatchChunk(batches.subList(start, index + 1)));
                start = index + 1;
                size = 0;
                bytes = 0;
            }
        }
        return chunks;
    }

    public boolean isEmpty() {
        return events == 0;
    }

    public long heapBytes() {
        return heapBytes;
    }

    long events() {
        return events;
    }

    long firstSequence() {
        return firstSequence;
    }

    long lastSequence() {
        return newest == null
                ? Long.MIN_VALUE
                : newest.firstSequence() + newest.batch().count() - 1;
    }

    long minTimeNanos() {
        return minTimeNanos;
    }

    long maxTimeNanos() {
        return maxTimeNanos;
    }
}
