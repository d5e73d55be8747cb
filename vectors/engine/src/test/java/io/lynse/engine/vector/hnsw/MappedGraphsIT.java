package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexMemory;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.graph.HardData;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.storage.disk.Watermarks;
import io.lynse.wire.v1.IndexParameters;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests graphs that are searched in their files, with enough dimensions for one-bit codes. */
class MappedGraphsIT {
    private static final int DIMENSION = 260;
    private static final int ROWS = 2_100;
    private static final int K = 10;
    private static final Query.Options TOP = new Query.Options(K, false, 0);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({
        "COS, CLUSTERS",
        "IP, HEAVY_TAILED_LENGTHS",
        "L2, OFFSET",
        "L2, TIGHT_CLUSTERS",
        "L2, OUTLIER_COMPONENTS"
    })
    void graphsThatDoNotFitKeepTheirRecall(String metric, HardData data) {
        // The limit holds the working sets, but no copy. A build has room for one segment.
        var memory = new IndexMemory(2L * ROWS * 210, ROWS * 400L, 0, 0);
        try (var test =
                new TestEngine(EngineSettings.builder(directory).indexMemory(memory).build())) {
            CollectionId id = test.create("c", DIMENSION, ElementType.FLOAT32);
            add(test, id, 0, data);
            add(test, id, ROWS, data);
            test.setIndex(id, "HNSW-" + metric, 16, 48);
            assertThat(test.engine().indexes().built(id).join().linked()).isEqualTo(2 * ROWS);
            test.setDeleted(id, Ids.range(0, 100), true);

            await().atMost(Duration.ofMinutes(1)).until(() -> graphBytes(test) == 0);
            assertThat(test.engine().indexes().state(id).problem()).isNull();
            assertThat(recall(test, id, data, TOP)).isGreaterThanOrEqualTo(0.95);
            assertThat(recall(test, id, data, TOP.where(new Condition("tenant = 1")))).isOne();
        }
    }

    @Test
    void aFlatModeWithStoredCodesIsExactAndBuildsNoLinks() {
        try (var test = new TestEngine(directory)) {
            CollectionId id = test.create("c", DIMENSION, ElementType.FLOAT32);
            add(test, id, 0, HardData.GAUSSIAN);
            var query =
                    new Query(
                            HardData.GAUSSIAN.vectors(1, DIMENSION, -1).getFirst(),
                            TOP.where(new Condition("tenant = 1")));
            Hits expected = test.engine().search(id, query);

            test.setIndex(id, "FLAT-IP-SQ8", false);
            await().atMost(Duration.ofMinutes(1)).until(() -> graphBytes(test) > 0);

            Hits found = test.engine().search(id, query);
            assertThat(found.ids().toList()).isEqualTo(expected.ids().toList());
            assertThat(found.scores()).isEqualTo(expected.scores());
            assertThat(test.engine().indexes().builds().started()).isZero();
        }
    }

    @Test
    void onDiskFreesAndRestoresTheCopyWithoutABuild() {
        try (var test = new TestEngine(directory)) {
            CollectionId id = test.create("c", DIMENSION, ElementType.FLOAT32);
            add(test, id, 0, HardData.CLUSTERS);
            for (int onDisk : new int[] {0, 1, 0}) {
                test.setIndex(
                        id,
                        "HNSW-L2",
                        IndexParameters.newBuilder().setEfConstruction(32).setOnDisk(onDisk));
                test.engine().indexes().built(id).join();

                await().atMost(Duration.ofMinutes(1))
                        .until(() -> (graphBytes(test) == 0) == (onDisk == 1));
                assertThat(recall(test, id, HardData.CLUSTERS, TOP)).isGreaterThanOrEqualTo(0.95);
                assertThat(
                                recall(
                                        test,
                                        id,
                                        HardData.CLUSTERS,
                                        TOP.where(new Condition("tenant = 1"))))
                        .isGreaterThanOrEqualTo(0.95);
            }
            assertThat(test.engine().indexes().builds().started()).isOne();
        }
    }

    @Test
    void graphFilesObeyTheConfiguredWatermarks() throws IOException {
        CollectionId id;
        try (var test = new TestEngine(directory)) {
            id = test.create("c", DIMENSION, ElementType.FLOAT32);
            add(test, id, 0, HardData.CLUSTERS);
            test.setIndex(id, "HNSW-L2", 16, 32);
            test.engine().indexes().built(id).join();
        }
        Files.delete(graphFiles().getFirst());
        var aboveAnyDisk = new Watermarks(1L << 60, 1L << 60);
        try (var test =
                new TestEngine(
                        EngineSettings.builder(directory).diskWatermarks(aboveAnyDisk).build())) {
            await().until(() -> graphBytes(test) > 0);

            assertThat(recall(test, id, HardData.CLUSTERS, TOP)).isGreaterThanOrEqualTo(0.95);
            assertThat(graphFiles()).isEmpty();
        }
    }

    private List<Path> graphFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".graph")).toList();
        }
    }

    private static void add(TestEngine test, CollectionId id, int first, HardData data) {
        List<@Nullable Fields> fields =
                IntStream.range(0, ROWS)
                        .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("tenant", row % 4)))
                        .toList();
        test.add(
                id,
                Ids.range(first, ROWS),
                fields,
                data.vectors(ROWS, DIMENSION, first).toArray(float[][]::new));
        test.engine().checkpoint();
    }

    private static long graphBytes(TestEngine test) {
        return Objects.requireNonNull(test.engine().health().indexMemory().get("graph")).bytes();
    }

    private static double recall(
            TestEngine test, CollectionId id, HardData data, Query.Options options) {
        List<float[]> queries = data.vectors(20, DIMENSION, -1);
        double hits = 0;
        for (float[] query : queries) {
            List<RowId> found = test.engine().search(id, new Query(query, options)).ids().toList();
            assertThat(found).hasSize(K).doesNotHaveDuplicates();
            hits +=
                    test
                            .engine()
                            .search(id, new Query(query, options.exactly()))
                            .ids()
                            .toList()
                            .stream()
                            .filter(found::contains)
                            .count();
        }
        return hits / (K * queries.size());
    }
}
