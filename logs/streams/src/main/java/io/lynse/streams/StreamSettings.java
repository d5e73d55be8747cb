package io.lynse.streams;

import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;
import io.lynse.streams.segment.Compression;

/**
 * The settings of the log streams of a process.
 *
 * @param compression the codec of new segments
 * @param flushBytes the heap size at which a stream's memtable is flushed. Segments with less than
 *     half as many raw bytes are merged.
 * @param memtableBytesMax the heap that the memtables of all replicas may use
 */
public record StreamSettings(Compression compression, long flushBytes, long memtableBytesMax) {
    private static final long MIB = 1 << 20;

    public StreamSettings {
        if (flushBytes < 1)
            throw new IllegalArgumentException("flushBytes must be at least 1: " + flushBytes);
        if (memtableBytesMax < 1)
            throw new IllegalArgumentException(
                    "memtableBytesMax must be at least 1: " + memtableBytesMax);
    }

    /** Returns the defaults for this process's heap. */
    public static StreamSettings defaults(Compression compression) {
        long budget = MemoryPlan.ofThisProcess().bytesMax(MemoryUse.LOG_MEMTABLES);
        return new StreamSettings(compression, Math.min(32 * MIB, budget / 2), budget);
    }
}
