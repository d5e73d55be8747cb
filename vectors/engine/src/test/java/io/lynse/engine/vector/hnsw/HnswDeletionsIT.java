package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Searches a graph in which most rows are deleted. The traversal skips deleted rows, so it could
 * end before it finds k live rows, or return only those it happens to visit. A search must still
 * return k hits if there are k live rows, with high recall.
 */
class HnswDeletionsIT {

    /**
     * Large enough that the graph is still traversed, not scanned, when only a seventieth of the
     * rows remain.
     */
    private static final int ROWS = 24_000;

    private static final int DIMENSION = 16;
    private static final int CENTRES = 40;
    private static final int QUERIES = 100;
    private static final int K = 10;
    private static final double RECALL_MIN = 0.95;

    private static final Random RANDOM = new Random(4);
    private static final float[][] VECTORS = clustered();

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static TestEngine engine;

    @SuppressWarnings("NullAway.Init")
    private static CollectionId id;

    @BeforeAll
    static void build() {
        engine = new TestEngine(directory);
        id = engine.create("c", DIMENSION, ElementType.FLOAT32);
        engine.bulkAdd(id, VECTORS);
        engine.setIndex(id, "HNSW-L2", false);
        assertThat(engine.engine().indexes().built(id).join().linked()).isEqualTo(ROWS);
    }

    @AfterEach
    void restore() {
        engine.setDeleted(id, Ids.range(0, ROWS), false);
    }

    @AfterAll
    static void close() {
        engine.close();
    }

    /**
     * Deletes random rows.
     *
     * @param percent the percentage of rows to delete
     * @param flushed whether the deletions are flushed to Lucene or only in the memtable
     */
    @ParameterizedTest(name = "{0}% deleted, flushed: {1}")
    @CsvSource({
        "50, true",
        "80, true",
        "90, true",
        "93, true",
        "99, true",
        "90, false",
        "99, false"
    })
    void keepsRecallAfterRandomDeletions(int percent, boolean flushed) {
        var random = new Random(percent);
        deleteAndAssertRecall(
                LongStream.range(0, ROWS).filter(row -> random.nextInt(100) < percent).toArray(),
                flushed);
    }

    /** Deletes the rows nearest to one point, which may include the graph's entry point. */
    @ParameterizedTest(name = "{0}% deleted")
    @ValueSource(ints = {30, 60, 80, 90, 93, 99})
    void keepsRecallAfterDeletingARegion(int percent) {
        deleteAndAssertRecall(
                IntStream.range(0, ROWS)
                        .boxed()
                        .sorted(
                                Comparator.comparingDouble(
                                        row -> distance(VECTORS[0], VECTORS[row])))
                        .limit((long) ROWS * percent / 100)
                        .mapToLong(row -> row)
                        .sorted()
                        .toArray(),
                true);
    }

    private static void deleteAndAssertRecall(long[] deleted, boolean flushed) {
        engine.setDeleted(id, Ids.of(deleted), true);
        if (flushed) engine.engine().checkpoint();
        assertThat(engine.engine().indexes().state(id).linked())
                .as("the graph is kept")
                .isEqualTo(ROWS);
        int live = ROWS - deleted.length;
        for (int k : new int[] {K, live / 20, live / 2, live, live + 1}) {
            assertThat(
                            engine.engine()
                                    .search(
                                            id,
                                            new Query(VECTORS[1], new Query.Options(k, false, 0)))
                                    .size())
                    .as("hits for k = %d", k)
                    .isEqualTo(Math.min(k, live));
        }
        assertThat(recall(deleted)).isGreaterThanOrEqualTo(RECALL_MIN);
    }

    /** A search with a threshold is always exact, so it provides the ground truth. */
    private static double recall(long[] deleted) {
        var exact = new Query.Options(K, false, 0, OptionalDouble.of(1e30));
        int found = 0;
        for (int q = 0; q < QUERIES; q++) {
            float[] query = near(VECTORS[q * (ROWS / QUERIES)]);
            Ids near =
                    engine.engine()
                            .search(id, new Query(query, new Query.Options(K, false, 0)))
                            .ids();
            assertThat(IntStream.range(0, K).mapToLong(near::intAt))
                    .noneMatch(row -> Arrays.binarySearch(deleted, row) >= 0);
            found +=
                    (int)
                            EmbeddingSet.overlap(
                                    near,
                                    engine.engine().search(id, new Query(query, exact)).ids(),
                                    K);
        }
        return (double) found / QUERIES / K;
    }

    private static float[][] clustered() {
        var centres =
                IntStream.range(0, CENTRES)
                        .mapToObj(i -> near(new float[DIMENSION]))
                        .toArray(float[][]::new);
        for (float[] centre : centres) {
            for (int i = 0; i < DIMENSION; i++) centre[i] *= 8;
        }
        return IntStream.range(0, ROWS)
                .mapToObj(row -> near(centres[RANDOM.nextInt(CENTRES)]))
                .toArray(float[][]::new);
    }

    private static float[] near(float[] point) {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) {
            vector[i] = point[i] + 0.3f * (float) RANDOM.nextGaussian();
        }
        return vector;
    }

    private static double distance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < DIMENSION; i++) sum += (a[i] - b[i]) * (a[i] - b[i]);
        return sum;
    }
}
