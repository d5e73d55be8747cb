package io.lynse.engine.score;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.EmbeddingSet;
import io.lynse.engine.EngineResources;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.VectorScorer;
import io.lynse.model.search.Hits;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Compares scoring requests that use an index with requests that score every row. */
class IndexedScoringIT {
    private static final int K = 10;
    private static final int QUERIES = 20;
    private static final int UNFLUSHED = 100;

    /**
     * @param rowsMax the most rows that the median request may score
     */
    private record Kind(Objective objective, int vectors, int rowsMax) {}

    private static final List<Kind> KINDS =
            List.of(
                    new Kind(new Objective.Nearest(), 1, 11),
                    new Kind(new Objective.BestScore(2), 2, 22),
                    new Kind(new Objective.BestScore(2), 4, 32),
                    new Kind(new Objective.BestScore(0), 1, 138),
                    new Kind(Objective.WeightedSum.ofExamples(3, 0), 3, 128),
                    new Kind(Objective.WeightedSum.ofExamples(2, 1), 3, 128),
                    new Kind(Objective.WeightedSum.ofExamples(1, 1), 2, 512),
                    new Kind(
                            Objective.WeightedSum.ofFeedback(new float[] {1, 0.5f}, 1, 1, 1),
                            3,
                            128),
                    new Kind(Objective.WeightedSum.ofExamples(1, 2), 3, 128),
                    new Kind(new Objective.Discover(), 3, 330),
                    new Kind(new Objective.Discover(), 7, 1_400),
                    new Kind(new Objective.Context(), 6, 138));

    private static final List<Objective> MOSTLY_NEGATIVE =
            List.of(new Objective.BestScore(0), Objective.WeightedSum.ofExamples(1, 2));

    @TempDir Path directory;
    private EngineResources resources;
    private TestEngine engine;
    private CollectionId id;

    @BeforeEach
    void open() {
        EngineSettings settings = EngineSettings.of(directory);
        resources = new EngineResources(settings, FlushObserver.NONE, 256 << 20);
        engine = new TestEngine(settings, resources);
        id = engine.create("c", EmbeddingSet.DIMENSION, ElementType.FLOAT32);
    }

    @AfterEach
    void close() {
        engine.close();
        resources.close();
    }

    @ParameterizedTest
    @CsvSource({"HNSW-COS,", "HNSW-L2,", "HNSW-IP, named"})
    void fewCandidatesIncludeTheBestRows(String mode, @Nullable String field) throws IOException {
        checkRecall(EmbeddingSet.sample(), mode, field);
    }

    @Test
    void fewCandidatesIncludeTheBestRowsOfTheFullSet() throws IOException {
        checkRecall(EmbeddingSet.full(), "HNSW-COS", null);
    }

    @Test
    void exactRequestsSelectiveFiltersAndContradictoryExamplesScoreEveryRow() throws IOException {
        EmbeddingSet set = EmbeddingSet.sample();
        add(set, 0, 5_000, null);
        var first = new QueryVector.Dense(set.queries().row(0));
        var second = new QueryVector.Dense(set.queries().row(1));
        var scorer =
                new VectorScorer(
                        null, Metric.IP, List.of(first, second), new Objective.BestScore(2));
        score(new ScoreRequest(scorer, null, null, K, false));
        assertThat(resources.scoredRows.sumThenReset()).isEqualTo(5_000);
        score(
                new ScoreRequest(scorer, new Condition("digit < 4"), null, K, false)
                        .approximately(0));
        assertThat(resources.scoredRows.sumThenReset()).isEqualTo(2_000);

        for (Objective objective :
                List.of(
                        new Objective.BestScore(2),
                        new Objective.Context(),
                        new Objective.Discover(),
                        Objective.WeightedSum.ofExamples(2, 2))) {
            var vectors = new ArrayList<QueryVector>(List.of(first, second, second, first));
            if (objective instanceof Objective.Discover) vectors.addFirst(first);
            var contradictory = new VectorScorer(null, Metric.IP, vectors, objective);
            var request = new ScoreRequest(contradictory, null, null, K, false);
            assertSame(score(request.approximately(0)), score(request));
        }
    }

    @Test
    void theSparseIndexGivesTheResultOfScoringEveryRow() throws IOException {
        var random = new Random(3);
        EmbeddingSet set = EmbeddingSet.sample();
        int from = 0;
        for (int to : new int[] {4_500, 4_950, 5_000}) {
            engine.engine().checkpoint();
            add(set, from, to, null);
            apply(
                    new AttachmentChange.Sparse(
                            Ids.range(from, to - from).toList(),
                            IntStream.range(from, to).mapToObj(_ -> sparse(random)).toList()));
            from = to;
        }
        engine.setDeleted(id, Ids.range(0, 500), true);
        for (Kind kind : KINDS) {
            for (int query = 0; query < 6; query++) {
                List<QueryVector> vectors =
                        IntStream.range(0, kind.vectors)
                                .<QueryVector>mapToObj(_ -> new QueryVector.Sparse(sparse(random)))
                                .toList();
                int k = query < 4 ? K : 3_000;
                var request =
                        new ScoreRequest(
                                new VectorScorer(null, Metric.IP, vectors, kind.objective),
                                filter(query),
                                null,
                                k,
                                false);
                Hits expected = score(request.among(Candidates.of(Ids.range(0, 5_000))));
                resources.scoredRows.reset();
                assertSame(score(request), expected);
                if (k == K) assertThat(resources.scoredRows.sum()).as("%s", kind).isLessThan(500);
            }
        }
    }

    /** Small integers cause ties, and products of both signs. */
    private static SparseVector sparse(Random random) {
        long[] indices = random.longs(0, 200).distinct().limit(6).sorted().toArray();
        var values = new float[indices.length];
        for (int i = 0; i < values.length; i++) values[i] = 2 * random.nextInt(5) - 3;
        return SparseVector.of(indices, values);
    }

    private void checkRecall(EmbeddingSet set, String modeName, @Nullable String name) {
        IndexMode mode = IndexMode.parse(modeName).orElseThrow();
        load(set, mode, name);
        for (Kind kind : KINDS) {
            double found = 0;
            var scored = new long[QUERIES];
            for (int query = 0; query < QUERIES; query++) {
                List<QueryVector> vectors = examples(set, query, kind.vectors);
                var request =
                        new ScoreRequest(
                                new VectorScorer(name, mode.metric(), vectors, kind.objective),
                                filter(query),
                                null,
                                K,
                                false);
                // Ties make several results correct, so recall is defined by the scores.
                float least = score(request).scores()[K - 1];
                resources.scoredRows.reset();
                Hits hits = score(request.approximately(0));
                scored[query] = resources.scoredRows.sum();
                assertSame(hits, score(request.among(Candidates.of(hits.ids()))));
                // Most hits tie at 0, so any other choice of them would repeat rows across pages.
                if (kind.objective instanceof Objective.Context) assertSame(hits, score(request));
                for (float score : hits.scores()) found += score >= least ? 1 : 0;
            }
            Arrays.sort(scored);
            double recall = found / (QUERIES * K);
            System.out.printf(
                    "%s, %d rows, %s: recall %.3f, scored rows: median %d, maximum %d%n",
                    modeName,
                    set.base().count(),
                    kind,
                    recall,
                    scored[QUERIES / 2],
                    scored[QUERIES - 1]);
            assertThat(recall).as("%s", kind).isGreaterThanOrEqualTo(0.95);
            // No nearest-neighbor search finds the farthest rows.
            if (mode.metric() == Metric.L2 && MOSTLY_NEGATIVE.contains(kind.objective)) continue;
            assertThat(scored[QUERIES / 2]).as("%s", kind).isLessThanOrEqualTo(kind.rowsMax);
        }
    }

    /** Every third request rates the hits of one search. The others have unrelated examples. */
    private static List<QueryVector> examples(EmbeddingSet set, int query, int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        query % 3 == 0
                                ? set.base().row(set.groundTruth()[query][3 * i])
                                : set.queries().row((query * count + i) % set.queries().count()))
                .<QueryVector>map(QueryVector.Dense::new)
                .toList();
    }

    /** Leaves a graph with deleted rows, and further rows in the memtable. */
    private void load(EmbeddingSet set, IndexMode mode, @Nullable String name) {
        VectorField field =
                name == null
                        ? null
                        : new VectorField(
                                name,
                                EmbeddingSet.DIMENSION,
                                ElementType.FLOAT32,
                                mode,
                                IndexParameters.NONE);
        if (field != null)
            apply(
                    new AttachmentChange.Define(
                            field.withIndex(IndexMode.flat(mode.metric()), IndexParameters.NONE),
                            false));
        int indexed = set.base().count() - UNFLUSHED;
        for (int from = 0; from < indexed; from += 5_000)
            add(set, from, Math.min(indexed, from + 5_000), field);
        if (field == null) {
            engine.setIndex(id, mode);
        } else {
            apply(new AttachmentChange.Define(field, true));
        }
        assertThat(engine.engine().indexes().built(id).join().linked()).isEqualTo(indexed);
        engine.setDeleted(id, Ids.range(0, 200), true);
        add(set, indexed, indexed + UNFLUSHED, field);
    }

    private void add(EmbeddingSet set, int from, int to, @Nullable VectorField field) {
        Ids ids = Ids.range(from, to - from);
        float[][] vectors =
                IntStream.range(from, to).mapToObj(set.base()::row).toArray(float[][]::new);
        List<@Nullable Fields> fields =
                IntStream.range(from, to)
                        .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("digit", row % 10)))
                        .toList();
        engine.add(
                id,
                ids,
                fields,
                field == null ? vectors : new float[to - from][EmbeddingSet.DIMENSION]);
        if (field != null) apply(new AttachmentChange.Named(field, ids.toList(), List.of(vectors)));
    }

    private static @Nullable Condition filter(int query) {
        return query % 4 == 0 ? new Condition("digit < 9") : null;
    }

    private void apply(AttachmentChange change) {
        engine.apply(change.type(), change.message(id, TestEngine.requestId()));
    }

    private Hits score(ScoreRequest request) {
        return engine.engine()
                .score(
                        id,
                        request,
                        RequestMemory.unbounded(),
                        Deadline.after(Duration.ofMinutes(5)));
    }

    private static void assertSame(Hits actual, Hits expected) {
        assertThat(actual.ids().toList()).isEqualTo(expected.ids().toList());
        assertThat(actual.scores()).isEqualTo(expected.scores());
    }
}
