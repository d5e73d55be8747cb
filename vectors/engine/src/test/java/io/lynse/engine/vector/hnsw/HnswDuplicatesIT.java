package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Duplicate vectors do not lower the recall of HNSW for other rows, and they are found in id order.
 */
class HnswDuplicatesIT {

    private static final int DIMENSION = 32;
    private static final int ROWS = 4_000;
    private static final int K = 10;

    @TempDir Path directory;

    private final Random random = new Random(1);
    private final float[][] centers =
            Stream.generate(() -> gaussian(1)).limit(40).toArray(float[][]::new);

    /** Longer than the other vectors, so that it is also its own best match by inner product. */
    private final float[] repeated = scaled(point(), 2);

    private TestEngine engine;
    private CollectionId id = new CollectionId(1);
    private double anyScore;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({
        "HNSW-L2, FLOAT32", "HNSW-COS, FLOAT32", "HNSW-IP, FLOAT32",
        "HNSW-L2, FLOAT16", "HNSW-COS, FLOAT16", "HNSW-IP, FLOAT16"
    })
    void duplicatesAreFoundAndDoNotHideOtherRows(String mode, ElementType elements) {
        create(mode, elements, 64, this::mixed);
        assertThat(recall()).isGreaterThanOrEqualTo(0.97);
        for (int k : new int[] {1, K, 100}) assertExact(repeated, k);
        for (int k : new int[] {1, K, 100}) assertExact(zero(), k);
    }

    @Test
    void vectorsOfOneDirectionAreDuplicatesUnderCosine() {
        create(
                "HNSW-COS",
                ElementType.FLOAT32,
                64,
                row -> row % 4 == 0 ? scaled(repeated, 1 + row / 7f) : point());
        assertThat(recall()).isGreaterThanOrEqualTo(0.97);
        for (int k : new int[] {1, K, 100}) assertExact(repeated, k);
    }

    /** The beam is narrow, because a filtered search of so few rows would otherwise scan. */
    @Test
    void aFilterFindsDuplicatesWhoseRepresentativeItExcludes() {
        create("HNSW-L2", ElementType.FLOAT32, 5, this::mixed);
        var where = new Condition("row >= 500 AND row < 3500");
        assertThat(search(repeated, 3, where).ids()).isEqualTo(Ids.of(504, 512, 520));
        assertThat(search(zero(), 3, where).ids()).isEqualTo(Ids.of(505, 513, 521));
    }

    @Test
    void duplicatesSurviveDeletionsMergesAndARestart() {
        create("HNSW-L2", ElementType.FLOAT32, 64, this::mixed);
        // The rows were written in descending order, so the largest ids are the representatives.
        engine.setDeleted(id, Ids.of(0, 1, ROWS - 8, ROWS - 7), true);
        engine.upsert(id, Ids.of(8, 9), point(), point());
        assertFirstDuplicatesAre(16);
        engine.compact(id);
        assertFirstDuplicatesAre(16);

        long builds = engine.engine().indexes().builds().completed();
        write(ROWS, 2 * ROWS, this::mixed);
        engine.engine().checkpoint();
        await().until(() -> engine.engine().indexes().builds().completed() > builds);
        HnswFixture.awaitBuilt(engine, id);
        engine.reopen();
        assertFirstDuplicatesAre(16);
        assertThat(recall()).isGreaterThanOrEqualTo(0.97);
    }

    @ParameterizedTest(name = "{0} distinct vectors, first {1}")
    @CsvSource({"1, 0", "1, 1", "3, 0"})
    void aCollectionOfAlmostOnlyDuplicatesIsSearchable(int distinct, int first) {
        create("HNSW-L2", ElementType.FLOAT32, 64, row -> scaled(repeated, first + row % distinct));
        for (float[] query : List.of(repeated, zero(), point())) assertExact(query, K);
    }

    private void assertFirstDuplicatesAre(long first) {
        assertThat(search(repeated, 2, null).ids()).isEqualTo(Ids.of(first, first + 8));
        assertThat(search(zero(), 2, null).ids()).isEqualTo(Ids.of(first + 1, first + 9));
    }

    private void assertExact(float[] query, int k) {
        Hits found = search(query, k, null);
        Hits exact = exact(query, k);
        assertThat(found.ids()).isEqualTo(exact.ids());
        assertThat(found.scores()).hasSize(k).isEqualTo(exact.scores());
    }

    private double recall() {
        int queries = 100;
        long found = 0;
        for (int q = 0; q < queries; q++) {
            float[] query = point();
            found += EmbeddingSet.overlap(search(query, K, null).ids(), exact(query, K).ids(), K);
        }
        return (double) found / queries / K;
    }

    private Hits search(float[] query, int k, @Nullable Condition where) {
        var options = new Query.Options(k, false, 0);
        return engine.engine()
                .search(id, new Query(query, where == null ? options : options.where(where)));
    }

    /** A search with a threshold always scans. */
    private Hits exact(float[] query, int k) {
        var options = new Query.Options(k, false, 0, OptionalDouble.of(anyScore));
        return engine.engine().search(id, new Query(query, options));
    }

    private void create(
            String mode, ElementType elements, int beam, LongFunction<float[]> vectors) {
        anyScore = IndexMode.parse(mode).orElseThrow().metric().higherIsBetter() ? -1e30 : 1e30;
        id = engine.create("c", DIMENSION, elements);
        write(0, ROWS, vectors);
        var index =
                IndexSetting.newBuilder()
                        .setMode(mode)
                        .setParameters(IndexParameters.newBuilder().setEfSearch(beam));
        engine.apply(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder().setCollectionId(id.value()).setIndex(index).build());
        HnswFixture.awaitBuilt(engine, id);
    }

    /**
     * Writes in descending id order, so that the order of the rows in the segment is not the order
     * of the ties.
     */
    private void write(int from, int to, LongFunction<float[]> vectors) {
        long[] ids = LongStream.range(from, to).map(row -> from + to - 1 - row).toArray();
        List<@Nullable Fields> fields =
                LongStream.of(ids)
                        .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("row", row)))
                        .toList();
        engine.add(
                id,
                Ids.of(ids),
                fields,
                LongStream.of(ids).mapToObj(vectors).toArray(float[][]::new));
    }

    private float[] mixed(long row) {
        return row % 8 == 0 ? repeated : row % 8 == 1 ? zero() : point();
    }

    private float[] point() {
        float[] point = gaussian(0.7);
        float[] center = centers[random.nextInt(centers.length)];
        for (int i = 0; i < DIMENSION; i++) point[i] += center[i];
        return point;
    }

    private float[] gaussian(double deviation) {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian(0, deviation);
        return vector;
    }

    private static float[] zero() {
        return new float[DIMENSION];
    }

    private static float[] scaled(float[] vector, float factor) {
        float[] scaled = vector.clone();
        for (int i = 0; i < DIMENSION; i++) scaled[i] *= factor;
        return scaled;
    }
}
