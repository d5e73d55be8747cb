package io.lynse.streams.summary;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** A set of keys that discards all of them once it exceeds a limit. Not thread-safe. */
final class BoundedKeys {
    private final int limit;
    private int[] keys = new int[256];
    private int size;
    private boolean exceeded;

    BoundedKeys(int limit) {
        this.limit = limit;
    }

    /** Includes the copies that growing, sorting and writing the keys need. */
    long heapBytesMax() {
        return 4L * limit * Integer.BYTES;
    }

    void add(int key) {
        if (exceeded) return;
        keys[size++] = key;
        if (size < keys.length) return;
        if (size >= 2 * limit) removeDuplicates();
        else keys = Arrays.copyOf(keys, 2 * Math.min(size, limit));
    }

    /** Returns the distinct keys in ascending order, or null if there are too many. */
    int @Nullable [] sorted() {
        removeDuplicates();
        return exceeded ? null : Arrays.copyOf(keys, size);
    }

    private void removeDuplicates() {
        Arrays.sort(keys, 0, size);
        int distinct = 0;
        for (int i = 0; i < size; i++)
            if (distinct == 0 || keys[i] != keys[distinct - 1]) keys[distinct++] = keys[i];
        size = distinct;
        exceeded |= size > limit;
    }
}
