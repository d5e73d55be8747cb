package io.lynse.embeddings;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;

/**
 * A thread-safe LRU cache from texts to vectors, with a limit in bytes. A vector of another
 * dimension empties the cache, because one model cannot have produced both.
 */
final class VectorCache {

    private static final long ENTRY_OVERHEAD_BYTES = 128;

    private final LinkedHashMap<String, float[]> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final MemoryAccount memory;

    VectorCache(long bytesMax) {
        memory =
                MemoryPool.ofThisProcess()
                        .openEvictable(MemoryUse.EMBEDDING_CACHE, bytesMax, this::evict);
    }

    synchronized float @Nullable [] get(String text) {
        return entries.get(text);
    }

    synchronized void put(String text, float[] vector) {
        if (!entries.isEmpty() && entries.sequencedValues().getFirst().length != vector.length) {
            entries.clear();
            memory.set(0);
        }
        remove(text);
        entries.put(text, vector);
        memory.add(size(text, vector));
        evict(memory.usedBytes() - memory.capacity());
    }

    private synchronized void evict(long bytes) {
        long target = Math.max(0, memory.usedBytes() - bytes);
        while (memory.usedBytes() > target) remove(entries.sequencedKeySet().getFirst());
    }

    synchronized void remove(String text) {
        float[] removed = entries.remove(text);
        if (removed != null) memory.release(size(text, removed));
    }

    private static long size(String text, float[] vector) {
        return ENTRY_OVERHEAD_BYTES
                + (long) Character.BYTES * text.length()
                + (long) Float.BYTES * vector.length;
    }
}
