package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexMemory;
import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the graphs of named vector fields against exact search. */
class FieldGraphIT {

    private static final int DIMENSION = 12;
    private static final int K = 10;
    private static final int QUERIES = 30;

    /** Earlier rows have no named vector, so ordinals differ from document numbers. */
    private static final int FIRST = 300;

    private static final Query.Options TOP = new Query.Options(K, false, 0);

    /** A graph that misses many neighbors. Only a graph search can have a recall below 1. */
    private static final Map<String, Integer> POOR =
            Map.of("m", 2, "ef_construction", 8, "ef_search", K);

    @TempDir Path directory;

    private final Random random = new Random(5);
    private TestEngine engine;
    private CollectionId id;

    @SuppressWarnings("NullAway.Init") // Each test calls create.
    private VectorField field;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory);
        id = engine.create("c", 1, ElementType.FLOAT32);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"HNSW-IP, FLOAT32", "DISKANN-COS, FLOAT16", "HNSW-L1, FLOAT32"})
    void theDefaultGraphFindsTheNearestRows(String mode, ElementType elements) {
        create(mode, Map.of(), elements, generate(2_100, this::gaussian));

        assertThat(built().linked()).isEqualTo(FIRST + 2_100);
        assertThat(recall(this::gaussian, TOP)).isGreaterThanOrEqualTo(0.95);
    }

    @Test
    void searchesUseTheGraphUnlessAScanIsFaster() {
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(4_000, this::gaussian));
        built();

        double narrow = recall(this::gaussian, TOP);
        assertThat(narrow).isBetween(0.1, 0.8);
        assertThat(recall(this::gaussian, new Query.Options(K, false, 200)))
                .isGreaterThan(narrow + 0.15);
        assertThat(recall(this::gaussian, TOP.where(new Condition("row >= 1000"))))
                .isBetween(0.1, 0.8);
        assertThat(recall(this::gaussian, TOP.where(new Condition("row < 1000")))).isOne();
        assertThat(recall(this::gaussian, TOP.exactly())).isOne();
    }

    @Test
    void filteredDeletedAndReplacedRowsAreSkippedAfterTheReaderChanges() {
        List<float[]> vectors = generate(4_000, this::gaussian);
        create(
                "HNSW-L2",
                Map.of("ef_construction", 48, "ef_search", 12),
                ElementType.FLOAT32,
                vectors);
        built();
        engine.setDeleted(id, Ids.range(FIRST, 300), true);
        engine.upsert(id, Ids.range(FIRST + 300, 100), mainVectors(100));

        for (int pass = 0; pass < 2; pass++) {
            assertThat(search(vectors.get(7), TOP).ids().toList())
                    .doesNotContainAnyElementsOf(Ids.range(FIRST, 300).toList());
            assertThat(search(vectors.get(350), TOP).ids().toList())
                    .doesNotHaveDuplicates()
                    .startsWith(Ids.of(FIRST + 350).toList().getFirst());
            assertThat(recall(this::gaussian, TOP)).isGreaterThan(0.85);
            Query.Options filtered = TOP.where(new Condition("row < 3800"));
            assertThat(search(vectors.get(3_900), filtered).ids().toList())
                    .hasSize(K)
                    .doesNotContainAnyElementsOf(Ids.range(3_800, 500).toList());
            engine.engine().checkpoint();
        }

        engine.setDeleted(id, Ids.range(FIRST, 4_000 - K), true);
        assertThat(recall(this::gaussian, TOP)).isOne();
    }

    @Test
    void duplicatesAndZeroVectorsAreOrderedAsByExactSearch() {
        float[] zero = new float[DIMENSION];
        float[] repeated = gaussian();
        List<float[]> vectors =
                IntStream.range(0, 2_400)
                        .mapToObj(row -> row % 4 == 0 ? zero : row % 4 == 1 ? repeated : gaussian())
                        .toList();
        create("HNSW-L2", Map.of("ef_construction", 32), ElementType.FLOAT32, vectors);
        assertThat(built().linked()).isEqualTo(FIRST + 2_400);

        for (boolean representativesDeleted : List.of(false, true)) {
            engine.setDeleted(id, Ids.range(FIRST, 2), representativesDeleted);
            for (float[] query : List.of(zero, repeated)) {
                assertThat(search(query, TOP).ids().toList())
                        .isEqualTo(search(query, exact(TOP)).ids().toList());
            }
        }
    }

    @Test
    void aZeroVectorHasTheCosineDistanceOneToEveryVector() {
        List<float[]> vectors =
                IntStream.range(0, 2_100)
                        .mapToObj(row -> row == 0 ? new float[DIMENSION] : gaussian())
                        .toList();
        create("HNSW-COS", Map.of("ef_construction", 16), ElementType.FLOAT32, vectors);
        built();

        assertThat(search(vectors.getFirst(), TOP).scores()).hasSize(K).containsOnly(1);
        Hits all = search(gaussian(), new Query.Options(2_100, false, 0));
        assertThat(all.scores()[all.ids().toList().indexOf(Ids.of(FIRST).get(0))]).isOne();
    }

    @Test
    void theGraphFollowsRestartsAndTheMode() throws IOException {
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(2_100, this::gaussian));
        built();
        engine.engine().checkpoint();

        engine.reopen();
        await().until(() -> engine.engine().indexes().state(id).linked() == FIRST + 2_100);
        built();
        assertThat(engine.engine().indexes().builds().started())
                .as("builds after the restart")
                .isZero();
        assertThat(engine.engine().indexes().progress(id).phase())
                .isEqualTo(IndexState.Phase.READY);
        assertThat(engine.engine().indexes().progress(id).unlinked()).isZero();
        assertThat(recall(this::gaussian, TOP)).isLessThan(0.9);

        apply(
                new AttachmentChange.Define(
                        field.withIndex(
                                IndexMode.parse("FLAT-L2").orElseThrow(), IndexParameters.NONE),
                        true));
        assertThat(recall(this::gaussian, TOP)).isOne();
        await().until(() -> engine.engine().indexes().bytes() == 0);
        await().until(() -> graphFiles().isEmpty());
    }

    @Test
    void aFieldWithTooFewVectorsForAGraphLeavesNoRowsUnindexed() {
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(2_000, this::gaussian));
        built();

        assertThat(engine.engine().indexes().progress(id).unlinked()).isZero();
    }

    @Test
    void aGraphBeyondTheBudgetIsReportedAndSearchedInItsFile() {
        engine.close();
        engine =
                new TestEngine(
                        EngineSettings.builder(directory)
                                .indexMemory(new IndexMemory(1_000, 1 << 30, 0, 0))
                                .build());
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(2_100, this::gaussian));

        assertThat(built().problem()).isNotNull();
        assertThat(recall(this::gaussian, TOP)).isBetween(0.1, 0.9);
    }

    @Test
    void aGraphServesUntilTheOneWithNewParametersReplacesIt() {
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(2_100, this::gaussian));
        built();

        apply(
                new AttachmentChange.Define(
                        field.withIndex(field.indexMode(), IndexParameters.NONE), true));

        assertThat(engine.engine().indexes().progress(id).unlinked()).isZero();
        built();
        assertThat(recall(this::gaussian, TOP)).isGreaterThanOrEqualTo(0.95);
        await().until(() -> graphFiles().size() == 1);
    }

    @Test
    void aMissingFileIsBuiltAgain() throws IOException {
        create("HNSW-L2", POOR, ElementType.FLOAT32, generate(2_100, this::gaussian));
        built();
        engine.engine().checkpoint();
        engine.close();
        for (Path file : graphFiles()) Files.delete(file);

        engine = new TestEngine(directory);

        assertThat(built().linked()).isEqualTo(FIRST + 2_100);
        assertThat(engine.engine().indexes().builds().completed()).isOne();
        assertThat(recall(this::gaussian, TOP)).isBetween(0.1, 0.9);
    }

    @Test
    void aMergeLinksOnlyTheNewVectors() {
        create(
                "HNSW-L2",
                Map.of("ef_construction", 32),
                ElementType.FLOAT32,
                generate(3_000, this::gaussian));
        built();
        Ids added = Ids.range(FIRST + 3_000, 2_100);
        engine.add(id, added, mainVectors(2_100));
        built();

        apply(new AttachmentChange.Named(field, added.toList(), generate(2_100, this::gaussian)));

        assertThat(built().linked()).isEqualTo(FIRST + 5_100);
        assertThat(engine.engine().indexes().builds().insertions()).isEqualTo(5_100);
        assertThat(recall(this::gaussian, TOP)).isGreaterThanOrEqualTo(0.95);
    }

    @Test
    void rowsThatAreWrittenAgainKeepTheirNodesInBothGraphs() {
        List<float[]> vectors = generate(3_000, this::gaussian);
        create("HNSW-L2", Map.of("ef_construction", 32), ElementType.FLOAT32, vectors);
        float[][] main =
                vectors.stream().map(vector -> Arrays.copyOf(vector, 1)).toArray(float[][]::new);
        engine.upsert(id, Ids.range(FIRST, 3_000), main);
        engine.setIndex(id, "HNSW-L2", 8, 16);
        built();
        GraphBuildCounter.Counts before = engine.engine().indexes().builds();

        engine.upsert(id, Ids.range(FIRST, 2_000), Arrays.copyOf(main, 2_000));

        assertThat(built().unlinked()).isZero();
        GraphBuildCounter.Counts after = engine.engine().indexes().builds();
        assertThat(after.completed()).isEqualTo(before.completed() + 2);
        assertThat(after.insertions()).isEqualTo(before.insertions());
        assertThat(recall(this::gaussian, TOP)).isGreaterThanOrEqualTo(0.95);
    }

    private List<Path> graphFiles() throws IOException {
        return StoredFiles.list(directory.resolve("collections/" + id), ".*\\.graph");
    }

    private void create(
            String modeName,
            Map<String, Integer> parameters,
            ElementType elements,
            List<float[]> vectors) {
        int rows = FIRST + vectors.size();
        List<@Nullable Fields> fields =
                IntStream.range(0, rows)
                        .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("row", row)))
                        .toList();
        engine.add(id, Ids.range(0, rows), fields, mainVectors(rows));
        IndexMode mode = IndexMode.parse(modeName).orElseThrow();
        field =
                new VectorField(
                        "f", DIMENSION, elements, mode, IndexParameters.of(mode, parameters));
        apply(
                new AttachmentChange.Define(
                        field.withIndex(IndexMode.flat(mode.metric()), IndexParameters.NONE),
                        false));
        apply(
                new AttachmentChange.Named(
                        field, Ids.range(FIRST, vectors.size()).toList(), vectors));
        apply(new AttachmentChange.Define(field, true));
    }

    private static float[][] mainVectors(int rows) {
        return new float[rows][1];
    }

    private void apply(AttachmentChange change) {
        engine.apply(change.type(), change.message(id, TestEngine.requestId()));
    }

    private IndexState built() {
        engine.engine().checkpoint();
        await().atMost(Duration.ofMinutes(2))
                .until(() ->
                        engine.engine().indexes().progress(id).phase() == IndexState.Phase.READY);
        return engine.engine().indexes().state(id);
    }

    private Hits search(float[] query, Query.Options options) {
        return engine.engine()
                .searchVectorField(
                        id,
                        "f",
                        new Query(query, options),
                        RequestMemory.unbounded(),
                        Deadline.after(Duration.ofMinutes(1)));
    }

    /** A search with a threshold is always exact, so it provides the ground truth. */
    private Query.Options exact(Query.Options options) {
        double threshold = field.metric().higherIsBetter() ? -1e30 : 1e30;
        return new Query.Options(K, false, 0, OptionalDouble.of(threshold)).where(options.where());
    }

    /** Also verifies that each true neighbor that is found has its exact score. */
    private double recall(Supplier<float[]> queries, Query.Options options) {
        double found = 0;
        for (int q = 0; q < QUERIES; q++) {
            float[] query = queries.get();
            Hits near = search(query, options);
            Hits truth = search(query, exact(options));
            assertThat(near.ids().toList()).hasSize(K).doesNotHaveDuplicates();
            for (int rank = 0; rank < K; rank++) {
                int trueRank = truth.ids().toList().indexOf(near.ids().toList().get(rank));
                if (trueRank < 0) continue;
                assertThat(near.scores()[rank]).isEqualTo(truth.scores()[trueRank]);
                found++;
            }
        }
        return found / (QUERIES * K);
    }

    private static List<float[]> generate(int count, Supplier<float[]> vectors) {
        return Stream.generate(vectors).limit(count).toList();
    }

    private float[] gaussian() {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian();
        return vector;
    }
}
