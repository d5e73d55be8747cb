package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Random;

class DotKernelsTest {

    private static final int G = Lanes.GROUP_ROWS;

    @ParameterizedTest(name = "{0} components")
    @ValueSource(ints = {8, 16, 24, 64, 384, 1032})
    void matchesScalarDotProduct(int components) {
        check(components, new Random(components), false);
    }

    /**
     * Uses the largest codes with the same sign, so that the sum of a block comes as close as
     * possible to overflowing a short.
     */
    @ParameterizedTest(name = "{0} components")
    @ValueSource(ints = {8, 384, 131_072})
    void doesNotOverflowAtTheLargestCodes(int components) {
        check(components, new Random(components), true);
    }

    private static void check(int components, Random random, boolean extreme) {
        try (var arena = Arena.ofConfined()) {
            MemorySegment memory = arena.allocate((long) components * G + G, 64);
            byte[][] rows = new byte[G][components];
            for (int row = 0; row < G; row++) {
                byte sign = (byte) (row % 2 == 0 ? 127 : -127);
                int lane = row < G / 2 ? 2 * row : 2 * (row - G / 2) + 1;
                for (int i = 0; i < components; i++) {
                    rows[row][i] = extreme ? sign : (byte) (random.nextInt(255) - 127);
                    memory.set(ValueLayout.JAVA_BYTE, G + (long) i * G + lane, rows[row][i]);
                }
            }
            // Seven queries need one tile of each size.
            short[][] queries = new short[7][components];
            for (int q = 0; q < queries.length; q++) {
                for (int block = 0; block < components; block += DotKernels.BLOCK) {
                    for (int unit = 0; unit < DotKernels.BLOCK_SUM_MAX; unit++) {
                        int i = block + random.nextInt(1 + q + q / 6);
                        boolean negative = (extreme ? q : q + i) % 2 == 0;
                        queries[q][i] = (short) (queries[q][i] + (negative ? -1 : 1));
                    }
                }
            }
            int[] dots = new int[DotKernels.TILE * G];
            int q = 0;
            for (DotKernels.Tile tile : DotKernels.tiles(queries)) {
                DotKernels.dots(memory, G, tile, dots);
                for (int slot = 0; slot < tile.queries(); slot++, q++) {
                    for (int row = 0; row < G; row++) {
                        int expected = 0;
                        for (int i = 0; i < components; i++)
                            expected += rows[row][i] * queries[q][i];
                        assertThat(dots[slot * G + row])
                                .as("query %d row %d", q, row)
                                .isEqualTo(expected);
                    }
                }
            }
            assertThat(q).isEqualTo(queries.length);
        }
    }
}
