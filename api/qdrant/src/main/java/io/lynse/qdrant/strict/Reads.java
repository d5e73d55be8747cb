package io.lynse.qdrant.strict;

import com.google.protobuf.Message;

import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.CountPoints;
import io.qdrant.client.grpc.Points.DiscoverBatchPoints;
import io.qdrant.client.grpc.Points.DiscoverPoints;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.RecommendPointGroups;
import io.qdrant.client.grpc.Points.RecommendPoints;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.SearchBatchPoints;
import io.qdrant.client.grpc.Points.SearchMatrixPoints;
import io.qdrant.client.grpc.Points.SearchPointGroups;
import io.qdrant.client.grpc.Points.SearchPoints;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Finds the {@link Read}s of a request. */
final class Reads {
    private static final long LIMIT_DEFAULT = 10;
    private static final long GROUP_SIZE_DEFAULT = 3;
    private static final long SAMPLE_DEFAULT = 10;

    private Reads() {}

    /** Returns the searches of a batch, or an empty list for any other request. */
    static List<? extends Message> batchOf(Message request) {
        return switch (request) {
            case QueryBatchPoints batch -> batch.getQueryPointsList();
            case SearchBatchPoints batch -> batch.getSearchPointsList();
            case RecommendBatchPoints batch -> batch.getRecommendPointsList();
            case DiscoverBatchPoints batch -> batch.getDiscoverPointsList();
            default -> List.of();
        };
    }

    /** Returns the reads of a request, including its prefetches. A write has none. */
    static List<Read> of(Message request) {
        return switch (request) {
            case GetPoints get ->
                    List.of(Read.of(Filter.getDefaultInstance(), 0, false, get.getIdsCount()));
            case ScrollPoints scroll ->
                    List.of(
                            Read.of(
                                    scroll.getFilter(),
                                    Integer.toUnsignedLong(scroll.getLimit()),
                                    false,
                                    1));
            case CountPoints count ->
                    List.of(
                            Read.of(
                                    count.getFilter(),
                                    0,
                                    !count.hasExact() || count.getExact(),
                                    1));
            case FacetCounts facet ->
                    List.of(Read.of(facet.getFilter(), facet.getLimit(), facet.getExact(), 1));
            case SearchMatrixPoints matrix -> List.of(matrix(matrix));
            case SearchPoints search ->
                    List.of(
                            Read.of(
                                    search.getFilter(),
                                    search.getParams(),
                                    search.getLimit(),
                                    SearchCost.of(search.getSparseIndices())));
            case SearchPointGroups search ->
                    List.of(
                            Read.of(
                                            search.getFilter(),
                                            search.getParams(),
                                            groupLimit(search.getLimit(), search.getGroupSize()),
                                            SearchCost.of(search.getSparseIndices()))
                                    .groupedBy(search.getGroupBy()));
            case RecommendPoints recommend ->
                    List.of(
                            Read.of(
                                    recommend.getFilter(),
                                    recommend.getParams(),
                                    recommend.getLimit(),
                                    SearchCost.of(recommend)));
            case RecommendPointGroups recommend ->
                    List.of(
                            Read.of(
                                            recommend.getFilter(),
                                            recommend.getParams(),
                                            groupLimit(
                                                    recommend.getLimit(), recommend.getGroupSize()),
                                            SearchCost.of(recommend))
                                    .groupedBy(recommend.getGroupBy()));
            case DiscoverPoints discover ->
                    List.of(
                            Read.of(
                                    discover.getFilter(),
                                    discover.getParams(),
                                    discover.getLimit(),
                                    SearchCost.of(discover)));
            case QueryPoints query -> stage(asStage(query), null);
            case QueryPointGroups groups -> stage(asStage(groups), groups.getGroupBy());
            default -> batchOf(request).stream().flatMap(search -> of(search).stream()).toList();
        };
    }

    private static Read matrix(SearchMatrixPoints matrix) {
        long limit =
                product(
                        matrix.hasSample() ? matrix.getSample() : 1,
                        matrix.hasLimit() ? matrix.getLimit() : 1);
        long searches = matrix.hasSample() ? matrix.getSample() : SAMPLE_DEFAULT;
        return Read.of(
                matrix.getFilter(), limit, false, 1L + Math.clamp(searches, 0, Integer.MAX_VALUE));
    }

    private static PrefetchQuery asStage(QueryPoints query) {
        return PrefetchQuery.newBuilder()
                .addAllPrefetch(query.getPrefetchList())
                .setQuery(query.getQuery())
                .setUsing(query.getUsing())
                .setFilter(query.getFilter())
                .setParams(query.getParams())
                .setLimit(query.hasLimit() ? query.getLimit() : LIMIT_DEFAULT)
                .build();
    }

    private static PrefetchQuery asStage(QueryPointGroups groups) {
        return PrefetchQuery.newBuilder()
                .addAllPrefetch(groups.getPrefetchList())
                .setQuery(groups.getQuery())
                .setUsing(groups.getUsing())
                .setFilter(groups.getFilter())
                .setParams(groups.getParams())
                .setLimit(
                        product(
                                groups.hasLimit() ? groups.getLimit() : LIMIT_DEFAULT,
                                groups.hasGroupSize() ? groups.getGroupSize() : GROUP_SIZE_DEFAULT))
                .build();
    }

    /** A stage with prefetches only rescores their results, so it uses no index and is free. */
    private static List<Read> stage(PrefetchQuery stage, @Nullable String groupBy) {
        var reads = new ArrayList<Read>();
        for (PrefetchQuery prefetch : stage.getPrefetchList()) reads.addAll(stage(prefetch, null));
        boolean searches = reads.isEmpty();
        Query query = stage.getQuery();
        Read read =
                Read.of(
                                stage.getFilter(),
                                stage.getParams(),
                                stage.hasLimit() ? stage.getLimit() : LIMIT_DEFAULT,
                                searches ? SearchCost.of(query) : 0)
                        .withQuery(
                                query,
                                searches && comparesVectors(query) ? stage.getUsing() : null);
        reads.add(groupBy == null ? read : read.groupedBy(groupBy));
        return reads;
    }

    private static boolean comparesVectors(Query query) {
        return switch (query.getVariantCase()) {
            case NEAREST, NEAREST_WITH_MMR, RECOMMEND, DISCOVER, CONTEXT, RELEVANCE_FEEDBACK ->
                    true;
            case ORDER_BY, FUSION, RRF, SAMPLE, FORMULA, TEXT, VARIANT_NOT_SET -> false;
        };
    }

    private static long groupLimit(int groups, int groupSize) {
        return Integer.toUnsignedLong(groups) * Integer.toUnsignedLong(groupSize);
    }

    /** Multiplies unsigned numbers, and returns the largest one on overflow. */
    private static long product(long left, long right) {
        return Math.unsignedMultiplyHigh(left, right) == 0 ? left * right : -1;
    }
}
