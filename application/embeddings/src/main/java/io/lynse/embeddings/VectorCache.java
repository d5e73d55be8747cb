package io.lynse.embeddings;

import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;

/**
 * A thread-safe LRU cache from texts to vectors, with a limit in bytes. A vector of another
 * dimension empties the cache, because one model cannot have produced both.
 */
final class VectorCache {

    private static final int ENTRY_OVERHEAD_BYTES = 128;

    private final LruCache<String, float[]> vectors;
    private int dimension;

    VectorCache(long bytesMax) {
        vectors =
                new LruCache<>(
                        MemoryPool.ofThisProcess(),
                        MemoryUse.EMBEDDING_CACHE,
                        bytesMax,
                        ENTRY_OVERHEAD_BYTES,
                        (_, _) -> {});
    }

    float @Nullable [] get(String text) {
        return vectors.get(text);
    }

    synchronized void put(String text, float[] vector) {
        if (vector.length != dimension) vectors.clear();
        dimension = vector.length;
        long bytes = (long) Character.BYTES * text.length() + (long) Float.BYTES * vector.length;
        vectors.put(text, vector, bytes);
    }

    void remove(String text) {
        vectors.remove(text);
    }
}
