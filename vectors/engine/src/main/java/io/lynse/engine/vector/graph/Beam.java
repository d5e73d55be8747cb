package io.lynse.engine.vector.graph;

import org.apache.lucene.util.ArrayUtil;

/**
 * The nearest nodes of a traversal, as sorted {@link BeamSearch#key keys}. It is also the queue of
 * the nodes to expand. One sorted array causes far fewer branch mispredictions than two heaps. Not
 * thread-safe.
 */
final class Beam {

    /** Greater than every key. */
    static final long NO_KEY = Long.MAX_VALUE;

    /** Keys leave their lowest bit free for this flag. */
    private static final long EXPANDED = 1;

    /** Up to this width, one pass is faster than a binary search and a copy. */
    private static final int LINEAR_WIDTH_MAX = 128;

    private long[] keys = new long[0];
    private int width;
    private int size;

    /** The rank of the nearest node that is not expanded, or the size. */
    private int next;

    /** Removes all nodes, and sets the number of nodes to keep. */
    void reset(int newWidth) {
        keys = ArrayUtil.growNoCopy(keys, newWidth + 1);
        width = newWidth;
        size = 0;
        next = 0;
    }

    int size() {
        return size;
    }

    long get(int rank) {
        return keys[rank] & ~EXPANDED;
    }

    /** Returns the key that a node must be below to enter the beam. */
    long bound() {
        return size < width ? NO_KEY : keys[size - 1];
    }

    /** Adds a node. If the beam was full, removes the farthest node, which may be the new one. */
    void add(long key) {
        int rank = width <= LINEAR_WIDTH_MAX ? shiftLinearly(key) : shiftAfterSearch(key);
        keys[rank] = key;
        size = Math.min(size + 1, width);
        next = Math.min(next, rank);
    }

    /** Moves the greater keys up by one, and returns the free rank. */
    private int shiftLinearly(long key) {
        int rank = size;
        for (; rank > 0 && keys[rank - 1] > key; rank--) keys[rank] = keys[rank - 1];
        return rank;
    }

    private int shiftAfterSearch(long key) {
        int rank = 0;
        // This binary search has no branch that depends on the keys. Halving them avoids overflow.
        for (int length = size; length > 0; length >>= 1) {
            int isBelow = (int) (((keys[rank + (length >> 1)] >> 1) - (key >> 1)) >> 63);
            rank += isBelow & ((length + 1) >> 1);
        }
        System.arraycopy(keys, rank, keys, rank + 1, size - rank);
        return rank;
    }

    /** Returns the key of the nearest node that is not expanded, or {@link #NO_KEY}. */
    long peek() {
        return next < size ? keys[next] : NO_KEY;
    }

    /** Marks the node of {@link #peek} as expanded. */
    void advance() {
        keys[next] |= EXPANDED;
        while (next < size && (keys[next] & EXPANDED) != 0) next++;
    }
}
