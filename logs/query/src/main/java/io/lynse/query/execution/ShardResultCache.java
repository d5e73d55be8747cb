package io.lynse.query.execution;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.source.EventSource;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Caches responses by snapshot and request, and evicts the least recently used. A write changes the
 * snapshot version, so an entry is never stale. A request for another version of a replica removes
 * the replica's entries, because they can have no more hits. Thread-safe.
 */
final class ShardResultCache {
    private static final int ENTRY_BYTES = 240;

    /** The buffer wraps the request, because a buffer is compared by content. */
    record Key(long version, long lastSequence, ByteBuffer request) {}

    /** The version of a replica that was last requested, and the keys of its entries. */
    private record Generation(long version, Set<Key> keys) {}

    private record CachedResponse(byte[] response, Generation generation) {}

    private final MemoryAccount memory;
    private final LinkedHashMap<Key, CachedResponse> responses =
            new LinkedHashMap<>(16, 0.75f, true);
    private final Map<EventSource, Generation> generations = new WeakHashMap<>();
    private long hits;
    private long misses;

    /** The memory plan can lower the given limit. */
    ShardResultCache(long bytesMax) {
        MemoryPool pool = MemoryPool.ofThisProcess();
        long limit = Math.min(bytesMax, pool.plan().bytesMax(MemoryUse.RESULT_CACHE));
        memory = pool.openEvictable(MemoryUse.RESULT_CACHE, limit, this::evict);
    }

    synchronized byte @Nullable [] get(EventSource source, Key key) {
        if (memory.bytesMax() == 0) return null;
        Generation previous = generations.get(source);
        if (previous == null || previous.version != key.version) {
            if (previous != null) List.copyOf(previous.keys).forEach(this::remove);
            generations.put(source, new Generation(key.version, new HashSet<>()));
        }
        CachedResponse cached = responses.get(key);
        if (cached == null) misses++;
        else hits++;
        return cached == null ? null : cached.response;
    }

    /**
     * Stores the response after a miss. Ignores it if it would take more than a quarter of the
     * cache, or if another version of the replica has been requested since.
     */
    synchronized void put(EventSource source, Key key, byte[] response) {
        Generation generation = generations.get(source);
        if (generation == null || generation.version != key.version) return;
        if (sizeOf(key, response) > memory.bytesMax() / 4
                || responses.putIfAbsent(key, new CachedResponse(response, generation)) != null)
            return;
        generation.keys.add(key);
        memory.add(sizeOf(key, response));
        evict(memory.usedBytes() - memory.capacity());
    }

    private synchronized void evict(long bytes) {
        long target = Math.max(0, memory.usedBytes() - bytes);
        while (memory.usedBytes() > target) remove(responses.sequencedKeySet().getFirst());
    }

    private void remove(Key key) {
        CachedResponse cached = responses.remove(key);
        if (cached == null) return;
        cached.generation.keys.remove(key);
        memory.release(sizeOf(key, cached.response));
    }

    private static long sizeOf(Key key, byte[] response) {
        return (long) ENTRY_BYTES + key.request.capacity() + response.length;
    }

    synchronized long bytes() {
        return memory.usedBytes();
    }

    synchronized long hits() {
        return hits;
    }

    synchronized long misses() {
        return misses;
    }
}
