package io.lynse.qdrant.strict;

import com.google.protobuf.Message;

import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.RecommendStrategy;
import io.qdrant.client.grpc.Points.SparseIndices;
import io.qdrant.client.grpc.Points.SparseVector;
import io.qdrant.client.grpc.Points.Vector;

import java.util.List;

/**
 * Counts the tokens that a search takes from the read rate limit, as Qdrant does: one for each
 * vector that it compares, one for each point that it retrieves as an example, and one for the
 * condition that excludes those points.
 */
final class SearchCost {
    private static final int SPARSE_INDICES_PER_TOKEN = 64;

    private long vectors;
    private long ids;

    private SearchCost() {}

    /** Returns the cost of a search for one vector, which is dense if it has no indices. */
    static long of(SparseIndices indices) {
        return ofSparse(indices.getDataCount());
    }

    static long of(Query query) {
        return count(query)
                .tokens(query.hasRecommend() && isAverage(query.getRecommend().getStrategy()));
    }

    static long of(RecommendPoints request) {
        return count(request).tokens(isAverage(request.getStrategy()));
    }

    static long of(RecommendPointGroups request) {
        return count(request).tokens(isAverage(request.getStrategy()));
    }

    static long of(DiscoverPoints request) {
        return count(request).tokens(false);
    }

    private static boolean isAverage(RecommendStrategy strategy) {
        return strategy == RecommendStrategy.AverageVector;
    }

    private long tokens(boolean comparesAverage) {
        long compared = comparesAverage ? 1 : Math.max(1, vectors + ids);
        return compared + (ids == 0 ? 0 : ids + 1);
    }

    private static SearchCost count(Message examples) {
        var cost = new SearchCost();
        cost.add(examples);
        return cost;
    }

    /** Finds the vectors and ids in the fields of any kind of query. */
    private void add(Object part) {
        switch (part) {
            case PointId _ -> ids++;
            case DenseVector _, Points.Document _ -> vectors++;
            case SparseVector sparse -> vectors += ofSparse(sparse.getIndicesCount());
            case Vector vector ->
                    vectors +=
                            Math.max(
                                    WrittenVectors.vectorCount(vector),
                                    ofSparse(WrittenVectors.sparseLength(vector)));
            // The ids of a condition are not examples.
            case Condition _ -> {}
            case Message message -> message.getAllFields().values().forEach(this::add);
            case List<?> list -> list.forEach(this::add);
            default -> {}
        }
    }

    private static long ofSparse(long indices) {
        return Math.max(1, Math.ceilDiv(indices, SPARSE_INDICES_PER_TOKEN));
    }
}
