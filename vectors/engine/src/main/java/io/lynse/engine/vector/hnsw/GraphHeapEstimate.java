package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.graph.Links;

/**
 * Estimates the heap that a graph build uses. The neighbor lists have a fixed size, and vectors and
 * codes are off-heap, so the data and its dimension do not matter. {@code GraphHeapEstimateIT}
 * builds a graph close to the bound.
 */
public final class GraphHeapEstimate {

    /**
     * The working arrays per row: at most eight ints, for representatives, renumbering, the
     * insertion order, incoming links and the reachability tree or the file offsets. The rest
     * covers flags, and one bit per thread for visited nodes.
     */
    private static final long WORK_BYTES = 48;

    private GraphHeapEstimate() {}

    /**
     * @param m the maximum number of links per node on the upper levels, at least 1
     */
    public static long bytes(long rows, int m) {
        return Links.heapBytes(rows, m) + rows * WORK_BYTES;
    }

    /** Returns about how many rows a build can link in the given heap. */
    public static long rows(long heapBytes, int m) {
        return heapBytes / bytes(1, m);
    }
}
