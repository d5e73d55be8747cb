package io.lynse.engine.vector.codes;

import static io.lynse.engine.vector.codes.BlockKernel.ROWS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Random;

class BlockKernelTest {

    private final Random random = new Random(1);
    private final BlockKernel simd = new SimdBlockKernel();
    private final BlockKernel scalar = new ScalarBlockKernel();
    private final float[] expected = new float[ROWS];
    private final float[] actual = new float[ROWS];

    @ParameterizedTest
    @ValueSource(ints = {1, 48, 256, 257, 1_500})
    void bothKernelsSumTheSameTableEntries(int columns) {
        var tables = new byte[columns * 2 * BlockKernel.TABLE_SIZE + ROWS];
        // Large entries make the 16-bit sums overflow if a pass is too long.
        for (int i = 0; i < tables.length; i++) {
            tables[i] = (byte) (BlockKernel.ENTRY_MAX - random.nextInt(4));
        }
        MemorySegment block = block(columns);

        scalar.lookUp(block, ROWS, columns, tables, expected);
        simd.lookUp(block, ROWS, columns, tables, actual);

        assertThat(actual).isEqualTo(expected);
    }

    @Test
    void bothKernelsComputeTheSameProductsAndSelectTheSameRows() {
        int[] query = random.ints(40, -1_023, 1_024).toArray();
        MemorySegment block = block(query.length);
        var factors = new float[2 * ScoreEstimator.BLOCK_FACTORS];
        for (int i = 0; i < factors.length; i++) factors[i] = random.nextFloat();
        var estimator = new ScoreEstimator(1e-5f, -1, 0.5f, 2);

        scalar.multiply(block, ROWS, query, expected);
        simd.multiply(block, ROWS, query, actual);

        assertThat(actual).isEqualTo(expected);
        long selected =
                simd.select(
                        estimator,
                        actual,
                        MemorySegment.ofArray(factors),
                        ScoreEstimator.BLOCK_BYTES,
                        0.7f);
        assertThat(selected)
                .isEqualTo(
                        scalar.select(
                                estimator,
                                expected,
                                MemorySegment.ofArray(factors),
                                ScoreEstimator.BLOCK_BYTES,
                                0.7f));
        assertThat(Long.bitCount(selected)).isBetween(1, ROWS - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 384, 504, 520})
    void theRotationKeepsTheLengthAndSpreadsOneComponentOverAll(int dimension) {
        var rotation = new RandomRotation(dimension);
        var vector = new float[dimension];
        for (int axis : new int[] {0, dimension / 2, dimension - 1}) {
            Arrays.fill(vector, 0);
            vector[axis] = 1;

            rotation.apply(vector);

            assertThat(VectorMath.norm(vector)).isCloseTo(1, within(1e-5));
            for (float component : vector) {
                assertThat(component * component).isLessThan(25f / dimension);
            }
        }
    }

    private MemorySegment block(int columns) {
        var block = new byte[ROWS + columns * ROWS];
        random.nextBytes(block);
        return MemorySegment.ofArray(block);
    }
}
