package io.lynse.engine.index.hnsw;

/**
 * Estimates an upper bound for the heap that Lucene uses to build a graph, assuming that every
 * neighbor list is full.
 *
 * <p>A node has one list with 2m + 1 entries on level 0, and one with m + 1 entries on each of its
 * upper levels. Its top level is the floor of an exponential variable with mean 1/ln m, so it has
 * 1/(m - 1) upper levels on average. That is almost none for the default m of 16, and one for m =
 * 2. {@code GraphHeapEstimateIT} builds a graph close to the bound.
 *
 * <p>These are the measured and estimated bytes per row for {@code HnswGraphBuilder} on 50,000
 * random vectors: 296 and 314 for m = 1, 383 and 408 for m = 2, 290 and 328 for m = 4, and 357 and
 * 475 for m = 16. In the last case, the lists were 60% full.
 *
 * <p>With a heap of 32 GB or more, references take eight bytes, which adds about one seventh. The
 * half of the heap that builds may not use absorbs this. Lucene copies vectors from file to file,
 * so their dimension does not matter.
 */
final class GraphHeapEstimate {

    /**
     * The overhead per node: the graph's reference, the array of its lists, and one entry each in
     * the ordinal map and the file offset table.
     */
    private static final long NODE_BYTES = 40;

    /**
     * The overhead per neighbor list: the list, its two arrays with their wrappers, and its memory
     * accounting. Assumes four-byte references.
     */
    private static final long LIST_BYTES = 152;

    /** One neighbor's node id and score. */
    private static final long LINK_BYTES = Integer.BYTES + Float.BYTES;

    private GraphHeapEstimate() {}

    /**
     * @param m the maximum number of links per node on the upper levels, at least 1
     */
    static long bytes(long rows, int m) {
        // For m = 1, Lucene uses 1 instead of ln m.
        double upperLevels = m == 1 ? 1 / (Math.E - 1) : 1.0 / (m - 1);
        double nodeBytes = NODE_BYTES + listBytes(2L * m + 1) + upperLevels * listBytes(m + 1L);
        return Math.round(rows * nodeBytes);
    }

    private static long listBytes(long links) {
        return LIST_BYTES + links * LINK_BYTES;
    }
}
