package io.lynse.streams.segment;

import io.lynse.memory.MemoryAccount;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Bounds the {@link IdFilters} of local chunks to half of an account. Thread-safe.
 *
 * <p>The filters of a new segment evict the oldest filters. A lookup fills only free space, because
 * a lookup over more chunks than the cache holds would otherwise read every whole filter each time.
 */
final class IdFilterCache {
    /** Exceeds the filters of a typical chunk, which take 12 KiB per id field. */
    private static final int MARGIN_BYTES = 256 << 10;

    /** Holds the filters of one chunk. Reading a slot takes no lock. */
    static final class Slot {
        private volatile @Nullable IdFilters filters;

        /** Returns a slot that is never filled. */
        static Slot disabled() {
            var slot = new Slot();
            slot.filters = IdFilters.NONE;
            return slot;
        }

        /** Returns null if the filters are not loaded. */
        @Nullable IdFilters filters() {
            return filters;
        }
    }

    private final MemoryAccount memory;

    /** Oldest first. */
    private final SequencedSet<Slot> filled = new LinkedHashSet<>();

    private volatile long usedBytes;

    IdFilterCache(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Returns whether a lookup may load filters. The margin keeps it from evicting others. */
    boolean hasRoom() {
        return isBelow(memory.bytesMax()) && isBelow(memory.capacity());
    }

    private boolean isBelow(long accountBytes) {
        return usedBytes + MARGIN_BYTES <= accountBytes / 2;
    }

    /** Fills an empty slot, and evicts the oldest filters if the cache then exceeds its limit. */
    synchronized void put(Slot slot, IdFilters filters) {
        if (slot.filters != null) return;
        slot.filters = filters;
        if (filters.isEmpty()) return;
        filled.add(slot);
        usedBytes += filters.heapBytes();
        memory.add(filters.heapBytes());
        evict(usedBytes - memory.capacity() / 2);
    }

    /** Frees at least the given bytes, or all filters. */
    synchronized void evict(long bytes) {
        long target = usedBytes - bytes;
        while (usedBytes > target && !filled.isEmpty()) remove(filled.getFirst());
    }

    synchronized void remove(Slot slot) {
        IdFilters filters = slot.filters;
        if (filters == null || !filled.remove(slot)) return;
        slot.filters = null;
        usedBytes -= filters.heapBytes();
        memory.release(filters.heapBytes());
    }
}
