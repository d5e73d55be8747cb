package io.lynse.engine.memtable;

import java.util.function.IntConsumer;

/**
 * A sparse array of non-negative ints. Values are stored in pages of 64 that are allocated on first
 * use, so an unused index costs at most half a byte. Only one thread may write. Readers need no
 * lock, and see at least the values that were set before their view was published.
 */
final class SparseInts {

    static final int NONE = -1;

    private static final int SHIFT = 6;
    private static final int PAGE_SIZE = 1 << SHIFT;

    // Stores value + 1, with 0 for none. A new page is therefore valid even if a reader sees it
    // early.
    private final int[][] pages;

    SparseInts(int size) {
        pages = new int[(size + PAGE_SIZE - 1) >>> SHIFT][];
    }

    void set(int index, int value) {
        int[] page = pages[index >>> SHIFT];
        if (page == null) pages[index >>> SHIFT] = page = new int[PAGE_SIZE];
        page[index & PAGE_SIZE - 1] = value + 1;
    }

    int get(int index) {
        int[] page = pages[index >>> SHIFT];
        return page == null ? NONE : page[index & PAGE_SIZE - 1] - 1;
    }

    /** Visits the indexes that have a value. */
    void forEachIndex(IntConsumer action) {
        for (int number = 0; number < pages.length; number++) {
            int[] page = pages[number];
            for (int i = 0; page != null && i < PAGE_SIZE; i++) {
                if (page[i] != 0) action.accept((number << SHIFT) + i);
            }
        }
    }
}
