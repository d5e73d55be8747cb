package io.lynse.qdrant.strict;

import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.SearchParams;

import org.jspecify.annotations.Nullable;

/**
 * The parts of one search, prefetch, scroll, count or facet that strict mode limits.
 *
 * @param limit the unsigned number of requested results, or 0 if the request has no limit
 * @param params the search parameters, which also hold the {@code exact} of a count or a facet
 * @param groupBy the payload key of a grouped search
 * @param query the query of the Query API, or the default instance
 * @param searchedVector the vector whose index a query of the Query API searches
 * @param tokens the cost against the read rate limit
 */
record Read(
        Filter filter,
        SearchParams params,
        long limit,
        @Nullable String groupBy,
        Query query,
        @Nullable String searchedVector,
        long tokens) {

    /** Returns a read that costs these tokens, and one for each condition of its filter. */
    static Read of(Filter filter, SearchParams params, long limit, long tokens) {
        return new Read(
                filter,
                params,
                limit,
                null,
                Query.getDefaultInstance(),
                null,
                tokens + Filters.leaves(filter).size());
    }

    static Read of(Filter filter, long limit, boolean exact, long tokens) {
        return of(filter, SearchParams.newBuilder().setExact(exact).build(), limit, tokens);
    }

    Read groupedBy(String key) {
        return new Read(filter, params, limit, key, query, searchedVector, tokens);
    }

    Read withQuery(Query newQuery, @Nullable String vector) {
        return new Read(filter, params, limit, groupBy, newQuery, vector, tokens);
    }
}
