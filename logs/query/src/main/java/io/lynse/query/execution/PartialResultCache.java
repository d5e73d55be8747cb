package io.lynse.query.execution;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.source.ChunkTree;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Keeps the results of queries for single blocks and segments. A key identifies the events by their
 * content, so no entry is ever stale. Thread-safe.
 *
 * <p>A dashboard repeats its scans in a cycle. If they exceed an LRU cache, each entry is evicted
 * before its next use. This cache instead refuses an entry, unless it can evict an idle entry, or
 * one of a query that holds more memory.
 */
final class PartialResultCache {
    static final Duration IDLE_AFTER = Duration.ofMinutes(15);

    private static final int ENTRY_BYTES = 320;
    private static final int QUERY_BYTES = 384;

    record Key(ReusableQuery query, String stream, ChunkTree.Extent extent, long contentHash) {}

    private static final class Slot {
        final CachedPartial result;
        final Share share;
        long usedAtNanos;

        Slot(CachedPartial result, Share share, long usedAtNanos) {
            this.result = result;
            this.share = share;
            this.usedAtNanos = usedAtNanos;
        }
    }

    /** The entries of one query. */
    private static final class Share {
        final ReusableQuery query;
        final long id;
        final LinkedHashSet<Key> keys = new LinkedHashSet<>();
        long bytes;

        Share(ReusableQuery query, long id) {
            this.query = query;
            this.id = id;
        }
    }

    private final LinkedHashMap<Key, Slot> slots = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<ReusableQuery, Share> shares = new HashMap<>();
    private final TreeSet<Share> sharesBySize =
            new TreeSet<>(
                    Comparator.comparingLong((Share each) -> each.bytes)
                            .thenComparingLong(each -> each.id));
    private final LongSupplier nanoClock;
    private final MemoryAccount memory;
    private long nextId;

    PartialResultCache() {
        this(MemoryPlan.ofThisProcess().bytesMax(MemoryUse.SEGMENT_COUNT_CACHE), System::nanoTime);
    }

    PartialResultCache(long bytesMax, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        memory =
                MemoryPool.ofThisProcess()
                        .openEvictable(MemoryUse.SEGMENT_COUNT_CACHE, bytesMax, this::evict);
    }

    synchronized @Nullable CachedPartial get(Key key) {
        Slot slot = slots.get(key);
        if (slot == null) return null;
        slot.usedAtNanos = nanoClock.getAsLong();
        return slot.result;
    }

    /** Removes the key's entry, and adds the result if there is room for it. */
    synchronized void offer(Key key, CachedPartial result) {
        remove(key);
        long bytes = ENTRY_BYTES + result.heapBytes();
        if (!makeRoom(key.query, bytes)) return;
        Share share = shares.computeIfAbsent(key.query, query -> new Share(query, nextId++));
        if (share.keys.isEmpty()) bytes += fixedBytes(key.query);
        // All entries of a query refer to one copy of its text.
        var stored = new Key(share.query, key.stream, key.extent, key.contentHash);
        slots.put(stored, new Slot(result, share, nanoClock.getAsLong()));
        share.keys.add(stored);
        resize(share, bytes);
    }

    private static long fixedBytes(ReusableQuery query) {
        return QUERY_BYTES + query.heapBytes();
    }

    private boolean makeRoom(ReusableQuery query, long entryBytes) {
        long capacity = memory.capacity();
        long bytes = entryBytes + fixedBytes(query);
        if (bytes > capacity / 4) return false;
        while (memory.usedBytes() + bytes > capacity) {
            Map.Entry<Key, Slot> oldest = slots.firstEntry();
            Share own = shares.get(query);
            Share largest = sharesBySize.last();
            if (nanoClock.getAsLong() - oldest.getValue().usedAtNanos > IDLE_AFTER.toNanos())
                remove(oldest.getKey());
            else if (largest.bytes > (own == null ? 0 : own.bytes) + bytes)
                remove(largest.keys.getFirst());
            else return false;
        }
        return true;
    }

    private void remove(Key key) {
        Slot slot = slots.remove(key);
        if (slot == null) return;
        Share share = slot.share;
        share.keys.remove(key);
        resize(share, share.keys.isEmpty() ? -share.bytes : -ENTRY_BYTES - slot.result.heapBytes());
    }

    private void resize(Share share, long moreBytes) {
        sharesBySize.remove(share);
        share.bytes += moreBytes;
        if (share.keys.isEmpty()) shares.remove(share.query);
        else sharesBySize.add(share);
        // The pool can call evict, so this comes last.
        memory.add(moreBytes);
    }

    private synchronized void evict(long bytes) {
        long target = memory.usedBytes() - bytes;
        while (!slots.isEmpty() && memory.usedBytes() > target) remove(slots.firstEntry().getKey());
    }

    synchronized long usedBytes() {
        return memory.usedBytes();
    }
}
