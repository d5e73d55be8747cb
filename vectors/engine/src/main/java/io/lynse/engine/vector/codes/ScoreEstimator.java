package io.lynse.engine.vector.codes;

import java.lang.foreign.MemorySegment;

/**
 * Converts the sums of a kernel to estimated scores for one query. A block has three factors per
 * row, stored as three runs of 64: the scale of the code, the bias, and the error. They follow the
 * codes of the block, at the byte offset {@code factors}.
 *
 * @param step the value of one unit of a sum
 * @param base the value of the sum 0
 */
record ScoreEstimator(float step, float base, float biasWeight, float errorWeight) {

    static final int FACTORS = 3;
    static final int BLOCK_FACTORS = FACTORS * BlockKernel.ROWS;
    static final int BLOCK_BYTES = BLOCK_FACTORS * Float.BYTES;
    static final int BIAS = BlockKernel.ROWS;
    static final int ERROR = 2 * BlockKernel.ROWS;

    float estimate(float[] sums, MemorySegment blocks, long factors, int row) {

        return (sums[row] * step + base) * factor(blocks, factors, row)
                + factor(blocks, factors, row + BIAS) * biasWeight;
    }

    /** Returns a value that the true score exceeds only rarely. */
    float upperBound(float[] sums, MemorySegment blocks, long factors, int row) {
        return estimate(sums, blocks, factors, row)
                + factor(blocks, factors, row + ERROR) * errorWeight;
    }

    private static float factor(MemorySegment blocks, long factors, int index) {
        return blocks.get(CodeInput.FLOAT, factors + (long) index * Float.BYTES);
    }
}
