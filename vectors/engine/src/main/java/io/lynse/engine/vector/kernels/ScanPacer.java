package io.lynse.engine.vector.kernels;

import io.lynse.compute.ComputePool;

/**
 * Calls {@link ComputePool#checkpoint} in a loop over vectors, rarely enough that reading the clock
 * costs nothing. Not thread-safe.
 */
public final class ScanPacer {

    /** This takes from 10 microseconds with a kernel to a few milliseconds without one. */
    private static final int COMPONENTS_PER_CHECKPOINT = 1 << 19;

    /** The fixed cost of a row, in components. */
    private static final int ROW_COMPONENTS = 32;

    private final int rowsPerCheckpoint;
    private long rows;

    public ScanPacer(int dimension) {
        rowsPerCheckpoint = COMPONENTS_PER_CHECKPOINT / (ROW_COMPONENTS + dimension);
    }

    /** Counts comparisons of a row with a query. */
    public void spend(long comparisons) {
        rows += comparisons;
        if (rows < rowsPerCheckpoint) return;
        rows = 0;
        ComputePool.checkpoint();
    }
}
