package io.lynse.engine.memtable;

/** A sparse array of non-negative ints. Values are stored in pages of 64 that are allocated on first use, so an unused index costs at most half a byte. Only one thread may write. Readers need no lock, and see at least the values that were set before their view was published. */
final class SparseInts {

    static final int NONE = -1;

    private static final int SHIFT = 6;
    private static final int PIECE = 1 << SHIFT;

    private final int[][] pieces; // Stores value + 1, with 0 for none. A new page is therefore valid even if a reader sees it early.

    SparseInts(int size) {
        pieces = new int[(size + PIECE - 1) >>> SHIFT][];
    }

    void set(int at, int number) {
        int[] piece = pieces[at >>> SHIFT];
        if (piece == null) pieces[at >>> SHIFT] = piece = new int[PIECE];
        piece[at & PIECE - 1] = number + 1;
    }

    int get(int at) {
        int[] piece = pieces[at >>> SHIFT];
        return piece == null ? NONE : piece[at & PIECE - 1] - 1;
    }
}
