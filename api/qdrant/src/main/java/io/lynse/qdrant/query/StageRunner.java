package io.lynse.qdrant.query;

import io.lynse.backend.Backend;
import io.lynse.compute.ComputePool;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Condition;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.RowId;
import io.lynse.model.ValueOrder;
import io.lynse.model.WholeRow;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.field.Fields;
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
import java.util.PriorityQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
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
        reader.checkDeadline();
        List<List<Hit>> sources = new ArrayList<>(stage.prefetches().size());
        for (Stage prefetch : stage.prefetches())
            sources.add(run(prefetch.and(stage.where()), false));
        int limit = bounded(stage.limit());
        // Fusing or ranking the results of the prefetches builds a table of all their ids.
        long tableBytes = Hit.HEAP_BYTES * sources.stream().mapToLong(List::size).sum();
        call.memory().countHeap(tableBytes);
        List<Hit> hits =
                switch (stage.scoring()) {
                    case Scoring.ById _ -> firstById(stage.where(), limit);
                    case Scoring.Sample _ -> sample(stage.where(), sources, limit);
                    case Scoring.ByValue(ValueOrder order) ->
                            best(stage, sources, limit, where -> firstByValue(order, where, limit));
                    case Scoring.Nearest nearest ->
                            nearest(stage, nearest, sources, limit, wantsFields);
                    case Scoring.Diverse diverse -> diverse(stage, diverse, sources, limit);
                    case Scoring.ByExamples query -> byExamples(stage, query, sources, limit);
                    case Scoring.RankFusion(long k, List<Float> weights) ->
                            fuse(
                                    () -> Fusions.byRank(sources, k, weights),
                                    stage.threshold(),
                                    limit);
                    case Scoring.ScoreFusion _ ->
                            fuse(() -> Fusions.byScore(sources), stage.threshold(), limit);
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

    /** Ranks the results of the prefetches, or all points that match if there is no prefetch. */
    private List<Hit> best(
            Stage stage,
            List<List<Hit>> sources,
            int limit,
            Function<@Nullable Condition, List<Hit>> ranking) {
        if (sources.isEmpty()) return ranking.apply(stage.where());
        List<Hit> best = List.of();
        for (Condition part :
                Computations.run(call, () -> Conditions.hasIdInParts(distinctIds(sources)))) {
            best =
                    Stream.concat(best.stream(), ranking.apply(part).stream())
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
        // A wider beam than the largest result would bypass --max-top-k.
        var approximate = new Query.Options(limit, withFields, bounded(query.beam()));
        Query.Options options =
                query.exact() || !sources.isEmpty() ? approximate.exactly() : approximate;
        List<Hit> hits = best(stage, sources, limit, where -> search(query, options.where(where)));
        return cut(hits, stage.threshold(), query.space());
    }

    private List<Hit> search(Scoring.Nearest query, Query.Options options) {
        Hits found =
                switch (query.space()) {
                    case VectorSpace.Dense dense ->
                            searchDense(
                                    dense,
                                    new Query(
                                            ((VectorData.Dense) query.vector()).values(), options));
                    case VectorSpace.Sparse(String name, boolean idf) ->
                            backend.vectorFields()
                                    .searchSparse(
                                            schema.name(),
                                            name,
                                            ((VectorData.Sparse) query.vector()).values(),
                                            idf ? SparseWeighting.IDF : SparseWeighting.NONE,
                                            options,
                                            call.memory(),
                                            call.reading(),
                                            call.deadline());
                };
        List<Hit> hits = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            float score =
                    query.space() instanceof VectorSpace.Dense dense
                            ? dense.score(found.scores()[i])
                            : found.scores()[i];
            Fields fields =
                    options.withFields()
                            ? Objects.requireNonNullElse(found.fields().get(i), Fields.EMPTY)
                            : null;
            hits.add(new Hit(found.ids().get(i), score, null, fields));
        }
        return hits;
    }

    private Hits searchDense(VectorSpace.Dense space, Query query) {
        String field = space.field();
        return (field == null
                        ? backend.search()
                                .search(
                                        schema.name(),
                                        query,
                                        call.memory(),
                                        call.reading(),
                                        call.deadline())
                        : backend.vectorFields()
                                .searchVectorField(
                                        schema.name(),
                                        field,
                                        query,
                                        call.memory(),
                                        call.reading(),
                                        call.deadline()))
                .hits();
    }

    /** Keeps the leading hits that are strictly better than a threshold, as Qdrant does. */
    private static List<Hit> cut(List<Hit> hits, @Nullable Float threshold, VectorSpace space) {
        if (threshold == null) return hits;
        return hits.stream()
                .takeWhile(
                        hit ->
                                space.higherIsBetter()
                                        ? hit.score() > threshold
                                        : hit.score() < threshold)
                .toList();
    }

    /** Qdrant's threshold is inclusive for fused scores only. */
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
        try (RequestMemory memory = call.memory().sibling()) {
            List<MarginalRelevance.Candidate> candidates = new ArrayList<>(nearest.size());
            reader.retrieve(
                    nearest,
                    false,
                    true,
                    (hit, row) -> {
                        VectorData vector = Similarity.vectorOf(row, query.nearest().space());
                        if (vector == null) return;
                        memory.countHeap(heapBytes(vector));
                        candidates.add(new MarginalRelevance.Candidate(hit, vector));
                    });
            return Computations.run(
                    call,
                    () ->
                            MarginalRelevance.select(
                                    query, candidates, limit, ComputePool::checkpoint));
        }
    }

    private static long heapBytes(VectorData vector) {
        return switch (vector) {
            case VectorData.Dense(float[] values) -> (long) values.length * Float.BYTES;
            case VectorData.Sparse(SparseVector values) ->
                    (long) values.size() * (Integer.BYTES + Float.BYTES);
        };
    }

    private List<Hit> byExamples(
            Stage stage, Scoring.ByExamples query, List<List<Hit>> sources, int limit) {
        VectorSpace space = query.space();
        Examples examples = query.examples().map(example -> weigh(example, space));
        ToDoubleFunction<WholeRow> scorer =
                row -> {
                    VectorData vector = Similarity.vectorOf(row, space);
                    if (vector == null) return Double.NaN;
                    return query.sums()
                            ? examples.sumOfScores(space, vector)
                            : examples.bestScore(space, vector);
                };
        return cut(
                best(stage, sources, limit, where -> highest(where, limit, true, scorer)),
                stage.threshold(),
                space);
    }

    private VectorData weigh(VectorData vector, VectorSpace space) {
        if (!(space instanceof VectorSpace.Sparse(String name, boolean idf) && idf)) return vector;
        return new VectorData.Sparse(
                backend.vectorFields()
                        .weighSparse(
                                schema.name(),
                                name,
                                ((VectorData.Sparse) vector).values(),
                                call.memory(),
                                call.reading(),
                                call.deadline()));
    }

    /** Scores every point that matches, and returns the best. A score of NaN skips the point. */
    private List<Hit> highest(
            @Nullable Condition where,
            int limit,
            boolean withVectors,
            ToDoubleFunction<WholeRow> scorer) {
        var worstFirst = new PriorityQueue<>(Hit.HIGHEST_FIRST.reversed());
        try (RequestMemory memory = call.memory().sibling()) {
            reader.scan(
                    where,
                    Long.MAX_VALUE,
                    withVectors,
                    row -> {
                        float score = (float) scorer.applyAsDouble(row);
                        if (Float.isNaN(score)) return;
                        worstFirst.add(new Hit(row.id(), score));
                        if (worstFirst.size() > limit) {
                            worstFirst.remove();
                        } else {
                            memory.countHeap(Hit.HEAP_BYTES);
                        }
                    });
            return worstFirst.stream().sorted(Hit.HIGHEST_FIRST).toList();
        }
    }

    /** The points with the highest random scores are a uniform sample. */
    private List<Hit> sample(@Nullable Condition where, List<List<Hit>> sources, int limit) {
        ToDoubleFunction<WholeRow> random = _ -> ThreadLocalRandom.current().nextDouble();
        Stream<Hit> shuffled =
                sources.isEmpty()
                        ? highest(where, limit, false, random).stream()
                        : Computations.run(call, () -> shuffledHits(sources)).stream();
        return shuffled.limit(limit).map(hit -> new Hit(hit.id(), Hit.UNSCORED)).toList();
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
                    false,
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
                .orderBy(
                        schema.name(),
                        order,
                        where,
                        limit,
                        call.memory(),
                        call.reading(),
                        call.deadline())
                .stream()
                .map(row -> new Hit(row.id(), Hit.UNSCORED, row.value(), null))
                .toList();
    }
}
