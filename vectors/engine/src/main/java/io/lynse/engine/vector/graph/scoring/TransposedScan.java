package io.lynse.engine.vector.graph.scoring;

import static io.lynse.engine.vector.graph.scoring.TransposedKernel.ROWS;

import io.lynse.engine.vector.kernels.ScanPacer;

import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

/**
 * The first step of a {@link CodeScan}, on {@link TransposedCodes}. Not thread-safe.
 *
 * <p>The second step reads scattered memory, so it should get few rows. A row goes there at once
 * only if its estimate is among the best so far. Other rows that the bound cannot exclude are
 * <em>deferred</em>, and most of them are excluded by the tighter threshold at the end.
 */
final class TransposedScan {

    /** The number of rows that the second step receives together, so that cache misses overlap. */
    static final int BATCH = 32;

    private static final int DEFERRED_MAX = 4_096;

    /** The second step. */
    interface Refiner {

        /** Scores rows with all digits, and returns the closeness that later rows need. */
        float refine(int[] rows, int[] highDots, int count);
    }

    private final TransposedCodes codes;
    private final @Nullable Bits live;
    private final float[] factors;
    private final Refiner refiner;

    private final int[] dots = new int[ROWS];
    private final float[] bounds = new float[ROWS];

    private final int[] pendingRows = new int[BATCH];
    private final int[] pendingDots = new int[BATCH];
    private int pendingCount;

    private final int[] deferredPositions;
    private final int[] deferredDots;
    private final float[] deferredBounds;
    private int deferredCount;

    private float threshold;

    /**
     * @param live the live rows, or null if all rows are live
     * @param factors the query's factor for each term of a row
     */
    TransposedScan(TransposedCodes codes, @Nullable Bits live, float[] factors, Refiner refiner) {
        this.codes = codes;
        this.live = live;
        this.factors = factors;
        this.refiner = refiner;
        int capacity = Math.min(DEFERRED_MAX, codes.size() / 4) + ROWS;
        deferredPositions = new int[capacity];
        deferredDots = new int[capacity];
        deferredBounds = new float[capacity];
    }

    /** Passes every live row that can reach the threshold to the second step. */
    void run(TransposedKernel kernel, float initialThreshold, ScanPacer pacer) {
        threshold = initialThreshold;
        for (int block = 0; block < Math.ceilDiv(codes.size(), ROWS); block++) {
            pacer.spend(ROWS);
            codes.multiply(kernel, block, dots);
            route(
                    block,
                    TransposedKernel.combine(dots, codes.terms(block), factors, threshold, bounds));
            if (deferredCount + ROWS > deferredBounds.length) drainDeferred();
        }
        drainDeferred();
        refinePending();
    }

    /** Adds the given rows of a block to the pending or the deferred rows. */
    private void route(int block, long kept) {
        float[] terms = codes.terms(block);
        int first = block * ROWS;
        long present = -1L >>> -Math.min(ROWS, codes.size() - first);
        for (long rest = kept & present; rest != 0; rest &= rest - 1) {
            int i = Long.numberOfTrailingZeros(rest);
            float margin = factors[TransposedCodes.ERROR] * terms[TransposedCodes.ERROR * ROWS + i];
            if (bounds[i] - margin < threshold) {
                deferredPositions[deferredCount] = first + i;
                deferredDots[deferredCount] = dots[i];
                deferredBounds[deferredCount++] = bounds[i];
            } else {
                addPending(first + i, dots[i]);
            }
        }
        if (pendingCount >= BATCH / 4) refinePending();
    }

    private void drainDeferred() {
        refinePending();
        for (int i = 0; i < deferredCount; i++) {
            if (!(deferredBounds[i] < threshold)) addPending(deferredPositions[i], deferredDots[i]);
        }
        deferredCount = 0;
    }

    private void addPending(int position, int dot) {
        int row = codes.row(position);
        if (live != null && !live.get(row)) return;
        pendingRows[pendingCount] = row;
        pendingDots[pendingCount++] = dot;
        if (pendingCount == BATCH) refinePending();
    }

    private void refinePending() {
        if (pendingCount > 0) threshold = refiner.refine(pendingRows, pendingDots, pendingCount);
        pendingCount = 0;
    }
}
