package io.lynse.query.budget;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A map that borrows its memory from the pool, and evicts the least recently used entries.
 * Thread-safe.
 */
public final class HeapCache<K, V> {
    private static final int ENTRY_BYTES = 192;

    private record Sized<V>(V value, long bytes) {}

    private final MemoryAccount memory;
    private final Map<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    public HeapCache(MemoryUse use) {
        this(MemoryPool.ofThisProcess(), use, MemoryPlan.ofThisProcess().bytesMax(use));
    }

    public HeapCache(MemoryPool pool, MemoryUse use, long bytesMax) {
        memory = pool.openEvictable(use, bytesMax, this::evict);
    }

    public synchronized @Nullable V get(K key) {
        Sized<V> entry = entries.get(key);
        return entry == null ? null : entry.value();
    }

    /**
     * Ignores a key that is present, and a value that would take more than a quarter of the cache.
     */
    public synchronized void put(K key, V value, long valueBytes) {
        var entry = new Sized<>(value, ENTRY_BYTES + valueBytes);
        if (entry.bytes() > memory.bytesMax() / 4 || entries.putIfAbsent(key, entry) != null)
            return;
        memory.add(entry.bytes());
        evict(memory.usedBytes() - memory.capacity());
    }

    private synchronized void evict(long bytes) {
        long target = memory.usedBytes() - bytes;
        for (Iterator<Sized<V>> oldest = entries.values().iterator();
                oldest.hasNext() && memory.usedBytes() > target;
                oldest.remove()) memory.release(oldest.next().bytes());
    }

    public synchronized void clear() {
        entries.clear();
        memory.set(0);
    }
}
