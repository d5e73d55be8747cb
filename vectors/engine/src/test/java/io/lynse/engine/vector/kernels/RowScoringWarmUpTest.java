package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.foreign.Arena;

class RowScoringWarmUpTest {

    /** A failed warm-up would fail the load of its graph. */
    @ParameterizedTest
    @CsvSource({"IP,1", "IP,40", "L2,1", "L2,40", "COSINE,1", "COSINE,40"})
    void staysWithinTheVectorsAndAcceptsZeros(Metric metric, int rows) {
        int dimension = 19;
        try (var arena = Arena.ofConfined();
                var vectors =
                        new SegmentVectors(
                                arena.allocate((long) rows * dimension * Float.BYTES).asReadOnly(),
                                ElementType.FLOAT32,
                                rows,
                                dimension)) {
            var warmUp = new RowScoringWarmUp(vectors, new ScanOptions(metric, 10));

            assertThatNoException()
                    .isThrownBy(() -> warmUp.run(new float[dimension], new int[] {rows - 1}));
        }
    }
}
