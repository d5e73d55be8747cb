package io.lynse.query.execution;

import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.source.EventSource;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Caches responses by view and request, and evicts the least recently used. A write changes the
 * view version, so an entry is never stale. A request for another version of a replica removes the
 * replica's entries, because they can have no more hits.
 *
 * <p>A large response is stored only when it is requested for the second time. Most pages of lines
 * are never requested again, and the garbage collector would copy each of them several times.
 * Thread-safe.
 */
final class ShardResultCache {
    private static final int ENTRY_OVERHEAD_BYTES = 240;
    private static final int SMALL_RESPONSE_BYTES_MAX = 16 << 10;

    /** The buffer wraps the request, because a buffer is compared by content. */
    record Key(long version, long lastSequence, ByteBuffer request) {}

    /** The version of a replica that was last requested, and the keys of its entries. */
    private record Generation(long version, Set<Key> keys) {}

    /** The response is null if it is large, and was requested once. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record CachedResponse(byte @Nullable [] response, Generation generation) {}

    /** Its monitor also guards the other fields, because an eviction changes a generation. */
    private final LruCache<Key, CachedResponse> responses;

    private final Map<EventSource, Generation> generations = new WeakHashMap<>();
    private long hits;
    private long misses;

    /** The memory plan can lower the given limit. */
    ShardResultCache(long bytesMax) {
        MemoryPool pool = MemoryPool.ofThisProcess();
        responses =
                new LruCache<>(
                        pool,
                        MemoryUse.RESULT_CACHE,
                        Math.min(bytesMax, pool.plan().bytesMax(MemoryUse.RESULT_CACHE)),
                        ENTRY_OVERHEAD_BYTES,
                        (key, cached) -> cached.generation.keys.remove(key));
    }

    byte @Nullable [] get(EventSource source, Key key) {
        if (responses.bytesMax() == 0) return null;
        synchronized (responses) {
            Generation previous = generations.get(source);
            if (previous == null || previous.version != key.version) {
                if (previous != null) List.copyOf(previous.keys).forEach(responses::remove);
                generations.put(source, new Generation(key.version, new HashSet<>()));
            }
            CachedResponse cached = responses.get(key);
            byte[] response = cached == null ? null : cached.response;
            if (response == null) misses++;
            else hits++;
            return response;
        }
    }

    /**
     * Stores the response after a miss. Ignores it if it would take more than a quarter of the
     * cache, or if another version of the replica has been requested since.
     */
    void put(EventSource source, Key key, byte[] response) {
        synchronized (responses) {
            Generation generation = generations.get(source);
            if (generation == null || generation.version != key.version) return;
            boolean stores =
                    response.length <= SMALL_RESPONSE_BYTES_MAX || generation.keys.contains(key);
            responses.remove(key);
            long bytes = (long) key.request.capacity() + (stores ? response.length : 0);
            if (responses.offer(
                    key, new CachedResponse(stores ? response : null, generation), bytes))
                generation.keys.add(key);
        }
    }

    long bytes() {
        return responses.usedBytes();
    }

    long hits() {
        synchronized (responses) {
            return hits;
        }
    }

    long misses() {
        synchronized (responses) {
            return misses;
        }
    }
}
