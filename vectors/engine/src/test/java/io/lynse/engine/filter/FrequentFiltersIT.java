package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineResources;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.hnsw.HnswFixture;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Searches tenants in turn, before and after their codes are cached. */
class FrequentFiltersIT {

    private static final int TENANTS = 4;
    private static final int ROWS = 4_400;

    @TempDir Path directory;

    private final HnswFixture fixture = new HnswFixture();
    private final float[][] vectors = fixture.vectors(ROWS);
    private final BitSet deleted = new BitSet();

    @Test
    void cachedCodesGiveExactResultsAndEndWithTheirSegment() {
        EngineSettings settings = EngineSettings.of(directory);
        try (var resources = new EngineResources(settings)) {
            SegmentIndexCache cache = resources.filters.codes();
            try (var engine = new TestEngine(settings, resources)) {
                CollectionId id = create(engine);
                setDeleted(engine, id, 0, true);
                assertExact(engine, id, 2);
                assertThat(cache.pending() + cache.bytes()).as("rare filters").isZero();

                assertExact(engine, id, 14);
                await().until(() -> cache.pending() == 0);
                long bytes = cache.bytes();
                assertThat(bytes).isGreaterThan(ROWS * 32L);

                setDeleted(engine, id, 0, false);
                setDeleted(engine, id, 1_000, true);
                assertExact(engine, id, 20);
                assertThat(cache.bytes()).as("deletes need no new entries").isEqualTo(bytes);
            }
            assertThat(cache.bytes()).isZero();
        }
    }

    private CollectionId create(TestEngine engine) {
        CollectionId id = engine.create("c", HnswFixture.DIMENSION, ElementType.FLOAT32);
        List<@Nullable Fields> fields =
                IntStream.range(0, ROWS)
                        .<@Nullable Fields>mapToObj(
                                row -> Fields.of(Map.of("tenant", row % TENANTS)))
                        .toList();
        engine.write(
                id,
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(vectors),
                        Ids.range(0, ROWS),
                        FieldBlock.of(fields)));
        HnswFixture.build(engine, id, "HNSW-L2");
        return id;
    }

    /** Deletes or restores too few rows to cause a merge. */
    private void setDeleted(TestEngine engine, CollectionId id, int from, boolean isDeleted) {
        engine.setDeleted(id, Ids.range(from, 300), isDeleted);
        deleted.set(from, from + 300, isDeleted);
    }

    private void assertExact(TestEngine engine, CollectionId id, int rounds) {
        for (int i = 0; i < rounds * TENANTS; i++) {
            int tenant = i % TENANTS;
            float[] query = fixture.vector();
            long[] nearest =
                    IntStream.range(0, ROWS)
                            .filter(row -> row % TENANTS == tenant && !deleted.get(row))
                            .boxed()
                            .sorted(
                                    Comparator.comparingDouble(row ->
                                            (float)
                                                    Distances.of(Metric.L2)
                                                            .between(query, vectors[row])))
                            .limit(HnswFixture.K)
                            .mapToLong(row -> row)
                            .toArray();
            var options =
                    new Query.Options(HnswFixture.K, false, 0)
                            .where(new Condition("tenant = " + tenant));
            assertThat(engine.engine().search(id, new Query(query, options)).ids())
                    .isEqualTo(Ids.of(nearest));
        }
    }
}
