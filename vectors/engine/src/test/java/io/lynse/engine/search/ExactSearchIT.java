package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Checks exact search against independently computed ground truth, and on inputs where float32
 * arithmetic alone gives the wrong order.
 */
class ExactSearchIT {

    @TempDir Path directory;

    @Test
    void findsThe100NearestOfTheSample() throws IOException {
        assertThat(recall(EmbeddingSet.sample(), 100)).isEqualTo(1.0);
    }

    @Test
    @Tag("long")
    @Tag("size")
    void findsTheTenNearestOfTheFullSet() throws IOException {
        assertThat(recall(EmbeddingSet.full(), 10)).isGreaterThanOrEqualTo(0.9999);
    }

    private double recall(EmbeddingSet set, int k) {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", 0, ElementType.FLOAT32);
            for (int from = 0; from < set.base().count(); from += 1_000) {
                Vectors part = set.rows(from, Math.min(from + 1_000, set.base().count()));
                engine.write(id, new RowBatch(WriteKind.ADD, part, null, FieldBlock.NONE));
            }
            List<Hits> results =
                    engine.engine().batchSearch(id, set.queries(), new Query.Options(k, false, 0));
            long found = 0;
            for (int query = 0; query < results.size(); query++) {
                found += EmbeddingSet.overlap(results.get(query).ids(), set.nearest(query, k), k);
            }
            return (double) found / results.size() / k;
        }
    }

    /**
     * The rows differ by a few ulps and mix large and small magnitudes, so the float32 sums of the
     * scan cannot order them.
     */
    @ParameterizedTest
    @ValueSource(strings = {"FLAT-IP", "FLAT-L2", "FLAT-COS"})
    void ordersWhatFloat32SumsCannot(String mode) {
        var random = new Random(7);
        var base = new float[200];
        for (int i = 0; i < base.length; i++) {
            base[i] = (float) (random.nextGaussian() * Math.pow(10, random.nextInt(4)));
        }
        var rows = new float[500][];
        for (int row = 0; row < rows.length; row++) {
            rows[row] = base.clone();
            for (int change = 0; change < 3; change++) {
                int i = random.nextInt(base.length);
                rows[row][i] = Math.nextAfter(rows[row][i], random.nextBoolean() ? 1e9 : -1e9);
            }
        }
        var query = new float[base.length];
        for (int i = 0; i < query.length; i++) query[i] = (float) random.nextGaussian();
        try (var engine =
                new TestEngine(EngineSettings.builder(directory).flushRows(100).build())) {
            CollectionId id = engine.create("c", 0, ElementType.FLOAT32);
            engine.setIndex(id, mode, false);
            engine.bulkAdd(id, rows);
            Hits hits =
                    engine.engine().search(id, new Query(query, new Query.Options(20, false, 0)));
            List<Integer> expected =
                    IntStream.range(0, rows.length)
                            .boxed()
                            .sorted(
                                    Comparator.comparingDouble(
                                                    (Integer row) -> score(mode, query, rows[row]))
                                            .thenComparing(Comparator.naturalOrder()))
                            .limit(20)
                            .toList();
            assertThat(
                            hits.ids().toList().stream()
                                    .map(hit -> Integer.valueOf(hit.toString()))
                                    .toList())
                    .isEqualTo(expected);
        }
    }

    /** Returns the score rounded to float32, as in results, and negated if higher is better. */
    private static float score(String mode, float[] a, float[] b) {
        double product = 0;
        double squareA = 0;
        double squareB = 0;
        double distance = 0;
        for (int i = 0; i < a.length; i++) {
            product += (double) a[i] * b[i];
            squareA += (double) a[i] * a[i];
            squareB += (double) b[i] * b[i];
            distance += ((double) a[i] - b[i]) * ((double) a[i] - b[i]);
        }
        return switch (mode) {
            case "FLAT-IP" -> (float) -product;
            case "FLAT-L2" -> (float) distance;
            default -> (float) (1 - product / Math.sqrt(squareA * squareB));
        };
    }

    @Test
    void hugeComponentsOverflowOnlyTheirOwnScore() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", 0, ElementType.FLOAT32);
            engine.bulkAdd(
                    id,
                    new float[] {3e38f, -3e38f, 1},
                    new float[] {1, 2, 3},
                    new float[] {-3e38f, 3e38f, 5});
            Hits hits =
                    engine.engine()
                            .search(
                                    id,
                                    new Query(
                                            new float[] {3e38f, 3e38f, 1},
                                            new Query.Options(3, false, 0)));
            assertThat(hits.ids()).isEqualTo(Ids.of(1, 0, 2));
            // Next to 9e76, a 5 is lost in float64 too.
            assertThat(hits.scores()).containsExactly(Float.POSITIVE_INFINITY, 0, 0);
        }
    }

    /**
     * In float32, a partial sum of the second row overflows to negative infinity and stays there.
     */
    @Test
    void intermediateOverflowDropsNoRow() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", 0, ElementType.FLOAT32);
            engine.bulkAdd(id, new float[] {-1e38f, 0}, new float[] {-2e38f, 2.5e38f});
            Hits hits =
                    engine.engine()
                            .search(
                                    id,
                                    new Query(new float[] {2, 1}, new Query.Options(1, false, 0)));
            assertThat(hits.ids()).isEqualTo(Ids.of(1));
        }
    }

    /** The norm of the second vector exceeds the float32 range. */
    @Test
    void cosineFindsVectorWhoseNormOverflows() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", 0, ElementType.FLOAT32);
            engine.setIndex(id, "FLAT-COS", true);
            engine.bulkAdd(id, new float[] {1, 0.5f}, new float[] {3e38f, 3e38f});
            Hits hits =
                    engine.engine()
                            .search(
                                    id,
                                    new Query(
                                            new float[] {1e-3f, 1e-3f},
                                            new Query.Options(1, false, 0)));
            assertThat(hits.ids()).isEqualTo(Ids.of(1));
        }
    }
}
