package io.lynse.engine.vector.codes;

import io.lynse.engine.vector.kernels.ScanKernels;

import java.lang.foreign.MemorySegment;

/**
 * Scores blocks of 64 codes. A block is transposed: it has one <em>column</em> of 64 bytes for each
 * byte of the code, so each SIMD lane is a row. All implementations return the same results.
 */
interface BlockKernel {

    int ROWS = 64;
    int TABLE_SIZE = 16;

    /** The largest table entry. The sum of two entries fits in a byte. */
    int ENTRY_MAX = 127;

    static BlockKernel of(ScanKernels kernels) {
        return kernels == ScanKernels.SIMD ? new SimdBlockKernel() : new ScalarBlockKernel();
    }

    /**
     * Returns the position of a row in a column. The n-th bytes of all 32-bit lanes belong to 16
     * consecutive rows, so a kernel can widen them with shifts and store them in row order.
     */
    static int position(int row) {
        return row % 16 * 4 + row / 16;
    }

    /**
     * Sums, for each row, the table entries that its nibbles select.
     *
     * @param tables a table for the low and one for the high nibble of each column, followed by
     *     {@link #ROWS} bytes of padding
     */
    void lookUp(MemorySegment blocks, long offset, int columns, byte[] tables, float[] sums);

    /** Computes the inner product of each row's signed bytes with the query. */
    void multiply(MemorySegment blocks, long offset, int[] query, float[] sums);

    /**
     * Returns one bit for each row whose {@link ScoreEstimator#upperBound} reaches the threshold.
     */
    long select(
            ScoreEstimator estimator,
            float[] sums,
            MemorySegment blocks,
            long factors,
            float threshold);
}
