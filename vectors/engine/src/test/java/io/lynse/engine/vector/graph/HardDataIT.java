package io.lynse.engine.vector.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.graph.scoring.GraphVectors;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * With default settings, a graph has a recall of at least 0.9 at any k, and every row is found by
 * its own vector. These searches scan only if the beam would hold all rows.
 */
class HardDataIT {

    private static final int QUERIES = 100;
    private static final int[] KS = {1, 10, 100, 1_000};
    private static final int[] NO_ROWS = {};

    @ParameterizedTest
    @CsvSource({
        "SKEWED_LENGTHS, HNSW-IP",
        "TIGHT_CLUSTERS, HNSW-L2",
        "OUTLIER_COMPONENTS, HNSW-L2"
    })
    void keepsRecall(HardData data, String mode) throws IOException {
        assertRecall(data, mode, 3_000, 24);
    }

    @ParameterizedTest
    @MethodSource("allCases")
    @Tag("long")
    @Tag("size")
    void keepsRecallOnMoreRows(HardData data, String mode) throws IOException {
        assertRecall(data, mode, 16_000, 64);
    }

    @Test
    void nearCopiesThatArriveAfterTheirOriginalsNeedNoWiderBeam() throws IOException {
        List<float[]> originals = HardData.GAUSSIAN.vectors(250, 256, 1);
        // Like embeddings, the originals have far fewer dimensions than their noise.
        for (float[] original : originals) {
            for (int i = 0; i < original.length; i++) original[i] = original[i % 8];
        }
        List<float[]> noise = HardData.GAUSSIAN.vectors(5 * originals.size(), 256, 2);
        var rows = new ArrayList<>(originals);
        for (float[] offset : noise) {
            float[] copy = originals.get(rows.size() % originals.size()).clone();
            for (int i = 0; i < copy.length; i++) copy[i] += offset[i] / 2;
            rows.add(copy);
        }
        try (GraphCodes codes = BuiltGraph.codes(rows, Metric.L2)) {
            var vectors = new GraphVectors(BuiltGraph.values(rows), Metric.L2, codes);
            var links = new Links(rows.size(), 16);
            for (int end : new int[] {originals.size(), rows.size()}) {
                int[] added = IntStream.range(0, end).filter(row -> !links.contains(row)).toArray();
                LinkBuilder.build(
                        links,
                        new LinkBuilder.Changes(added, new boolean[rows.size()]),
                        vectors,
                        new LinkBuilder.Settings(128, 1, 2),
                        _ -> {},
                        () -> {});
            }

            assertThat(new LoadedGraph(links, vectors, 1, () -> {}).beamFactor()).isEqualTo(1);
        }
    }

    static Stream<Arguments> allCases() {
        return Arrays.stream(HardData.values())
                .flatMap(data ->
                        Stream.of("HNSW-IP", "HNSW-L2", "HNSW-COS")
                                .map(mode -> Arguments.of(data, mode)));
    }

    private static void assertRecall(HardData data, String mode, int count, int dimension)
            throws IOException {
        HnswIndex index =
                Objects.requireNonNull(
                        HnswIndex.of(IndexMode.parse(mode).orElseThrow(), IndexParameters.NONE));
        Metric metric = index.graph().metric();
        List<float[]> rows = data.vectors(count, dimension, 1);
        var settings =
                new LinkBuilder.Settings(index.graph().efConstruction(), index.graph().alpha(), 2);
        try (GraphCodes codes = BuiltGraph.codes(rows, metric)) {
            var vectors = new GraphVectors(BuiltGraph.values(rows), metric, codes);
            Links links = BuiltGraph.links(vectors, index.graph().m(), settings, () -> {});
            assertThat(BuiltGraph.reachable(links)).isEqualTo(count);
            var graph = new LoadedGraph(links, vectors, 1, () -> {});
            var recalls = new double[KS.length];
            for (float[] query : data.vectors(QUERIES, dimension, 2)) {
                float[] distances = distances(metric, query, rows);
                float[] sorted = distances.clone();
                Arrays.sort(sorted);
                for (int i = 0; i < KS.length; i++) {
                    float bound = sorted[KS[i] - 1];
                    long hits =
                            search(
                                            graph,
                                            index.width(KS[i], 0, graph.beamFactor()),
                                            query,
                                            KS[i],
                                            count)
                                    .filter(row -> distances[row] <= bound)
                                    .limit(KS[i])
                                    .count();
                    recalls[i] += (double) hits / KS[i] / QUERIES;
                }
            }
            // By inner product, a row need not be the best match for its own vector.
            int lost = 0;
            for (int row = 0; metric != Metric.IP && row < count; row++) {
                int own = row;
                if (search(graph, index.width(1, 0, graph.beamFactor()), rows.get(row), 1, count)
                        .noneMatch(hit -> hit == own)) lost++;
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s %s: beam factor %.1f, %d rows lost, recall %s%n",
                    data,
                    mode,
                    graph.beamFactor(),
                    lost,
                    Arrays.stream(recalls).mapToObj("%.3f"::formatted).toList());
            assertThat(Arrays.stream(recalls).boxed())
                    .as("recall at k = %s", Arrays.toString(KS))
                    .allMatch(recall -> recall >= 0.9);
            assertThat(lost).as("rows that their own vector does not find").isZero();
        }
    }

    /** If the graph declines a query, the engine scans, which finds all rows. */
    private static IntStream search(LoadedGraph graph, int beam, float[] query, int k, int rows)
            throws IOException {
        if (beam >= rows) return IntStream.range(0, rows);
        int[] found =
                graph.nearest(
                        query,
                        new LoadedGraph.Limits(beam, k, 0, Integer.MAX_VALUE),
                        null,
                        NO_ROWS);
        return found == null ? IntStream.range(0, rows) : IntStream.of(found);
    }

    private static float[] distances(Metric metric, float[] query, List<float[]> rows) {
        var distances = new float[rows.size()];
        for (int row = 0; row < distances.length; row++) {
            float score = (float) Distances.of(metric).between(query, rows.get(row));
            distances[row] = metric.higherIsBetter() ? -score : score;
        }
        return distances;
    }
}
