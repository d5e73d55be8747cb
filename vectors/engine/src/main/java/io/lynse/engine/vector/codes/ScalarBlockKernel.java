package io.lynse.engine.vector.codes;

/** The kernel for a JVM without a compiled Vector API. */
final class ScalarBlockKernel implements BlockKernel {

    @Override
    public void lookUp(byte[] block, byte[] tables, float[] sums) {
        for (int row = 0; row < ROWS; row++) {
            int sum = 0;
            int table = 0;
            for (int at = BlockKernel.position(row); at < block.length; at += ROWS) {
                sum += tables[table + (block[at] & 15)];
                sum += tables[table + TABLE_SIZE + (block[at] >> 4 & 15)];
                table += 2 * TABLE_SIZE;
            }
            sums[row] = (float) sum;
        }
    }

    @Override
    public void multiply(byte[] block, int[] query, float[] sums) {
        for (int row = 0; row < ROWS; row++) {
            int position = BlockKernel.position(row);
            int sum = 0;
            for (int i = 0; i < query.length; i++) sum += block[i * ROWS + position] * query[i];
            sums[row] = (float) sum;
        }
    }

    @Override
    public long select(
            ScoreEstimator estimator, float[] sums, float[] factors, int block, float threshold) {
        long selected = 0;
        for (int row = 0; row < ROWS; row++) {
            if (estimator.upperBound(sums, factors, block, row) >= threshold) selected |= 1L << row;
        }
        return selected;
    }
}
