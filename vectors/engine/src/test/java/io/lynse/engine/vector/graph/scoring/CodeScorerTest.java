package io.lynse.engine.vector.graph.scoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.engine.vector.graph.BuiltGraph;
import io.lynse.engine.vector.graph.HardData;
import io.lynse.model.index.Metric;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

class CodeScorerTest {

    @ParameterizedTest
    @CsvSource({
        "IP, 7, 1",
        "IP, 130, 1e15",
        "L2, 1, 1",
        "L2, 64, 1e-15",
        "L2, 385, 1e15",
        "COSINE, 33, 1e30",
        "COSINE, 384, 1e-30"
    })
    void distancesAreCloseToThoseOfTheFullVectors(Metric metric, int dimension, float scale)
            throws IOException {
        List<float[]> rows = HardData.GAUSSIAN.vectors(12, dimension, 1);
        for (float[] row : rows) {
            for (int i = 0; i < dimension; i++) row[i] *= scale;
        }
        try (GraphCodes codes = BuiltGraph.codes(rows, metric)) {
            var fast = new CodeScorer(codes);
            var precise = new VectorScorer(BuiltGraph.values(rows), metric);
            fast.fromQuery(rows.getFirst());
            precise.fromQuery(rows.getFirst());
            assertClose(fast, precise, rows.size());
            fast.fromNode(1);
            precise.fromNode(1);
            assertClose(fast, precise, rows.size());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IP", "L2", "COSINE"})
    void lowerBoundHoldsIfTheCodesAreCoarse(Metric metric) throws IOException {
        List<float[]> rows = HardData.OUTLIER_COMPONENTS.vectors(50, 24, 1);
        try (GraphCodes codes = BuiltGraph.codes(rows, metric)) {
            var fast = new CodeScorer(codes);
            var precise = new VectorScorer(BuiltGraph.values(rows), metric);
            for (float[] query : HardData.OUTLIER_COMPONENTS.vectors(20, 24, 2)) {
                fast.fromQuery(query);
                precise.fromQuery(query);
                for (int row = 0; row < rows.size(); row++) {
                    float distance = precise.distance(row);
                    assertThat(fast.lowerBound(row, fast.distance(row)))
                            .isLessThanOrEqualTo(
                                    distance + Math.abs(distance) * VectorScorer.RELATIVE_ERROR);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"IP", "L2", "COSINE"})
    void coarseDistancesUseAllBitsWithinACluster(Metric metric) throws IOException {
        int count = 100;
        int clusterRows = 5;
        try (GraphCodes codes =
                BuiltGraph.codes(HardData.CLUSTERS.vectors(count, 100, 1), metric)) {
            var fine = new CodeScorer(codes);
            var coarse = new CodeScorer(codes);
            coarse.setCoarse(true);
            fine.fromNode(0);
            coarse.fromNode(0);
            var distances = new float[count];
            coarse.distances(IntStream.range(0, count).toArray(), count, distances);
            for (int row = 0; row < count; row++) {
                float expected = fine.distance(row);
                assertThat(distances[row]).isEqualTo(coarse.distance(row));
                if (row < clusterRows) {
                    assertThat(distances[row]).isEqualTo(expected);
                } else {
                    assertThat(distances[row])
                            .isNotEqualTo(expected)
                            .isCloseTo(expected, within(expected / 20));
                }
            }
        }
    }

    private static void assertClose(NodeScorer fast, NodeScorer precise, int rows)
            throws IOException {
        float largest = 0;
        for (int row = 0; row < rows; row++) {
            largest = Math.max(largest, Math.abs(precise.distance(row)));
        }
        for (int row = 0; row < rows; row++) {
            assertThat(fast.distance(row)).isCloseTo(precise.distance(row), within(largest / 100));
        }
    }
}
