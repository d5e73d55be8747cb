package io.lynse.engine.vector.codes;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** The kernel for a JVM without a compiled Vector API. */
final class ScalarBlockKernel implements BlockKernel {

    @Override
    public void lookUp(
            MemorySegment blocks, long offset, int columns, byte[] tables, float[] sums) {
        for (int row = 0; row < ROWS; row++) {
            int sum = 0;
            int table = 0;
            for (int at = BlockKernel.position(row); at < columns * ROWS; at += ROWS) {
                int code = blocks.get(ValueLayout.JAVA_BYTE, offset + at);
                sum += tables[table + (code & 15)];
                sum += tables[table + TABLE_SIZE + (code >> 4 & 15)];
                table += 2 * TABLE_SIZE;
            }
            sums[row] = (float) sum;
        }
    }

    @Override
    public void multiply(MemorySegment blocks, long offset, int[] query, float[] sums) {
        for (int row = 0; row < ROWS; row++) {
            int position = BlockKernel.position(row);
            int sum = 0;
            for (int i = 0; i < query.length; i++)
                sum +=
                        blocks.get(ValueLayout.JAVA_BYTE, offset + position + (long) i * ROWS)
                                * query[i];
            sums[row] = (float) sum;
        }
    }

    @Override
    public long select(
            ScoreEstimator estimator,
            float[] sums,
            MemorySegment blocks,
            long factors,
            float threshold) {
        long selected = 0;
        for (int row = 0; row < ROWS; row++) {
            if (estimator.upperBound(sums, blocks, factors, row) >= threshold)
                selected |= 1L << row;
        }
        return selected;
    }
}
