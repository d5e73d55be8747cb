package io.lynse.engine.vector.codes;

/**
 * Converts the sums of a kernel to estimated scores for one query. A block has three factors per
 * row, stored as three runs of 64: the scale of the code, the bias, and the error. The factors of
 * all blocks share one array, so that the CPU prefetches them.
 *
 * @param step the value of one unit of a sum
 * @param base the value of the sum 0
 */
record ScoreEstimator(float step, float base, float biasWeight, float errorWeight) {

    static final int FACTORS = 3;
    static final int BLOCK_FACTORS = FACTORS * BlockKernel.ROWS;
    static final int BIAS = BlockKernel.ROWS;
    static final int ERROR = 2 * BlockKernel.ROWS;

    float estimate(float[] sums, float[] factors, int block, int row) {
        int at = block * BLOCK_FACTORS + row;
        return (sums[row] * step + base) * factors[at] + factors[at + BIAS] * biasWeight;
    }

    /** Returns a value that the true score exceeds only rarely. */
    float upperBound(float[] sums, float[] factors, int block, int row) {
        return estimate(sums, factors, block, row)
                + factors[block * BLOCK_FACTORS + ERROR + row] * errorWeight;
    }
}
