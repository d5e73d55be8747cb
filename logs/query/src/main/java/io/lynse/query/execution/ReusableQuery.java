package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.aggregate.Panes;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.logql.LogQlOrigin;
import io.lynse.query.syntax.QueryEnvironment;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;

/**
 * A query without its time range. Equal instances have the same partial result for the same events.
 * An API key's scope is not part of it, because a scope hides only whole streams.
 */
sealed interface ReusableQuery {
    /** The names and types of the stored fields. */
    record FieldList() implements ReusableQuery {}

    /** A count of all events by stored fields. */
    record FieldValues(Aggregation.CountedFields fields) implements ReusableQuery {
        @Override
        public long heapBytes() {
            return QueryBudget.sizeOf(fields.keys());
        }
    }

    /**
     * One pipeline of a query.
     *
     * @param hasBuckets whether the first key is a time bucket, which can depend on the number of
     *     steps
     */
    record Text(
            String text,
            @Nullable ZoneId zone,
            int position,
            boolean hasBuckets,
            Panes.@Nullable Grid grid)
            implements ReusableQuery {
        @Override
        public long heapBytes() {
            return QueryBudget.sizeOf(text);
        }
    }

    /** Returns null if the partial results of the aggregation are not cached. */
    static @Nullable ReusableQuery of(
            ShardRequest.Scope scope, Aggregation aggregation, ChunkAggregator aggregator) {
        if (!scope.environment().derivesLevel()) return null;
        Aggregation.CountedFields fields = aggregator.countedFields();
        if (fields != null) return new FieldValues(fields);
        // The environment has a start time or the rows of subqueries only if the query uses them.
        ZoneId zone = scope.environment().zone();
        if (!scope.environment().equals(new QueryEnvironment(zone, Instant.EPOCH))) return null;
        String text = reusableText(scope.text(), aggregation, aggregator);
        if (text == null) return null;
        return new Text(
                text, zone, scope.position(), aggregation.isTimechart(), aggregation.paneGrid());
    }

    private static @Nullable String reusableText(
            String text, Aggregation aggregation, ChunkAggregator aggregator) {
        if (aggregation.hasPanes()) return LogQlOrigin.withoutTimes(text);
        if (aggregation.isTimechart()) return aggregation.hasSmallStates() ? text : null;
        if (aggregator.listsSources()) return text;
        return aggregation.onlyAdds() ? LogQlOrigin.withoutTimes(text) : null;
    }

    /** Returns the times at which a partial result can be divided, or null if there are none. */
    default Panes.@Nullable Grid grid() {
        return null;
    }

    default long heapBytes() {
        return 0;
    }
}
