package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.aggregate.Panes;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.logql.LogQlOrigin;
import io.lynse.query.syntax.QueryEnvironment;

import org.jspecify.annotations.Nullable;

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
    record Text(String text, int position, boolean hasBuckets, Panes.@Nullable Grid grid)
            implements ReusableQuery {
        @Override
        public long heapBytes() {
            return QueryBudget.sizeOf(text);
        }
    }

    /** Returns null if the partial results of the aggregation are not cached. */
    static @Nullable ReusableQuery of(
            ShardRequest.Scope scope, Aggregation aggregation, ChunkAggregator aggregator) {
        Aggregation.CountedFields fields = aggregator.countedFields();
        if (fields != null) return new FieldValues(fields);
        // If a template reads the clock, the environment has the start of the query.
        if (!scope.environment().equals(QueryEnvironment.DEFAULT)) return null;
        String text =
                aggregator.listsSources() ? scope.text() : LogQlOrigin.withoutTimes(scope.text());
        boolean hasSmallStates = aggregation.onlyAdds() || aggregator.listsSources();
        if (text == null || !(hasSmallStates || aggregation.hasPanes())) return null;
        return new Text(text, scope.position(), aggregation.isTimechart(), aggregation.paneGrid());
    }

    /** Returns the times at which a partial result can be divided, or null if there are none. */
    default Panes.@Nullable Grid grid() {
        return null;
    }

    default long heapBytes() {
        return 0;
    }
}
