package io.lynse.query.execution;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Caches responses by snapshot and request, and evicts the least recently used. A write changes the
 * snapshot version, so an entry never needs invalidation. Thread-safe.
 */
final class ShardResultCache {
    private static final int ENTRY_BYTES = 192;

    /** The buffer wraps the request, because a buffer is compared by content. */
    record Key(long version, long lastSequence, ByteBuffer request) {}

    private final long bytesMax;
    private final Map<Key, byte[]> responses = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private long hits;
    private long misses;

    ShardResultCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized byte @Nullable [] get(Key key) {
        if (bytesMax == 0) return null;
        byte[] response = responses.get(key);
        if (response == null) misses++;
        else hits++;
        return response;
    }

    /** Ignores a response that would take more than a quarter of the cache. */
    synchronized void put(Key key, byte[] response) {
        if (sizeOf(key, response) > bytesMax / 4 || responses.putIfAbsent(key, response) != null)
            return;
        bytes += sizeOf(key, response);
        Iterator<Map.Entry<Key, byte[]>> oldestFirst = responses.entrySet().iterator();
        while (bytes > bytesMax) {
            Map.Entry<Key, byte[]> entry = oldestFirst.next();
            bytes -= sizeOf(entry.getKey(), entry.getValue());
            oldestFirst.remove();
        }
    }

    private static long sizeOf(Key key, byte[] response) {
        return (long) ENTRY_BYTES + key.request.capacity() + response.length;
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized long hits() {
        return hits;
    }

    synchronized long misses() {
        return misses;
    }
}
