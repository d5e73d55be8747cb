package io.lynse.engine.vector.hnsw;

import static io.lynse.engine.vector.hnsw.HnswFixture.K;
import static io.lynse.engine.vector.hnsw.HnswFixture.ROWS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/** Tests the index modes that share the graph, and the graph's life in memory. */
class GraphModesIT {

    @TempDir Path directory;

    private final HnswFixture fixture = new HnswFixture();

    @ParameterizedTest
    @CsvSource({"HNSW-COS-SQ8, COSINE", "DISKANN-IP-PQ8, IP", "HNSW-L1, L1"})
    void graphIsLoadedAfterTheBuildAndAfterARestart(String mode, Metric metric) {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = fixture.createFilled(engine);
            HnswFixture.build(engine, id, mode);
            long loaded = engine.engine().indexes().bytes();
            assertThat(loaded).isGreaterThan((long) ROWS * HnswFixture.DIMENSION);
            assertThat(fixture.recall(engine, id, metric)).isGreaterThanOrEqualTo(0.95);

            engine.engine().checkpoint();
            engine.reopen();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.engine().indexes().bytes() == loaded);
            assertThat(engine.engine().indexes().builds().started()).isZero();

            engine.drop(id);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.engine().indexes().bytes() == 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HAVERSINE, 2",
        "CORRELATION, 12",
        "HELLINGER, 12",
        "WASSERSTEIN, 12",
        "JENSEN-SHANNON, 12",
        "CHEBYSHEV, 12"
    })
    void keepsRecallWithOtherMetrics(String metric, int dimension) {
        float[][] vectors = new float[ROWS + 100][dimension];
        for (float[] vector : vectors) {
            for (int i = 0; i < dimension; i++) vector[i] = fixture.random.nextFloat(80);
        }
        // Some of the metrics are undefined for these rows.
        Arrays.fill(vectors[0], 0);
        Arrays.fill(vectors[1], 1);
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", dimension, ElementType.FLOAT32);
            engine.bulkAdd(id, Arrays.copyOf(vectors, ROWS));
            HnswFixture.build(engine, id, "HNSW-" + metric);
            assertThat(engine.engine().indexes().bytes()).isPositive();
            var exact = new Query.Options(K, false, 0, OptionalDouble.of(1e30));
            long found = 0;
            for (float[] query : Arrays.copyOfRange(vectors, ROWS, vectors.length)) {
                found +=
                        EmbeddingSet.overlap(
                                engine.engine().search(id, HnswFixture.nearest(query, K)).ids(),
                                engine.engine().search(id, new Query(query, exact)).ids(),
                                K);
            }
            assertThat(found).isGreaterThanOrEqualTo(95 * K);
        }
    }

    /** Replaces every row about three times, in rounds that each extend and repair the graph. */
    @Test
    @Tag("long")
    @Tag("repetitions")
    void keepsRecallAndEveryRowAfterHeavyChurn() {
        int rows = 5 * ROWS;
        int changed = rows / 4;
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", HnswFixture.DIMENSION, ElementType.FLOAT32);
            float[][] vectors = fixture.vectors(rows);
            engine.add(id, Ids.range(0, rows), vectors);
            HnswFixture.build(engine, id, "HNSW-L2");
            for (int round = 0; round < 12; round++) {
                int[] ids = fixture.random.ints(0, rows).distinct().limit(changed).toArray();
                float[][] replacements = fixture.vectors(changed);
                for (int i = 0; i < changed; i++) vectors[ids[i]] = replacements[i];
                long builds = engine.engine().indexes().builds().completed();
                engine.upsert(id, Ids.of(IntStream.of(ids).asLongStream().toArray()), replacements);
                engine.engine().checkpoint();
                await().atMost(Duration.ofMinutes(2))
                        .until(() ->
                                engine.engine().indexes().builds().completed() > builds
                                        && engine.engine().indexes().state(id).linked() == rows);
            }
            assertThat(fixture.recall(engine, id, Metric.L2)).isGreaterThanOrEqualTo(0.95);
            assertThat(
                            IntStream.range(0, rows)
                                    .filter(row ->
                                            !engine.engine()
                                                    .search(
                                                            id,
                                                            HnswFixture.nearest(vectors[row], 1))
                                                    .ids()
                                                    .toList()
                                                    .equals(Ids.of(row).toList())))
                    .as("rows that their own vector does not find")
                    .isEmpty();
        }
    }
}
