package io.lynse.engine.vector.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.graph.scoring.GraphVectors;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class LinkBuilderIT {

    private static final List<float[]> ROWS = HardData.CLUSTERS.vectors(1_000, 8, 1);
    private static final GraphVectors VECTORS =
            new GraphVectors(BuiltGraph.values(ROWS), Metric.L2, null);

    @Test
    void graphDoesNotDependOnTheNumberOfThreads() throws IOException {
        assertThat(lists(build(4, 16, 1, 1))).isEqualTo(lists(build(4, 16, 1, 5)));
    }

    @Test
    void codesAndCalibrationDoNotDependOnTheNumberOfThreads() throws IOException {
        FloatVectorValues values = BuiltGraph.values(HardData.GAUSSIAN.vectors(5_000, 24, 1));
        try (GraphCodes serial = GraphCodes.of(values, Metric.L2, 1, () -> {});
                GraphCodes parallel = GraphCodes.of(values, Metric.L2, 3, () -> {})) {
            assertThat(parallel.codes().mismatch(serial.codes())).isEqualTo(-1);
            assertThat(parallel.facts().mismatch(serial.facts())).isEqualTo(-1);
            assertThat(IntStream.range(0, values.size())).allMatch(row -> parallel.step(row) > 0);
            // This graph is poor enough to need a wider beam.
            var vectors = new GraphVectors(values, Metric.L2, parallel);
            Links links =
                    BuiltGraph.links(vectors, 4, new LinkBuilder.Settings(16, 1, 2), () -> {});
            double factor = new LoadedGraph(links, vectors, 1, () -> {}).beamFactor();
            assertThat(factor).isGreaterThan(1).isFinite();
            assertThat(new LoadedGraph(links, vectors, 7, () -> {}).beamFactor()).isEqualTo(factor);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 16", "2, 2", "8, 1"})
    void everyRowIsReachableWithTheSmallestParameters(int m, int beam) throws IOException {
        assertThat(BuiltGraph.reachable(build(m, beam, 1, 2))).isEqualTo(ROWS.size());
    }

    @Test
    void alphaKeepsMoreLinks() throws IOException {
        assertThat(linkCount(build(8, 32, 1.5f, 2))).isGreaterThan(linkCount(build(8, 32, 1, 2)));
    }

    @Test
    void abortEndsTheBuildWithTheThrownException() {
        var aborted = new IOException("aborted");
        var checks = new AtomicInteger();
        assertThatThrownBy(() ->
                        BuiltGraph.links(
                                VECTORS,
                                4,
                                new LinkBuilder.Settings(16, 1, 3),
                                () -> {
                                    if (checks.incrementAndGet() == 1_000) throw aborted;
                                }))
                .isSameAs(aborted);
    }

    private static Links build(int m, int beam, float alpha, int threads) throws IOException {
        var settings = new LinkBuilder.Settings(beam, alpha, threads);
        return BuiltGraph.links(VECTORS, m, settings, () -> {});
    }

    private static List<String> lists(Links links) {
        return IntStream.range(0, links.rows())
                .mapToObj(node -> Arrays.toString(links.neighbors(0, node)))
                .toList();
    }

    private static int linkCount(Links links) {
        return IntStream.range(0, links.rows()).map(node -> links.neighbors(0, node).length).sum();
    }
}
