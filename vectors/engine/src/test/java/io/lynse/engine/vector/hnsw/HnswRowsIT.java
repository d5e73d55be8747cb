package io.lynse.engine.vector.hnsw;

import static io.lynse.engine.vector.hnsw.HnswFixture.DIMENSION;
import static io.lynse.engine.vector.hnsw.HnswFixture.K;
import static io.lynse.engine.vector.hnsw.HnswFixture.ROWS;
import static io.lynse.engine.vector.hnsw.HnswFixture.build;
import static io.lynse.engine.vector.hnsw.HnswFixture.nearest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.Distances;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests HNSW search results while rows change. {@link HnswDeletionsIT} covers mass deletion. */
class HnswRowsIT {

    @TempDir Path directory;

    private final HnswFixture hnsw = new HnswFixture();

    /**
     * A zero vector has no direction. Its cosine distance to every vector is 1, and it does not
     * help graph navigation.
     */
    @Test
    void zeroVectorsAreUnrelatedByCosine() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
            float[][] rows = hnsw.vectors(ROWS);
            for (int i = 0; i < ROWS; i += 4) rows[i] = new float[DIMENSION];
            engine.bulkAdd(id, rows);
            build(engine, id, "HNSW-COS");
            assertThat(hnsw.recall(engine, id, Metric.COSINE)).isGreaterThanOrEqualTo(0.95);
            Hits all = engine.engine().search(id, nearest(new float[DIMENSION], K));
            assertThat(all.size()).isEqualTo(K);
            assertThat(all.scores()).containsOnly(1f);
        }
    }

    @Test
    void returnsKHitsOrAllRows() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = hnsw.createFilled(engine);
            build(engine, id, "HNSW-IP");
            for (int k : new int[] {1, K, 300, ROWS, 2 * ROWS}) {
                assertThat(engine.engine().search(id, nearest(hnsw.vector(), k)).size())
                        .as("hits for k = %d", k)
                        .isEqualTo(Math.min(k, ROWS));
            }
        }
    }

    @Test
    void deletedRowsAreNeverFound() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = hnsw.createFilled(engine);
            build(engine, id, "HNSW-L2");
            engine.setDeleted(
                    id,
                    Ids.of(LongStream.range(0, ROWS).filter(row -> row % 10 != 3).toArray()),
                    true);
            Hits left = engine.engine().search(id, nearest(hnsw.vector(), K));
            assertThat(left.size()).isEqualTo(K);
            assertThat(IntStream.range(0, K).mapToLong(left.ids()::intAt))
                    .allMatch(row -> row % 10 == 3);
            engine.setDeleted(id, Ids.range(0, ROWS), true);
            assertThat(engine.engine().search(id, nearest(hnsw.vector(), K)).size()).isZero();
            engine.compact(id);
            assertThat(engine.engine().search(id, nearest(hnsw.vector(), K)).size()).isZero();
            engine.add(id, Ids.of(7), hnsw.vector());
            assertThat(engine.engine().search(id, nearest(hnsw.vector(), K)).ids())
                    .isEqualTo(Ids.of(7));
        }
    }

    @Test
    void manyNewRowsAreMergedIntoTheGraph() {
        try (var engine = new TestEngine(directory)) {
            CollectionId id = hnsw.createFilled(engine);
            build(engine, id, "HNSW-L2");
            engine.bulkAdd(id, hnsw.vectors(ROWS));
            engine.engine().checkpoint(); // flushes the memtable
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> engine.engine().indexes().state(id).linked() == 2 * ROWS);
            assertThat(hnsw.recall(engine, id, Metric.L2)).isGreaterThanOrEqualTo(0.95);
        }
    }

    /**
     * Every hit has the same score and relative order as in exact search, and recall stays high.
     */
    @ParameterizedTest
    @EnumSource(
            value = Metric.class,
            names = {"IP", "L2", "COSINE"})
    void anyChangesAfterABuildAreSeen(Metric metric) {
        var rows = new TreeMap<Long, float[]>();
        try (var engine =
                new TestEngine(EngineSettings.builder(directory).flushRows(200).build())) {
            CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
            put(engine, id, rows, WriteKind.ADD, LongStream.range(0, ROWS).toArray());
            build(engine, id, "HNSW-" + (metric == Metric.COSINE ? "COS" : metric));
            var deleted = new TreeMap<Long, float[]>();
            for (int step = 0; step < 60; step++) {
                long[] some = hnsw.random.longs(50, 0, ROWS + 40L * step).distinct().toArray();
                switch (hnsw.random.nextInt(5)) {
                    case 0, 1 -> {
                        put(engine, id, rows, WriteKind.UPSERT, some);
                        for (long row : some) deleted.remove(row);
                        // With inner product, a longer vector may outscore the row itself.
                        if (metric != Metric.IP) {
                            Hits found =
                                    engine.engine()
                                            .search(
                                                    id,
                                                    nearest(
                                                            Objects.requireNonNull(
                                                                    rows.get(some[0])),
                                                            1));
                            assertThat(found.ids())
                                    .as("the next search sees a write")
                                    .isEqualTo(Ids.of(some[0]));
                        }
                    }
                    case 2 -> {
                        engine.setDeleted(id, Ids.of(some), true);
                        for (long row : some) {
                            float[] removed = rows.remove(row);
                            if (removed != null) deleted.put(row, removed);
                        }
                    }
                    case 3 -> {
                        engine.setDeleted(id, Ids.of(some), false);
                        for (long row : some) {
                            float[] restored = deleted.remove(row);
                            if (restored != null) rows.put(row, restored);
                        }
                    }
                    default -> {
                        if (hnsw.random.nextInt(3) == 0) engine.reopen();
                        if (hnsw.random.nextInt(3) == 0) {
                            engine.compact(id);
                            deleted.clear();
                        }
                    }
                }
                compare(engine, id, metric, rows);
            }
            assertThat(hnsw.recall(engine, id, metric)).isGreaterThanOrEqualTo(0.95);
        }
    }

    /**
     * Rows written during a graph build are searchable both before and after the build completes.
     */
    @Test
    void writesDuringABuildAreFoundAtOnceAndAfterIt() {
        var rows = new TreeMap<Long, float[]>();
        // With real fsyncs, a busy disk could let the build finish too early.
        Path instantFsync = InterceptingFileSystem.path(directory, _ -> true);
        try (var engine =
                new TestEngine(EngineSettings.builder(instantFsync).flushRows(200).build())) {
            CollectionId id = engine.create("c", DIMENSION, ElementType.FLOAT32);
            put(engine, id, rows, WriteKind.ADD, LongStream.range(0, ROWS).toArray());
            HnswFixture.startSlowBuild(engine, id);
            for (int step = 0; step < 20; step++) {
                put(
                        engine,
                        id,
                        rows,
                        WriteKind.UPSERT,
                        hnsw.random.longs(40, 0, ROWS + 400).distinct().toArray());
                long[] removed = hnsw.random.longs(40, 0, ROWS).distinct().toArray();
                engine.setDeleted(id, Ids.of(removed), true);
                for (long row : removed) rows.remove(row);
                compare(engine, id, Metric.L2, rows);
            }
            assertThat(engine.engine().indexes().builds().completed()).isZero();

            HnswFixture.startLongBuild(engine, id);
            put(
                    engine,
                    id,
                    rows,
                    WriteKind.UPSERT,
                    hnsw.random.longs(300, 0, ROWS + 400).distinct().toArray());
            assertThat(engine.engine().indexes().built(id).join().linked()).isPositive();
            for (int step = 0; step < 20; step++) compare(engine, id, Metric.L2, rows);
            assertThat(hnsw.recall(engine, id, Metric.L2)).isGreaterThanOrEqualTo(0.95);
        }
    }

    private static void compare(
            TestEngine engine, CollectionId id, Metric metric, TreeMap<Long, float[]> rows) {
        var random = new Random(rows.size());
        var query = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) query[i] = (float) random.nextGaussian();
        Hits hits = engine.engine().search(id, nearest(query, K));
        assertThat(hits.size()).isEqualTo(K);
        for (int i = 0; i < K; i++) {
            float[] row = rows.get(hits.ids().intAt(i));
            if (row == null) {
                throw new AssertionError(
                        "row " + hits.ids().get(i) + " was returned but is not live");
            }
            assertThat(hits.scores()[i])
                    .isEqualTo((float) Distances.of(metric).between(query, row));
            if (i > 0) {
                assertThat(metric.compareScores(hits.scores()[i - 1], hits.scores()[i]))
                        .isLessThanOrEqualTo(0);
            }
        }
    }

    private void put(
            TestEngine engine,
            CollectionId id,
            TreeMap<Long, float[]> rows,
            WriteKind kind,
            long... ids) {
        float[][] vectors = hnsw.vectors(ids.length);
        engine.write(id, new RowBatch(kind, Vectors.of(vectors), Ids.of(ids), FieldBlock.NONE));
        for (int i = 0; i < ids.length; i++) rows.put(ids[i], vectors[i]);
    }
}
