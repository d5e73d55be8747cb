package io.lynse.qdrant.query;

import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.Objective;
import io.lynse.model.score.VectorScorer;
import io.lynse.qdrant.filter.FilterTranslator;
import io.lynse.qdrant.filter.TenantSearch;
import io.lynse.qdrant.model.DocumentFound;
import io.lynse.qdrant.model.NewerField;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;
import io.lynse.qdrant.point.Orderings;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.ContextInput;
import io.qdrant.client.grpc.Points.DiscoverInput;
import io.qdrant.client.grpc.Points.LookupLocation;
import io.qdrant.client.grpc.Points.Mmr;
import io.qdrant.client.grpc.Points.NaiveFeedbackStrategy;
import io.qdrant.client.grpc.Points.NearestInputWithMmr;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendInput;
import io.qdrant.client.grpc.Points.RelevanceFeedbackInput;
import io.qdrant.client.grpc.Points.Rrf;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.VectorInput;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Validates one query, and replaces its point ids with vectors. An instance is used once. */
final class Planner {
    static final int DEFAULT_LIMIT = 10;
    private static final int DEFAULT_RRF_K = 2;
    private static final float DEFAULT_DIVERSITY = 0.5f;

    /** Reads the points that a query names as examples. */
    interface Lookup {
        /** Returns the collection that {@code lookup_from} names, or throws. */
        Schema collection(String name);

        /** Returns the points that exist, with their vectors of one name. */
        List<WholeRow> points(Schema collection, List<RowId> ids, String vectorName);

        /** Receives the example that does not exist, before the planner throws for it. */
        default void onMissingPoint(PointId id) {}

        /** Charges the request for a copy of a vector or a filter. */
        default void countCopy(long bytes) {}

        /** Computes the {@linkplain Examples#average average} within the limits of the request. */
        VectorData average(Examples examples);
    }

    private final Schema schema;
    private final Lookup lookup;
    private final Set<RowId> exampleIds = new LinkedHashSet<>();
    private int prefetchCount;

    private Planner(Schema schema, Lookup lookup) {
        this.schema = schema;
        this.lookup = lookup;
    }

    /**
     * Returns the root stage. Its limit includes the offset, and its filter excludes every point of
     * the collection that any stage uses as an example.
     */
    static Stage plan(QueryPoints request, Schema schema, Lookup lookup) {
        long limit = request.hasLimit() ? request.getLimit() : DEFAULT_LIMIT;
        QdrantErrors.requireAtLeast("internal.limit", limit, 1);
        var root =
                PrefetchQuery.newBuilder()
                        .addAllPrefetch(request.getPrefetchList())
                        .setUsing(request.getUsing())
                        .setLimit((long) QueryLimits.saturate(limit) + offset(request));
        if (request.hasQuery()) root.setQuery(request.getQuery());
        if (request.hasFilter()) root.setFilter(request.getFilter());
        if (request.hasParams()) root.setParams(request.getParams());
        if (request.hasScoreThreshold()) root.setScoreThreshold(request.getScoreThreshold());
        if (request.hasLookupFrom()) root.setLookupFrom(request.getLookupFrom());
        var planner = new Planner(schema, lookup);
        Stage stage = planner.stage(TenantSearch.apply(root.build(), schema), 0);
        return stage.and(Conditions.lacksId(planner.exampleIds));
    }

    /**
     * Returns the number of results to skip. Qdrant ignores the offset of a plain random sample.
     */
    static int offset(QueryPoints request) {
        if (request.getQuery().hasSample() && request.getPrefetchCount() == 0) return 0;
        return QueryLimits.saturate(request.getOffset());
    }

    private Stage stage(PrefetchQuery request, int depth) {
        QueryLimits.require("nested levels of prefetches", depth, QueryLimits.PREFETCH_DEPTH_MAX);
        prefetchCount += request.getPrefetchCount();
        QueryLimits.require("prefetches", prefetchCount, QueryLimits.PREFETCHES_MAX);
        long requested = request.hasLimit() ? request.getLimit() : DEFAULT_LIMIT;
        QdrantErrors.requireAtLeast("prefetch.limit", requested, 1);
        int limit = QueryLimits.saturate(requested);
        // As in Qdrant, an error in a prefetch is reported first.
        List<Stage> prefetches = new ArrayList<>(request.getPrefetchCount());
        for (PrefetchQuery prefetch : request.getPrefetchList())
            prefetches.add(stage(prefetch, depth + 1));
        validate(request);
        validate(request.getParams());
        Scoring scoring = scoring(request, limit);
        return new Stage(
                scoring,
                prefetches,
                request.hasFilter() ? translate(request.getFilter()) : null,
                limit,
                request.hasScoreThreshold() ? Float.valueOf(request.getScoreThreshold()) : null,
                request.getParams().getIdf().hasCorpus()
                        ? translate(request.getParams().getIdf().getCorpus())
                        : null);
    }

    /** A text match includes the stop words of its index, so it can exceed the request by far. */
    private @Nullable Condition translate(Filter filter) {
        Condition where = FilterTranslator.translate(filter, schema);
        lookup.countCopy(Conditions.heapBytes(where));
        return where;
    }

    private void validate(PrefetchQuery request) {
        Points.Query query = request.getQuery();
        boolean lacksQuery =
                query.getVariantCase() == Points.Query.VariantCase.VARIANT_NOT_SET
                        && query.getUnknownFields().isEmpty();
        if (lacksQuery && request.getPrefetchCount() > 0) {
            throw QdrantErrors.badRequest(
                    "A query is needed to merge the prefetches. Can't have prefetches without"
                            + " defining a query.");
        }
        if (lacksQuery && request.hasScoreThreshold()) {
            throw QdrantErrors.badRequest(
                    "A query is needed to use the score_threshold. Can't have score_threshold"
                            + " without defining a query.");
        }
        if (query.hasOrderBy() && request.hasScoreThreshold()) {
            throw QdrantErrors.badRequest("Can't use score_threshold with an order_by query.");
        }
        if (query.hasFormula() && request.getPrefetchCount() == 0)
            throw QdrantErrors.wrongInput("cannot apply Formula without prefetches");
        if (query.hasFusion() || query.hasRrf() || NewerField.DBSF.bytes(query) != null) {
            if (!request.getUsing().isEmpty()) {
                throw QdrantErrors.badRequest(
                        "Fusion queries cannot be combined with the 'using' field.");
            }
            if (request.getPrefetchCount() == 0)
                throw QdrantErrors.wrongInput("cannot apply Fusion without prefetches");
        }
        if (request.hasLookupFrom()) {
            // Qdrant reports a missing collection even if the query has no point id.
            lookup.collection(request.getLookupFrom().getCollectionName());
        }
    }

    private static void validate(SearchParams params) {
        if (params.hasHnswEf())
            QdrantErrors.requireAtLeast("params.hnsw_ef", params.getHnswEf(), 1);
        if (params.getQuantization().hasOversampling()
                && params.getQuantization().getOversampling() < 1) {
            throw QdrantErrors.validation(
                    "params.quantization.oversampling", "must be 1.0 or larger");
        }
        requireFraction("params.acorn.max_selectivity", params.getAcorn().getMaxSelectivity());
    }

    private static void requireFraction(String field, double value) {
        if (Double.isNaN(value) || value < 0 || value > 1) {
            throw QdrantErrors.validation(
                    field, "value " + value + " invalid, must be from 0.0 to 1.0");
        }
    }

    private Scoring scoring(PrefetchQuery request, int limit) {
        Points.Query query = request.getQuery();
        return switch (query.getVariantCase()) {
            case VARIANT_NOT_SET -> newerScoring(request);
            case TEXT -> TextQueries.plan(query.getText(), request, schema);
            case NEAREST -> nearest(request, query.getNearest());
            case NEAREST_WITH_MMR -> diverse(request, query.getNearestWithMmr(), limit);
            case RECOMMEND -> recommend(request, query.getRecommend());
            case ORDER_BY -> new Scoring.ByValue(Orderings.of(query.getOrderBy(), schema));
            case SAMPLE ->
                    switch (query.getSample()) {
                        case Random -> new Scoring.Sample();
                        case UNRECOGNIZED -> throw QdrantErrors.unsupported("this kind of sample");
                    };
            case FUSION ->
                    switch (query.getFusion()) {
                        case RRF ->
                                rankFusion(Rrf.getDefaultInstance(), request.getPrefetchCount());
                        case DBSF -> scoreFusion(List.of(), request.getPrefetchCount());
                        case UNRECOGNIZED -> throw QdrantErrors.unsupported("this kind of fusion");
                    };
            case RRF -> rankFusion(query.getRrf(), request.getPrefetchCount());
            case DISCOVER -> discover(request, query.getDiscover());
            case CONTEXT -> context(request, query.getContext());
            case FORMULA ->
                    new Scoring.ByFormula(FormulaTranslator.translate(query.getFormula(), schema));
            case RELEVANCE_FEEDBACK -> feedback(request, query.getRelevanceFeedback());
        };
    }

    /** Plans a query whose kind is a {@link NewerField}, or a request without a query. */
    private Scoring newerScoring(PrefetchQuery request) {

        Points.DenseVector weights =
                NewerField.DBSF.parse(request.getQuery(), Points.DenseVector.parser());
        if (weights != null) return scoreFusion(weights.getDataList(), request.getPrefetchCount());
        if (!request.getQuery().getUnknownFields().isEmpty())
            throw QdrantErrors.wrongInput("query: malformed message");
        return new Scoring.ById();
    }

    private static Scoring rankFusion(Rrf rrf, int prefetches) {
        long k = rrf.hasK() ? Integer.toUnsignedLong(rrf.getK()) : DEFAULT_RRF_K;
        QdrantErrors.requireAtLeast("query.rrf.k", k, 1);
        return new Scoring.RankFusion(k, weights("rrf", rrf.getWeightsList(), prefetches));
    }

    private static Scoring scoreFusion(List<Float> weights, int prefetches) {
        if (weights.stream().anyMatch(weight -> weight < 0))
            throw QdrantErrors.validation("query.dbsf.weights", "must not be negative");
        return new Scoring.ScoreFusion(weights("dbsf", weights, prefetches));
    }

    private static List<Float> weights(String fusion, List<Float> given, int prefetches) {
        if (given.isEmpty()) return java.util.Collections.nCopies(prefetches, 1f);
        if (given.size() != prefetches) {
            throw QdrantErrors.wrongInput(
                    fusion.toUpperCase(Locale.ROOT)
                            + " weights length ("
                            + given.size()
                            + ") does not match number of prefetches ("
                            + prefetches
                            + ")");
        }
        if (!given.stream().allMatch(Float::isFinite)) {
            throw QdrantErrors.validation("query." + fusion + ".weights", "must be finite numbers");
        }
        return given;
    }

    private Scoring diverse(PrefetchQuery request, NearestInputWithMmr input, int limit) {
        Mmr mmr = input.getMmr();
        float diversity = mmr.hasDiversity() ? mmr.getDiversity() : DEFAULT_DIVERSITY;
        requireFraction("query.mmr.diversity", diversity);
        long candidates = Integer.toUnsignedLong(mmr.getCandidatesLimit());
        if (candidates > QueryLimits.MMR_CANDIDATES_MAX) {
            throw QdrantErrors.validation(
                    "query.mmr.candidates_limit",
                    "value "
                            + candidates
                            + " invalid, must be "
                            + QueryLimits.MMR_CANDIDATES_MAX
                            + " or smaller");
        }
        return new Scoring.Diverse(
                nearest(request, input.getNearest()),
                mmr.hasCandidatesLimit() ? (int) candidates : limit,
                1 - diversity);
    }

    private Scoring.Nearest nearest(PrefetchQuery request, VectorInput input) {
        VectorSpace space = space(request);
        return nearest(
                space, vectors(List.of(input), request, space).getFirst(), request.getParams());
    }

    private Scoring.Nearest nearest(VectorSpace space, VectorData vector, SearchParams params) {
        return new Scoring.Nearest(
                space,
                prepare(vector, space),
                QueryLimits.saturate(params.getHnswEf()),
                params.getExact());
    }

    private Scoring recommend(PrefetchQuery request, RecommendInput input) {
        int count = input.getPositiveCount() + input.getNegativeCount();
        if (count == 0) {
            throw QdrantErrors.validation(
                    "query.recommend.positives, negatives",
                    "At least one positive or negative vector/id must be provided");
        }
        List<VectorInput> inputs = new ArrayList<>(input.getPositiveList());
        inputs.addAll(input.getNegativeList());
        if (inputs.stream()
                .anyMatch(each -> each.hasDense() && each.getDense().getDataCount() == 0))
            throw QdrantErrors.wrongInput(
                    "query.recommend: an example must not be an empty vector");
        int positives = input.getPositiveCount();
        return switch (input.getStrategy()) {
            case AverageVector -> average(request, inputs, positives);
            case BestScore -> byVectors(request, inputs, new Objective.BestScore(positives));
            case SumScores ->
                    byVectors(
                            request,
                            inputs,
                            Objective.WeightedSum.ofExamples(positives, count - positives));
            case UNRECOGNIZED -> throw QdrantErrors.unsupported("this recommendation strategy");
        };
    }

    private Scoring average(PrefetchQuery request, List<VectorInput> inputs, int positives) {
        VectorSpace space = space(request);
        List<VectorData> vectors = vectors(inputs, request, space);
        if (positives == 0) {
            throw QdrantErrors.wrongInput(
                    "Positive vectors should not be empty with `average` strategy");
        }
        var examples =
                new Examples(
                        vectors.subList(0, positives), vectors.subList(positives, vectors.size()));
        return nearest(space, lookup.average(examples), request.getParams());
    }

    private Scoring discover(PrefetchQuery request, DiscoverInput input) {
        if (!input.hasTarget())
            throw QdrantErrors.validation("query.discover.target", "a target is required");
        List<VectorInput> inputs = new ArrayList<>(List.of(input.getTarget()));
        inputs.addAll(flatten(input.getContext()));
        return byVectors(request, inputs, new Objective.Discover());
    }

    private Scoring context(PrefetchQuery request, ContextInput input) {
        if (input.getPairsCount() > 0)
            return byVectors(request, flatten(input), new Objective.Context());
        // Without pairs, every point that has the vector scores 0.
        VectorSpace space = space(request);
        return new Scoring.ByVectors(
                space,
                List.of(Scorers.zero(space)),
                new Objective.WeightedSum(List.of(0.0)),
                0,
                request.getParams().getExact());
    }

    private static List<VectorInput> flatten(ContextInput context) {
        return context.getPairsList().stream()
                .flatMap(pair -> Stream.of(pair.getPositive(), pair.getNegative()))
                .toList();
    }

    private Scoring feedback(PrefetchQuery request, RelevanceFeedbackInput input) {
        String field = "internal.query.relevance_feedback";
        if (input.getFeedbackCount() == 0)
            throw QdrantErrors.validation(
                    field + ".feedback", "feedback elements must be non-empty");
        if (!input.getStrategy().hasNaive())
            throw QdrantErrors.validation(field + ".strategy", "a strategy is required");
        NaiveFeedbackStrategy naive = input.getStrategy().getNaive();
        if (!(naive.getB() >= 0)) {
            throw QdrantErrors.validation(
                    field + ".strategy.naive.b",
                    "value " + naive.getB() + " invalid, must be 0.0 or larger");
        }
        // Checked before the weights, which take quadratic time.
        QueryLimits.require("examples", 1 + input.getFeedbackCount(), QueryLimits.EXAMPLES_MAX);
        List<VectorInput> inputs = new ArrayList<>(List.of(input.getTarget()));
        var ratings = new float[input.getFeedbackCount()];
        for (int i = 0; i < ratings.length; i++) {
            inputs.add(input.getFeedback(i).getExample());
            ratings[i] = input.getFeedback(i).getScore();
            if (!Float.isFinite(ratings[i]))
                throw QdrantErrors.validation(field + ".feedback.score", "must be a finite number");
        }
        return byVectors(
                request,
                inputs,
                Objective.WeightedSum.ofFeedback(
                        ratings, naive.getA(), naive.getB(), naive.getC()));
    }

    private Scoring byVectors(
            PrefetchQuery request, List<VectorInput> inputs, Objective objective) {
        VectorSpace space = space(request);
        // A point that is named twice has one vector, which must be prepared only once.
        var prepared = new IdentityHashMap<VectorData, VectorData>();
        List<VectorData> vectors = new ArrayList<>(inputs.size());
        for (VectorData vector : vectors(inputs, request, space))
            vectors.add(prepared.computeIfAbsent(vector, _ -> prepare(vector, space)));
        SearchParams params = request.getParams();
        return new Scoring.ByVectors(
                space,
                vectors,
                objective,
                QueryLimits.saturate(params.getHnswEf()),
                params.getExact());
    }

    private VectorSpace space(PrefetchQuery request) {
        VectorSpace space = schema.vector(request.getUsing());
        if (request.getParams().hasIdf()
                && !(space instanceof VectorSpace.Sparse sparse && sparse.idf())) {
            throw QdrantErrors.wrongInput(
                    "search param `idf` requires a sparse vector with the `idf` modifier, which"
                            + " vector \""
                            + space.name()
                            + "\" is not");
        }
        return space;
    }

    /**
     * Returns validated vectors in the order of the inputs. They are not yet normalized, because
     * Qdrant averages them first.
     */
    private List<VectorData> vectors(
            List<VectorInput> inputs, PrefetchQuery request, VectorSpace space) {
        QueryLimits.require("examples", inputs.size(), QueryLimits.EXAMPLES_MAX);
        VectorSpace unchanged =
                switch (space) {
                    case VectorSpace.Dense dense ->
                            new VectorSpace.Dense(
                                    dense.name(),
                                    dense.field(),
                                    dense.size(),
                                    Distance.Dot,
                                    Datatype.Float32);
                    case VectorSpace.Multi multi ->
                            new VectorSpace.Multi(
                                    multi.name(),
                                    multi.field(),
                                    multi.size(),
                                    Distance.Dot,
                                    Datatype.Float32);
                    case VectorSpace.Sparse _ -> space;
                };
        List<VectorData> vectors = new ArrayList<>(inputs.size());
        List<PointId> ids = new ArrayList<>();
        for (VectorInput input : inputs) {
            switch (input.getVariantCase()) {
                case ID -> ids.add(input.getId());
                case DENSE ->
                        vectors.add(
                                VectorData.dense(
                                        "query", input.getDense().getDataList(), unchanged));
                case SPARSE ->
                        vectors.add(
                                VectorData.sparse(
                                        "query",
                                        input.getSparse().getIndicesList(),
                                        input.getSparse().getValuesList(),
                                        unchanged));
                case MULTI_DENSE ->
                        vectors.add(
                                VectorData.multi(
                                        "query",
                                        input.getMultiDense().getVectorsList(),
                                        unchanged));
                case DOCUMENT -> throw new DocumentFound();
                case IMAGE, OBJECT ->
                        throw QdrantErrors.unsupported(
                                "server-side inference from images or objects; send vectors");
                case VARIANT_NOT_SET ->
                        throw QdrantErrors.wrongInput("query: a vector or a point ID is missing");
            }
        }
        if (!ids.isEmpty()) {
            Iterator<VectorData> stored = storedVectors(ids, request).iterator();
            var checked = new IdentityHashMap<VectorData, VectorData>();
            for (int i = 0; i < inputs.size(); i++) {
                if (inputs.get(i).hasId())
                    vectors.add(
                            i,
                            checked.computeIfAbsent(
                                    stored.next(), each -> prepare(each, unchanged)));
            }
        }
        if (space instanceof VectorSpace.Multi) {
            // An average would concatenate them before the scorer checks their size.
            VectorScorer.requireBytes(vectors.stream().map(Scorers::toQuery).toList());
        }
        return vectors;
    }

    private List<VectorData> storedVectors(List<PointId> ids, PrefetchQuery request) {
        LookupLocation from = request.getLookupFrom();
        Schema source =
                request.hasLookupFrom() ? lookup.collection(from.getCollectionName()) : schema;
        String name = from.hasVectorName() ? from.getVectorName() : request.getUsing();
        List<RowId> distinct = PointIds.toRowIds(ids, source);
        if (source.name().equals(schema.name())) exampleIds.addAll(distinct);
        Map<RowId, WholeRow> rows = new HashMap<>();
        for (WholeRow row : lookup.points(source, distinct, name)) rows.put(row.id(), row);
        // Only one copy of a point is charged to the request, however often it is named.
        Map<RowId, VectorData> decoded = new HashMap<>();
        List<VectorData> vectors = new ArrayList<>(ids.size());
        for (PointId pointId : ids) {
            RowId id = PointIds.toRowId(pointId, source);
            WholeRow row = rows.get(id);
            if (row == null) {
                lookup.onMissingPoint(pointId);
                throw QdrantErrors.missingPoint(id);
            }
            // As in Qdrant, a missing point is reported before an unknown vector name.
            VectorData vector =
                    decoded.computeIfAbsent(id, _ -> Scorers.vectorOf(row, source.vector(name)));
            if (vector == null)
                throw QdrantErrors.notFound(
                        "Vector with name \"" + name + "\" for point not found");
            vectors.add(vector);
        }
        return vectors;
    }

    private VectorData prepare(VectorData vector, VectorSpace space) {
        if (vector instanceof VectorData.Multi(Vectors values)) {
            lookup.countCopy(Scorers.toQuery(vector).bytes());
            return VectorData.multi(values, space);
        }
        if (space instanceof VectorSpace.Multi
                && vector instanceof VectorData.Dense(float[] values))
            return VectorData.multi(Vectors.of(values), space);
        if (space instanceof VectorSpace.Dense dense
                && vector instanceof VectorData.Dense(float[] values)) {
            return new VectorData.Dense(dense.prepare(values));
        }
        if (space instanceof VectorSpace.Sparse && vector instanceof VectorData.Sparse)
            return vector;
        throw QdrantErrors.wrongInput(
                "Conversion between sparse and regular vectors failed: lookup_from names another"
                        + " kind of vector than '"
                        + space.name()
                        + "'");
    }
}
