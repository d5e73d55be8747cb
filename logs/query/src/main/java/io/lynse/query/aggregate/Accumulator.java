package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

/**
 * The state of one or more aggregates over the same argument, in one group. Merging the states of
 * two sets of rows gives the state of their union. Not thread-safe.
 */
interface Accumulator {
    /**
     * Adds a value that {@link AccumulatorKind#convert} returned.
     *
     * @param time the position of the row in time; only ordered kinds get the real one
     */
    void add(Object value, RowTime time);

    void write(ValueOutput out);

    /** Merges a state that {@link #write} wrote into this one. */
    void merge(ValueInput in);

    @Nullable Object result(AggregateCall call);

    default boolean isApproximate() {
        return false;
    }

    /** Returns null for a result that exceeds the range of a double. */
    static @Nullable Double finite(double value) {
        return Double.isFinite(value) ? value : null;
    }
}
