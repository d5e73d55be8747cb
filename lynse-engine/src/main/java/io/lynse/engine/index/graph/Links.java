package io.lynse.engine.index.graph;

import java.util.Arrays;

/**
 * The neighbor lists of an HNSW graph in flat arrays. Nodes are row numbers, and a row need not be
 * a node. A list is its length followed by its fixed capacity: 2m on level 0, and m above.
 *
 * <p>Any number of threads may read. Threads may change the lists of different nodes at the same
 * time, if no thread reads those lists.
 */
public final class Links {

    /** The top level of a row that is not a node, and the entry node of an empty graph. */
    public static final int NONE = -1;

    /** Level 0 is split into pages of 1,024 lists, so that it needs no contiguous heap. */
    private static final int PAGE_SHIFT = 10;

    private static final int PAGE_ROWS = 1 << PAGE_SHIFT;
    private static final int[] NO_LISTS = {};
    private static final int ARRAY_HEADER_BYTES = 24;

    private final int m;
    private final int[][] pages;
    private final int[][] upperLists;
    private final byte[] topLevels;
    private int entry = NONE;

    /** Creates a graph without nodes. */
    public Links(int rows, int m) {
        this.m = m;
        pages = new int[Math.ceilDiv(rows, PAGE_ROWS)][];
        Arrays.setAll(
                pages, page -> new int[Math.min(PAGE_ROWS, rows - page * PAGE_ROWS) * (2 * m + 1)]);
        upperLists = new int[rows][];
        Arrays.fill(upperLists, NO_LISTS);
        topLevels = new byte[rows];
        Arrays.fill(topLevels, (byte) NONE);
    }

    /** Returns the expected heap size of a graph, with eight-byte references. */
    public static long heapBytes(long rows, int m) {
        // A node has 1/(m - 1) upper levels on average. For m = 1, levels are drawn as for m = e.
        double upperLevels = 1 / (m == 1 ? Math.E - 1 : m - 1);
        double upperBytes = upperLevels * (ARRAY_HEADER_BYTES + (m + 1L) * Integer.BYTES);
        return Math.round(rows * ((2L * m + 1) * Integer.BYTES + Long.BYTES + 1 + upperBytes));
    }

    public int rows() {
        return topLevels.length;
    }

    public int m() {
        return m;
    }

    /** Returns the node at which searches start, or {@link #NONE}. */
    public int entry() {
        return entry;
    }

    /** Returns the highest level of a node, or {@link #NONE} if the row is not a node. */
    public int topLevel(int row) {
        return topLevels[row];
    }

    public boolean contains(int row) {
        return topLevels[row] != NONE;
    }

    /**
     * Adds a node without links, or raises its top level. The entry node is always the lowest row
     * on the highest level, which is how Lucene's file format identifies it.
     */
    public void add(int node, int topLevel) {
        topLevels[node] = (byte) topLevel;
        if (topLevel > 0) upperLists[node] = Arrays.copyOf(upperLists[node], topLevel * (m + 1));
        if (entry == NONE
                || topLevel > topLevels[entry]
                || (topLevel == topLevels[entry] && node < entry)) {
            entry = node;
        }
    }

    public int capacity(int level) {
        return level == 0 ? 2 * m : m;
    }

    /** Returns a copy of a neighbor list. */
    public int[] neighbors(int level, int node) {
        int[] array = array(level, node);
        int offset = offset(level, node);
        return Arrays.copyOfRange(array, offset + 1, offset + 1 + array[offset]);
    }

    /** Replaces a neighbor list with the first {@code count} given nodes, which must fit. */
    public void set(int level, int node, int[] neighbors, int count) {
        if (count > capacity(level)) {
            throw new IllegalArgumentException(count + " neighbors do not fit on level " + level);
        }
        int[] array = array(level, node);
        int offset = offset(level, node);
        array[offset] = count;
        System.arraycopy(neighbors, 0, array, offset + 1, count);
    }

    /** Adds a link unless it exists. Returns false if it does not exist and the list is full. */
    boolean tryLink(int level, int node, int neighbor) {
        int[] array = array(level, node);
        int offset = offset(level, node);
        int count = array[offset];
        for (int i = 1; i <= count; i++) {
            if (array[offset + i] == neighbor) return true;
        }
        if (count == capacity(level)) return false;
        array[offset + count + 1] = neighbor;
        array[offset] = count + 1;
        return true;
    }

    /** Returns the array that holds a list, which starts at {@link #offset}. */
    int[] array(int level, int node) {
        return level == 0 ? pages[node >>> PAGE_SHIFT] : upperLists[node];
    }

    int offset(int level, int node) {
        return level == 0 ? (node & (PAGE_ROWS - 1)) * (2 * m + 1) : (level - 1) * (m + 1);
    }
}
