package io.lynse.engine.vector.graph.scoring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

class CodeKernelTest {

    @ParameterizedTest
    @ValueSource(ints = {64, 192, 384, 512, 576, 1_536})
    void productsAreExactForTheLargestQueriesAndDigits(int dimension) {
        var random = new Random(dimension);
        int max = CodeKernel.CODE_MAX;
        List<short[]> rows =
                List.of(
                        row(dimension, _ -> max),
                        row(dimension, _ -> -max),
                        row(dimension, _ -> -8),
                        row(dimension, i -> i == dimension - 1 ? max : 0),
                        row(dimension, _ -> random.nextInt(-max, max + 1)));
        var kernel = new CodeKernel(dimension);
        var queries = new ArrayList<>(rows);
        for (short[] row : rows) {
            double[] vector = IntStream.range(0, dimension).mapToDouble(i -> row[i]).toArray();
            var scaled = new short[dimension];
            GraphCodes.round(vector, kernel.scaleMax(vector), scaled);
            queries.add(scaled);
        }
        try (Arena arena = Arena.ofConfined()) {
            for (short[] row : rows) {
                var planes = new short[dimension / 2];
                CodeKernel.pack(row, planes);
                MemorySegment packed = arena.allocateFrom(ValueLayout.JAVA_SHORT, planes);
                kernel.setQuery(packed, 0);
                assertProducts(kernel, row, row, packed);
                for (short[] query : queries) {
                    kernel.setQuery(query);
                    assertProducts(kernel, query, row, packed);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 192, 384, 512, 576, 1_536})
    void transposedProductsAreExactForEveryRowOfABlock(int dimension) {
        var random = new Random(dimension);
        int max = CodeKernel.CODE_MAX;
        var rows = new ArrayList<>(List.of(row(dimension, _ -> max), row(dimension, _ -> -max)));
        while (rows.size() < TransposedKernel.ROWS) {
            rows.add(row(dimension, _ -> random.nextInt(-max, max + 1)));
        }
        short[][] page = TransposedKernel.newPage(2, dimension / 4);
        var planes = new short[dimension / 2];
        for (int i = 0; i < rows.size(); i++) {
            CodeKernel.pack(rows.get(i), planes);
            TransposedKernel.transpose(Arrays.copyOf(planes, dimension / 4), page, rows.size() + i);
        }
        var kernel = new CodeKernel(dimension);
        for (short[] source : rows.subList(0, 3)) {
            double[] vector = IntStream.range(0, dimension).mapToDouble(i -> source[i]).toArray();
            var query = new short[dimension];
            GraphCodes.round(vector, kernel.scaleMax(vector), query);
            kernel.setQuery(query);
            var dots = new int[rows.size()];
            new TransposedKernel(kernel).dots(page, 1, dots);
            assertThat(dots)
                    .isEqualTo(rows.stream().mapToInt(row -> highDot(query, row)).toArray());
        }
    }

    private static int highDot(short[] query, short[] row) {
        return IntStream.range(0, row.length)
                .map(i -> query[i] * CodeKernel.highDigit(row[i]))
                .sum();
    }

    /** Alternates the row's two planes in one call. */
    private static void assertProducts(
            CodeKernel kernel, short[] query, short[] row, MemorySegment packed) {
        int high = highDot(query, row);
        int whole = 0;
        for (int i = 0; i < row.length; i++) {
            whole += query[i] * row[i];
        }
        int count = 7;
        var offsets = new long[count];
        for (int i = 1; i < count; i += 2) offsets[i] = row.length / 2;
        var dots = new int[offsets.length];
        kernel.dots(packed, offsets, count, dots);
        for (int i = 0; i < count; i++) {
            assertThat(dots[i]).isEqualTo(i % 2 == 0 ? high : whole - CodeKernel.RADIX * high);
        }
    }

    private static short[] row(int dimension, IntUnaryOperator component) {
        var row = new short[dimension];
        for (int i = 0; i < dimension; i++) row[i] = (short) component.applyAsInt(i);
        return row;
    }
}
