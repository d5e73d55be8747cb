package io.lynse.qdrant.query;

import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.VectorData;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.ContextExamplePair;
import io.qdrant.client.grpc.Points.ContextInput;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendInput;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.RecommendStrategy;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;
import io.qdrant.client.grpc.Points.SparseIndices;
import io.qdrant.client.grpc.Points.VectorExample;
import io.qdrant.client.grpc.Points.VectorInput;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/**
 * Converts the search, recommend and discover requests to the universal query that replaced them.
 */
final class OlderRequests {
    private OlderRequests() {}

    static QueryPoints convert(SearchPoints request) {
        QdrantErrors.requireAtLeast("search_request.limit", request.getLimit(), 1);
        var query =
                QueryPoints.newBuilder()
                        .setQuery(
                                Points.Query.newBuilder()
                                        .setNearest(
                                                input(
                                                        request.getVectorList(),
                                                        request.hasSparseIndices()
                                                                ? request.getSparseIndices()
                                                                : null)))
                        .setUsing(request.getVectorName())
                        .setLimit(request.getLimit())
                        .setOffset(request.getOffset())
                        .setParams(request.getParams())
                        .setWithPayload(request.getWithPayload())
                        .setWithVectors(request.getWithVectors());
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasScoreThreshold()) query.setScoreThreshold(request.getScoreThreshold());
        return query.build();
    }

    static QueryPoints convert(RecommendPoints request) {
        QdrantErrors.requireAtLeast("recommend_request.limit", request.getLimit(), 1);
        var query =
                QueryPoints.newBuilder()
                        .setQuery(
                                recommend(
                                        inputs(
                                                request.getPositiveList(),
                                                request.getPositiveVectorsList()),
                                        inputs(
                                                request.getNegativeList(),
                                                request.getNegativeVectorsList()),
                                        request.getStrategyValue()))
                        .setUsing(request.getUsing())
                        .setLimit(request.getLimit())
                        .setOffset(request.getOffset())
                        .setParams(request.getParams())
                        .setWithPayload(request.getWithPayload())
                        .setWithVectors(request.getWithVectors());
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasScoreThreshold()) query.setScoreThreshold(request.getScoreThreshold());
        if (request.hasLookupFrom()) query.setLookupFrom(request.getLookupFrom());
        return query.build();
    }

    static QueryPoints convert(DiscoverPoints request) {
        QdrantErrors.requireAtLeast("discover_request.limit", request.getLimit(), 1);
        if (!request.hasTarget() && request.getContextCount() == 0)
            throw QdrantErrors.badRequest("target and/or context_pairs must be specified");
        var context = ContextInput.newBuilder();
        for (ContextExamplePair pair : request.getContextList()) {
            context.addPairsBuilder()
                    .setPositive(input(pair.getPositive()))
                    .setNegative(input(pair.getNegative()));
        }
        var query =
                QueryPoints.newBuilder()
                        .setUsing(request.getUsing())
                        .setLimit(request.getLimit())
                        .setOffset(request.getOffset())
                        .setParams(request.getParams())
                        .setWithPayload(request.getWithPayload())
                        .setWithVectors(request.getWithVectors());
        if (request.hasTarget()) {
            query.getQueryBuilder()
                    .getDiscoverBuilder()
                    .setTarget(input(request.getTarget().getSingle()))
                    .setContext(context);
        } else {
            query.getQueryBuilder().setContext(context);
        }
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasLookupFrom()) query.setLookupFrom(request.getLookupFrom());
        return query.build();
    }

    static QueryPointGroups convert(SearchPointGroups request) {
        var query =
                QueryPointGroups.newBuilder()
                        .setCollectionName(request.getCollectionName())
                        .setQuery(
                                Points.Query.newBuilder()
                                        .setNearest(
                                                input(
                                                        request.getVectorList(),
                                                        request.hasSparseIndices()
                                                                ? request.getSparseIndices()
                                                                : null)))
                        .setUsing(request.getVectorName())
                        .setGroupBy(request.getGroupBy())
                        .setLimit(Integer.toUnsignedLong(request.getLimit()))
                        .setGroupSize(Integer.toUnsignedLong(request.getGroupSize()))
                        .setParams(request.getParams())
                        .setWithPayload(request.getWithPayload())
                        .setWithVectors(request.getWithVectors());
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasScoreThreshold()) query.setScoreThreshold(request.getScoreThreshold());
        if (request.hasWithLookup()) query.setWithLookup(request.getWithLookup());
        return query.build();
    }

    static QueryPointGroups convert(RecommendPointGroups request) {
        var query =
                QueryPointGroups.newBuilder()
                        .setCollectionName(request.getCollectionName())
                        .setQuery(
                                recommend(
                                        inputs(
                                                request.getPositiveList(),
                                                request.getPositiveVectorsList()),
                                        inputs(
                                                request.getNegativeList(),
                                                request.getNegativeVectorsList()),
                                        request.getStrategyValue()))
                        .setUsing(request.getUsing())
                        .setGroupBy(request.getGroupBy())
                        .setLimit(Integer.toUnsignedLong(request.getLimit()))
                        .setGroupSize(Integer.toUnsignedLong(request.getGroupSize()))
                        .setParams(request.getParams())
                        .setWithPayload(request.getWithPayload())
                        .setWithVectors(request.getWithVectors());
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasScoreThreshold()) query.setScoreThreshold(request.getScoreThreshold());
        if (request.hasLookupFrom()) query.setLookupFrom(request.getLookupFrom());
        if (request.hasWithLookup()) query.setWithLookup(request.getWithLookup());
        return query.build();
    }

    /** Returns the query whose results are grouped. */
    static QueryPoints ungrouped(QueryPointGroups request) {
        var query =
                QueryPoints.newBuilder()
                        .addAllPrefetch(request.getPrefetchList())
                        .setQuery(request.getQuery())
                        .setUsing(request.getUsing())
                        .setParams(request.getParams());
        if (request.hasFilter()) query.setFilter(request.getFilter());
        if (request.hasScoreThreshold()) query.setScoreThreshold(request.getScoreThreshold());
        if (request.hasLookupFrom()) query.setLookupFrom(request.getLookupFrom());
        return query.build();
    }

    private static Points.Query recommend(
            List<VectorInput> positive, List<VectorInput> negative, int strategy) {
        if (positive.isEmpty() && strategy == RecommendStrategy.AverageVector_VALUE) {
            throw QdrantErrors.badRequest(
                    "At least one positive vector ID required with this strategy");
        }
        if (positive.isEmpty() && negative.isEmpty()) {
            throw QdrantErrors.badRequest(
                    "At least one positive or negative vector ID required with this strategy");
        }
        return Points.Query.newBuilder()
                .setRecommend(
                        RecommendInput.newBuilder()
                                .addAllPositive(positive)
                                .addAllNegative(negative)
                                .setStrategyValue(strategy))
                .build();
    }

    private static List<VectorInput> inputs(List<PointId> ids, List<Points.Vector> vectors) {
        return Stream.concat(
                        ids.stream().map(id -> VectorInput.newBuilder().setId(id).build()),
                        vectors.stream().map(OlderRequests::input))
                .toList();
    }

    private static VectorInput input(VectorExample example) {
        return switch (example.getExampleCase()) {
            case ID -> VectorInput.newBuilder().setId(example.getId()).build();
            case VECTOR -> input(example.getVector());
            case EXAMPLE_NOT_SET -> VectorInput.getDefaultInstance();
        };
    }

    @SuppressWarnings("deprecation") // clients before 1.16 send the deprecated fields
    private static VectorInput input(Points.Vector vector) {
        var input = VectorInput.newBuilder();
        return switch (vector.getVectorCase()) {
            case DENSE -> input.setDense(vector.getDense()).build();
            case SPARSE -> input.setSparse(vector.getSparse()).build();
            case MULTI_DENSE -> input.setMultiDense(vector.getMultiDense()).build();
            case DOCUMENT -> input.setDocument(vector.getDocument()).build();
            case IMAGE -> input.setImage(vector.getImage()).build();
            case OBJECT -> input.setObject(vector.getObject()).build();
            case VECTOR_NOT_SET -> {
                if (vector.hasVectorsCount()) {
                    yield input.setMultiDense(VectorData.unflatten("vector", vector)).build();
                }
                yield input(vector.getDataList(), vector.hasIndices() ? vector.getIndices() : null);
            }
        };
    }

    private static VectorInput input(List<Float> values, @Nullable SparseIndices indices) {
        var input = VectorInput.newBuilder();
        if (indices == null)
            return input.setDense(DenseVector.newBuilder().addAllData(values)).build();
        return input.setSparse(
                        Points.SparseVector.newBuilder()
                                .addAllIndices(indices.getDataList())
                                .addAllValues(values))
                .build();
    }
}
