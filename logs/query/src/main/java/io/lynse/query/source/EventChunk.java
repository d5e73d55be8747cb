package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

/**
 * A few thousand events of one stream, in the order of their sequence numbers. The chunk itself is
 * a small, immutable description, and only {@link #open} and {@link #lacks} read data. The ranges
 * of its times and sequence numbers can include deleted events, and the events of other chunks.
 */
public interface EventChunk {
    /** Returns the number of events, which is at least 1. */
    int size();

    long minTimeNanos();

    long maxTimeNanos();

    long firstSequence();

    long lastSequence();

    /**
     * Returns a reader for one thread, which the caller must close before the view. If the chunk is
     * remote, this waits for it with {@link ScanWait}.
     */
    ChunkReader open();

    /**
     * Returns true only if no row has the value. For a field with many values, such as an id, this
     * is several times faster than opening the chunk.
     */
    default boolean lacks(RequiredValue value) {
        return false;
    }

    /**
     * Returns true only if no row stores the text or has a marker that can hide it. The chunk
     * probes its filters. Only its first search for a marker can read values.
     */
    default boolean lacks(RequiredText text) {
        return false;
    }

    /** Returns null if the chunk is in a memtable, or if it hides deleted events. */
    default @Nullable SegmentKey segmentKey() {
        return null;
    }

    /**
     * Reads the label table of this chunk's segment, or returns null if it has none. The table has
     * one event for each label set of a chunk. That event has only the pushed labels, and its time
     * is the chunk's {@link #firstSequence}. The events of one chunk are adjacent. A chunk is
     * listed with all its sets, or not at all.
     */
    default @Nullable LabelRows labelTable() {
        return null;
    }

    /** Returns null if the chunk is local. */
    default @Nullable RemoteChunks remote() {
        return null;
    }
}
