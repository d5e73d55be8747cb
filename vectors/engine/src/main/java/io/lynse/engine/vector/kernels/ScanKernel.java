package io.lynse.engine.vector.kernels;

import java.lang.foreign.MemorySegment;

/**
 * Compares a block of stored vectors with several queries in float32. Every (row, query) pair is
 * summed in the same order regardless of the row's position, so equal vectors get equal results.
 * The error, relative to the exact sum of the absolute products (or of the squares), is at most
 * {@link #errorBound}. Not thread-safe.
 */
public interface ScanKernel {

    /**
     * Computes the inner product of each row with each query.
     *
     * @param rows consecutive rows of the element type that was passed to {@link
     *     ScanKernels#newKernel}
     * @param from the byte offset of the first row
     * @param count the number of rows
     * @param queries vectors with the same dimension as the rows
     * @param out one array per query, with at least {@code count} elements
     */
    void innerProducts(MemorySegment rows, long from, int count, float[][] queries, float[][] out);

    /**
     * Computes squared Euclidean distances. The parameters are the same as for {@link
     * #innerProducts}.
     */
    void squaredDistances(
            MemorySegment rows, long from, int count, float[][] queries, float[][] out);

    /**
     * Returns the relative error bound n u / (1 - n u) plus a small margin. It holds for any
     * summation order. See Higham, "Accuracy and Stability of Numerical Algorithms", section 3.1.
     */
    static double errorBound(int dimension) {
        double n = (dimension + 8) * 0x1p-24;
        return n / (1 - n);
    }
}
