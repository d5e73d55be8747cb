package io.lynse.qdrant.query;

import io.lynse.backend.Backend;
import io.lynse.compute.ComputePool;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.formula.Formula;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.FormulaScorer;
import io.lynse.model.score.Objective;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.Scorer;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.TextQuery;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Computations;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs the stages of one query, and charges their results to the memory of its call. */
final class StageRunner {
    private final Backend backend;
    private final Limits limits;
    private final Schema schema;
    private final Call call;
    private final PointReader reader;

    StageRunner(Backend backend, Limits limits, Schema schema, Call call) {
        this.backend = backend;
        this.limits = limits;
        this.schema = schema;
        this.call = call;
        reader = new PointReader(backend, schema, call);
    }

    /**
     * Returns the results of a stage, best first. A limit above {@code --max-top-k} is an error
     * only if that many points qualify, because clients send a huge limit to mean "all".
     *
     * @param wantsFields whether to include the payloads if that needs no further read
     */
    List<Hit> run(Stage stage, boolean wantsFields) {
        return run(stage, wantsFields, null);
    }

    /** Like {@link #run(Stage, boolean)}, and records the results of the prefetches in a trace. */
    List<Hit> run(Stage stage, boolean wantsFields, @Nullable PrefetchTrace trace) {
        reader.checkDeadline();
        List<List<Hit>> sources = new ArrayList<>(stage.prefetches().size());
        for (Stage prefetch : stage.prefetches()) {
            long filterBytes = Conditions.andBytes(prefetch.where(), stage.where());
            call.memory().countHeap(filterBytes);
            var inner = new PrefetchTrace();
            List<Hit> found = run(prefetch.and(stage.where()), false, trace == null ? null : inner);
            sources.add(found);
            if (trace != null) {
                call.memory().countHeap(found.size() * Hit.HEAP_BYTES);
                trace.add(prefetch.scoring(), found, inner);
            }
            call.memory().uncountHeap(filterBytes);
        }
        int limit = bounded(stage.limit());
        // Fusing or ranking the results of the prefetches builds a table of all their ids.
        long tableBytes = Hit.HEAP_BYTES * sources.stream().mapToLong(List::size).sum();
        call.memory().countHeap(tableBytes);
        List<Hit> hits =
                switch (stage.scoring()) {
                    case Scoring.ById _ -> firstById(stage.where(), limit);
                    case Scoring.Sample _ -> sample(stage, sources, limit, wantsFields);
                    case Scoring.ByValue(ValueOrder order) -> byValue(stage, order, sources, limit);
                    case Scoring.Nearest nearest ->
                            nearest(stage, nearest, sources, limit, wantsFields);
                    case Scoring.Diverse diverse -> diverse(stage, diverse, sources, limit);
                    case Scoring.ByVectors query ->
                            byVectors(stage, query, sources, limit, wantsFields);
                    case Scoring.ByFormula(Formula formula) ->
                            byFormula(stage, formula, sources, limit, wantsFields);
                    case Scoring.ByText query -> byText(stage, query, sources, limit, wantsFields);
                    case Scoring.RankFusion(long k, List<Float> weights) ->
                            fuse(
                                    () -> Fusions.byRank(sources, k, weights),
                                    stage.threshold(),
                                    limit);
                    case Scoring.ScoreFusion(List<Float> weights) ->
                            fuse(() -> Fusions.byScore(sources, weights), stage.threshold(), limit);
                };
        requireWithinTopK("limit", stage.limit(), hits);
        call.memory().uncountHeap(tableBytes);
        call.memory().countHeap(hits.size() * Hit.HEAP_BYTES);
        return hits;
    }

    /** Returns how many hits to request. One more than the maximum shows that it is exceeded. */
    private int bounded(int limit) {
        return limits.topKMax() > 0 && limit > limits.topKMax() ? limits.topKMax() + 1 : limit;
    }

    private void requireWithinTopK(String field, int requested, List<Hit> hits) {
        if (hits.size() > limits.topKMax()) limits.topK(field, requested);
    }

    /** Orders the results of the prefetches, or all points that match if there is no prefetch. */
    private List<Hit> byValue(Stage stage, ValueOrder order, List<List<Hit>> sources, int limit) {
        return best(stage, sources, limit, where -> firstByValue(order, where, limit));
    }

    /**
     * Runs a search on the results of the prefetches, or on the stage's filter if there is no
     * prefetch. The search's order of two points must not depend on its filter.
     */
    private List<Hit> best(
            Stage stage,
            List<List<Hit>> sources,
            int limit,
            Function<@Nullable Condition, List<Hit>> search) {
        if (sources.isEmpty()) return search.apply(stage.where());
        List<Hit> best = List.of();
        for (Condition part :
                Computations.run(call, () -> Conditions.hasIdInParts(distinctIds(sources)))) {
            best =
                    Stream.concat(best.stream(), search.apply(part).stream())
                            .sorted(Scoring.order(stage.scoring()))
                            .limit(limit)
                            .toList();
        }
        return best;
    }

    private static List<RowId> distinctIds(List<List<Hit>> sources) {
        var ids = new LinkedHashSet<RowId>();
        for (List<Hit> hits : sources) {
            ComputePool.checkpoint();
            for (Hit hit : hits) ids.add(hit.id());
        }
        return List.copyOf(ids);
    }

    private List<Hit> nearest(
            Stage stage,
            Scoring.Nearest query,
            List<List<Hit>> sources,
            int limit,
            boolean withFields) {
        VectorSpace space = query.space();
        if (!sources.isEmpty() || space instanceof VectorSpace.Multi) {
            Scorer scorer = scorer(stage, space, List.of(query.vector()), new Objective.Nearest());
            List<Hit> hits =
                    score(scorer, stage, candidates(sources), limit, withFields).stream()
                            .map(hit -> hit.withScore(Scorers.nearestScore(space, hit.score())))
                            .toList();
            return cut(hits, stage.threshold(), space);
        }
        // A wider beam than the largest result would bypass --max-top-k.
        var approximate = new Query.Options(limit, withFields, bounded(query.beam()));
        Query.Options options = query.exact() ? approximate.exactly() : approximate;
        return cut(
                search(query, stage.idfCorpus(), options.where(stage.where())),
                stage.threshold(),
                space);
    }

    /** Returns the results of the prefetches, or null if the stage has no prefetch. */
    private @Nullable Candidates candidates(List<List<Hit>> sources) {
        if (sources.isEmpty()) return null;
        return Candidates.of(Computations.run(call, () -> Ids.of(distinctIds(sources))));
    }

    /**
     * Runs a scorer on the shards.
     *
     * @param candidates the results of the prefetches, which have passed the stage's filter, or
     *     null to score all points that match it
     */
    private List<Hit> score(
            Scorer scorer,
            Stage stage,
            @Nullable Candidates candidates,
            int limit,
            boolean withFields) {
        Condition where = candidates == null ? stage.where() : null;
        var request = new ScoreRequest(scorer, where, candidates, limit, withFields);
        request = approximateIfAllowed(request, stage.scoring());
        Hits found = backend.search().score(schema.name(), request, call.readCall());
        return toHits(found, withFields, score -> score);
    }

    private ScoreRequest approximateIfAllowed(ScoreRequest request, Scoring scoring) {
        return switch (scoring) {
            case Scoring.Nearest query when !query.exact() ->
                    request.approximately(bounded(query.beam()));
            case Scoring.ByVectors query when !query.exact() ->
                    request.approximately(bounded(query.beam()));
            case Scoring.Diverse query -> approximateIfAllowed(request, query.nearest());
            default -> request;
        };
    }

    private static List<Hit> toHits(Hits found, boolean withFields, DoubleUnaryOperator convert) {
        List<Hit> hits = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            float score = (float) convert.applyAsDouble(found.scores()[i]);
            Fields fields =
                    withFields
                            ? Objects.requireNonNullElse(found.fields().get(i), Fields.EMPTY)
                            : null;
            hits.add(new Hit(found.ids().get(i), score, null, fields));
        }
        return hits;
    }

    private List<Hit> search(
            Scoring.Nearest query, @Nullable Condition corpus, Query.Options options) {
        VectorData vector =
                corpus == null ? query.vector() : weigh(query.vector(), query.space(), corpus);
        Hits found =
                switch (query.space()) {
                    case VectorSpace.Dense dense ->
                            searchDense(
                                    dense,
                                    new Query(
                                            ((VectorData.Dense) query.vector()).values(), options));
                    case VectorSpace.Multi _ ->
                            throw new IllegalArgumentException("MaxSim needs a scorer");
                    case VectorSpace.Sparse(_, String name, boolean idf) ->
                            backend.vectorFields()
                                    .searchSparse(
                                            schema.name(),
                                            name,
                                            ((VectorData.Sparse) vector).values(),
                                            idf && corpus == null
                                                    ? SparseWeighting.IDF
                                                    : SparseWeighting.NONE,
                                            options,
                                            call.readCall());
                };
        return toHits(
                found,
                options.withFields(),
                score ->
                        query.space() instanceof VectorSpace.Dense dense
                                ? dense.score((float) score)
                                : score);
    }

    private Hits searchDense(VectorSpace.Dense space, Query query) {
        String field = space.field();
        return (field == null
                        ? backend.search().search(schema.name(), query, call.readCall())
                        : backend.vectorFields()
                                .searchVectorField(schema.name(), field, query, call.readCall()))
                .hits();
    }

    /** Keeps the leading hits that are strictly better than a threshold, as Qdrant does. */
    private static List<Hit> cut(List<Hit> hits, @Nullable Float threshold, VectorSpace space) {
        if (threshold == null) return hits;
        return hits.stream()
                .takeWhile(hit ->
                        space.higherIsBetter() ? hit.score() > threshold : hit.score() < threshold)
                .toList();
    }

    /** Qdrant's threshold is inclusive for fused scores and formulas only. */
    private List<Hit> fuse(Supplier<List<Hit>> fusion, @Nullable Float threshold, int limit) {
        return Computations.run(call, fusion).stream()
                .takeWhile(hit -> threshold == null || hit.score() >= threshold)
                .limit(limit)
                .toList();
    }

    private List<Hit> diverse(
            Stage stage, Scoring.Diverse query, List<List<Hit>> sources, int limit) {
        int wanted = Math.min(bounded(query.candidates()), QueryLimits.MMR_CANDIDATES_MAX + 1);
        List<Hit> nearest = nearest(stage, query.nearest(), sources, wanted, false);
        requireWithinTopK("candidates_limit", query.candidates(), nearest);
        QueryLimits.require("MMR candidates", nearest.size(), QueryLimits.MMR_CANDIDATES_MAX);
        if (query.nearest().space() instanceof VectorSpace.Multi)
            return new MultivectorDiversity(backend, schema, call).select(query, nearest, limit);
        try (RequestMemory memory = call.memory().sibling()) {
            List<MarginalRelevance.Candidate> candidates = new ArrayList<>(nearest.size());
            reader.retrieve(
                    nearest,
                    false,
                    true,
                    (hit, row) -> {
                        VectorData vector = Scorers.vectorOf(row, query.nearest().space());
                        if (vector == null) return;
                        memory.countHeap(Scorers.toQuery(vector).bytes());
                        candidates.add(new MarginalRelevance.Candidate(hit, vector));
                    });
            return Computations.run(
                    call,
                    () ->
                            MarginalRelevance.select(
                                    query, candidates, limit, ComputePool::checkpoint));
        }
    }

    private List<Hit> byVectors(
            Stage stage,
            Scoring.ByVectors query,
            List<List<Hit>> sources,
            int limit,
            boolean withFields) {
        Scorer scorer = scorer(stage, query.space(), query.vectors(), query.objective());
        List<Hit> hits = score(scorer, stage, candidates(sources), limit, withFields);
        // Qdrant compares the threshold in the order of the distance, even for these scores.
        return cut(hits, stage.threshold(), query.space());
    }

    private List<Hit> byFormula(
            Stage stage, Formula formula, List<List<Hit>> sources, int limit, boolean withFields) {
        Float threshold = stage.threshold();
        try (RequestMemory memory = call.memory().sibling()) {
            memory.countHeap(PrefetchScores.heapBytes(sources));
            Candidates candidates = Computations.run(call, () -> PrefetchScores.of(sources));
            return score(new FormulaScorer(formula), stage, candidates, limit, withFields).stream()
                    .takeWhile(hit -> threshold == null || hit.score() >= threshold)
                    .toList();
        }
    }

    private List<Hit> byText(
            Stage stage,
            Scoring.ByText query,
            List<List<Hit>> sources,
            int limit,
            boolean withFields) {
        Float threshold = stage.threshold();
        return best(stage, sources, limit, where -> searchText(query, where, limit, withFields))
                .stream()
                .takeWhile(hit -> threshold == null || hit.score() > threshold)
                .toList();
    }

    private List<Hit> searchText(
            Scoring.ByText query, @Nullable Condition where, int limit, boolean withFields) {
        Hits found =
                backend.text()
                        .searchText(
                                schema.name(),
                                TextQuery.onPath(
                                        query.text(), query.field(), limit, withFields, where),
                                call.readCall());
        return toHits(found, withFields, score -> score);
    }

    private Scorer scorer(
            Stage stage, VectorSpace space, List<VectorData> vectors, Objective objective) {
        return Scorers.of(
                space,
                vectors.stream().map(vector -> weigh(vector, space, stage.idfCorpus())).toList(),
                objective);
    }

    private VectorData weigh(VectorData vector, VectorSpace space, @Nullable Condition corpus) {
        if (!(space instanceof VectorSpace.Sparse(_, String name, boolean idf) && idf))
            return vector;
        return new VectorData.Sparse(
                backend.vectorFields()
                        .weighSparse(
                                schema.name(),
                                name,
                                ((VectorData.Sparse) vector).values(),
                                corpus,
                                call.readCall()));
    }

    private List<Hit> sample(Stage stage, List<List<Hit>> sources, int limit, boolean withFields) {
        var shuffle = new Scorer.Shuffle(ThreadLocalRandom.current().nextLong());
        List<Hit> shuffled =
                sources.isEmpty()
                        ? score(shuffle, stage, null, limit, withFields)
                        : Computations.run(call, () -> shuffledHits(sources));
        return shuffled.stream().limit(limit).map(hit -> hit.withScore(Hit.UNSCORED)).toList();
    }

    private static List<Hit> shuffledHits(List<List<Hit>> sources) {
        var ids = new ArrayList<>(distinctIds(sources));
        Collections.shuffle(ids, ThreadLocalRandom.current());
        return ids.stream().map(id -> new Hit(id, Hit.UNSCORED)).toList();
    }

    private List<Hit> firstById(@Nullable Condition where, int limit) {
        List<Hit> hits = new ArrayList<>();
        try (RequestMemory memory = call.memory().sibling()) {
            reader.scan(
                    where,
                    limit,
                    row -> {
                        memory.countHeap(Hit.HEAP_BYTES);
                        hits.add(new Hit(row.id(), Hit.UNSCORED));
                    });
        }
        return hits;
    }

    private List<Hit> firstByValue(ValueOrder order, @Nullable Condition where, int limit) {
        return backend
                .values()
                .orderBy(schema.name(), order, where, limit, call.readCall())
                .stream()
                .map(row -> new Hit(row.id(), Hit.UNSCORED, row.value(), null))
                .toList();
    }
}
