package io.lynse.engine.memtable;

import java.util.LinkedHashMap;
import java.util.function.Supplier;

/** The most recently used indexes that searches have derived from one memtable. Thread-safe. */
public final class MemtableIndexes {

    private static final int INDEXES_MAX = 8;

    /** An index that reserves its own memory. */
    public interface Index {
        /** Releases the memory without blocking. A running search may still use the index. */
        void discard();
    }

    private final LinkedHashMap<Object, Index> byKey = new LinkedHashMap<>();

    MemtableIndexes() {}

    /**
     * Returns the index for a key.
     *
     * @param empty creates an empty index if there is none
     */
    public synchronized <T extends Index> T get(Object key, Class<T> type, Supplier<T> empty) {
        Index index = byKey.get(key);
        if (index == null) index = empty.get();
        byKey.putLast(key, index);
        if (byKey.size() > INDEXES_MAX) byKey.pollFirstEntry().getValue().discard();
        return type.cast(index);
    }

    /** Discards all indexes. No search may use the memtable any more. */
    synchronized void discardAll() {
        byKey.values().forEach(Index::discard);
        byKey.clear();
    }
}
