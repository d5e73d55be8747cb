package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.logql.LogQlOrigin;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.Span;

import org.jspecify.annotations.Nullable;

/**
 * A LogQL query that only counts and adds, apart from its time range. Equal instances have the same
 * partial state for the same events. Grafana repeats such queries with a moving range.
 *
 * @param position the pipeline within the text
 * @param span the time buckets, if the aggregation has any
 */
record CountingQuery(String text, int position, @Nullable Span span) {
    /** Returns null for any other query. */
    static @Nullable CountingQuery of(ShardRequest.Scope scope, Aggregation aggregation) {
        if (!aggregation.onlyAdds() || !scope.environment().equals(QueryEnvironment.DEFAULT))
            return null;
        String text = LogQlOrigin.withoutTimes(scope.text(), aggregation.isTimechart());
        return text == null ? null : new CountingQuery(text, scope.position(), aggregation.span());
    }
}
