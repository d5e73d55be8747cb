package io.lynse.query.aggregate;

import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/** The kinds of state. Aggregates with the same kind and argument share one state. */
enum AccumulatorKind {
    COUNT,
    SUM,
    EXTREMES,
    VARIANCE,
    PERCENTILES,
    DISTINCT_COUNT,
    EARLIEST,
    LATEST,
    VALUES;

    static AccumulatorKind of(AggregateCall.Kind function) {
        return switch (function) {
            case COUNT -> COUNT;
            case SUM, AVG -> SUM;
            case MIN, MAX, RANGE -> EXTREMES;
            case STDEV, VAR -> VARIANCE;
            case PERCENTILE -> PERCENTILES;
            case DC -> DISTINCT_COUNT;
            case EARLIEST -> EARLIEST;
            case LATEST -> LATEST;
            case VALUES -> VALUES;
        };
    }

    /**
     * Returns what the accumulator needs of a value, or null if it skips the value. This is
     * separate from adding, so that it can be done once per dictionary code.
     */
    @Nullable Object convert(@Nullable Object value) {
        return switch (this) {
            case COUNT, EARLIEST, LATEST, VALUES -> value;
            case SUM, VARIANCE, PERCENTILES -> Values.number(value);
            case EXTREMES ->
                    value instanceof Instant ? value : Values.of(Values.exactNumber(value));
            case DISTINCT_COUNT -> Values.groupKey(value);
        };
    }

    Accumulator create(TableMemory memory) {
        return switch (this) {
            case COUNT -> new CountAccumulator();
            case SUM -> new SumAccumulator();
            case EXTREMES -> new ExtremesAccumulator(memory);
            case VARIANCE -> new VarianceAccumulator();
            case PERCENTILES -> new PercentileAccumulator(memory);
            case DISTINCT_COUNT -> new DistinctCountAccumulator(memory);
            case EARLIEST -> new TimedValueAccumulator(false, memory);
            case LATEST -> new TimedValueAccumulator(true, memory);
            case VALUES -> new ValuesAccumulator(memory);
        };
    }
}
