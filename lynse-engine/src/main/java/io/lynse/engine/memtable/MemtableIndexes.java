package io.lynse.engine.memtable;

import java.lang.ref.SoftReference;
import java.util.LinkedHashMap;
import java.util.function.Supplier;

/**
 * The most recently used indexes that searches have derived from one memtable. They are outside the
 * memtable budget, so they are softly referenced and cannot exhaust the heap. Thread-safe.
 */
public final class MemtableIndexes {
    private static final int INDEXES_MAX = 4;

    private final LinkedHashMap<Object, SoftReference<Object>> byKey = new LinkedHashMap<>();

    MemtableIndexes() {}

    /**
     * Returns the index for a key.
     *
     * @param empty creates an empty index if there is none
     */
    public synchronized <T> T get(Object key, Class<T> type, Supplier<T> empty) {
        SoftReference<Object> reference = byKey.get(key);
        Object index = reference == null ? null : reference.get();
        if (reference == null || index == null) {
            index = empty.get();
            reference = new SoftReference<>(index);
        }
        byKey.putLast(key, reference);
        if (byKey.size() > INDEXES_MAX) byKey.pollFirstEntry();
        return type.cast(index);
    }
}
