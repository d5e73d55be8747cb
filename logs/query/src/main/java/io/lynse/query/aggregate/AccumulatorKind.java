package io.lynse.query.aggregate;

import io.lynse.query.expression.Arithmetic;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** The kinds of state. Aggregates with the same kind and argument share one state. */
enum AccumulatorKind {
    EXAMPLE,
    LABEL_SETS,
    COUNT,
    SUM,
    EXTREMES,
    VARIANCE,
    PERCENTILES,
    DISTINCT_COUNT,
    EARLIEST,
    LATEST,
    VALUES,
    FIRST,
    LAST,
    LIST,
    MODE,
    SUM_OF_SQUARES,
    EXACT_PERCENTILES,
    RATE;

    static AccumulatorKind of(AggregateCall.Kind function) {
        return switch (function) {
            case COUNT -> COUNT;
            case SUM, AVG, PER_SECOND, PER_MINUTE, PER_HOUR, PER_DAY -> SUM;
            case MIN, MAX, RANGE -> EXTREMES;
            case STDEV, VAR, STDEVP, VARP -> VARIANCE;
            case PERCENTILE -> PERCENTILES;
            case DC, ESTDC_ERROR -> DISTINCT_COUNT;
            case EARLIEST, EARLIEST_TIME -> EARLIEST;
            case LATEST, LATEST_TIME -> LATEST;
            case VALUES -> VALUES;
            case FIRST -> FIRST;
            case LAST -> LAST;
            case LIST -> LIST;
            case MODE -> MODE;
            case SUMSQ -> SUM_OF_SQUARES;
            case EXACTPERC -> EXACT_PERCENTILES;
            case RATE -> RATE;
        };
    }

    boolean readsTime() {
        return this == EARLIEST || this == LATEST || this == RATE;
    }

    /** Returns whether the accumulator is a {@link NumberAccumulator} of unconverted numbers. */
    boolean takesNumbers() {
        return switch (this) {
            case SUM, EXTREMES, VARIANCE, PERCENTILES, EXACT_PERCENTILES -> true;
            default -> false;
        };
    }

    /** Returns whether the accumulator needs the real {@link RowTime}. */
    boolean isOrdered() {
        return switch (this) {
            case EARLIEST, LATEST, FIRST, LAST, LIST, RATE -> true;
            default -> false;
        };
    }

    /**
     * Adds the argument of one row. Ordered kinds take a multivalue whole, and the others take each
     * element.
     */
    void addTo(Accumulator accumulator, @Nullable Object value, RowTime time) {
        if (value instanceof List<?> elements && !isOrdered()) {
            for (Object element : elements) addTo(accumulator, element, time);
            return;
        }
        Object converted = convert(value);
        if (converted != null) accumulator.add(converted, time);
    }

    /**
     * Returns what the accumulator needs of a value, or null if it skips the value. This is
     * separate from adding, so that it can be done once per dictionary code.
     */
    @Nullable Object convert(@Nullable Object value) {
        return switch (this) {
            case COUNT, EARLIEST, LATEST, VALUES, FIRST, LAST, LIST, MODE -> value;
            case SUM, VARIANCE, PERCENTILES, EXACT_PERCENTILES, RATE -> Values.number(value);
            case EXAMPLE, LABEL_SETS -> value;
            case SUM_OF_SQUARES -> square(Values.number(value));
            case EXTREMES ->
                    value instanceof Instant ? value : Values.of(Values.exactNumber(value));
            case DISTINCT_COUNT -> Values.groupKey(value);
        };
    }

    /** An infinite square makes the sum null. */
    private static @Nullable Object square(@Nullable Number number) {
        if (number == null) return null;
        return Objects.requireNonNullElse(
                Arithmetic.apply(number, '*', number), Double.POSITIVE_INFINITY);
    }

    Accumulator create(TableMemory memory) {
        return switch (this) {
            case EXAMPLE -> new ExampleAccumulator(memory);
            case LABEL_SETS -> new LabelSetAccumulator(memory);
            case COUNT -> new CountAccumulator();
            case SUM, SUM_OF_SQUARES -> new SumAccumulator();
            case EXTREMES -> new ExtremesAccumulator(memory);
            case VARIANCE -> new VarianceAccumulator();
            case PERCENTILES -> new PercentileAccumulator(memory);
            case DISTINCT_COUNT -> new DistinctCountAccumulator(memory);
            case EARLIEST -> new TimedValueAccumulator(false, memory);
            case LATEST -> new TimedValueAccumulator(true, memory);
            case VALUES -> new ValuesAccumulator(memory);
            case FIRST -> new EndValueAccumulator(false, memory);
            case LAST -> new EndValueAccumulator(true, memory);
            case LIST -> new ListAccumulator(memory);
            case MODE -> new ModeAccumulator(memory);
            case EXACT_PERCENTILES -> PercentileAccumulator.exact(memory);
            case RATE -> new RateAccumulator(memory);
        };
    }
}
