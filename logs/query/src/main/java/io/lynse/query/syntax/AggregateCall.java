package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

/**
 * One aggregate of {@code stats} or {@code timechart}.
 *
 * @param argument null only for a plain {@code count}. The parser turns {@code count(eval(c))} into
 *     an expression that is null where {@code c} is false, so every aggregate only skips nulls.
 * @param percentile above 0 and below 100 for a percentile, otherwise 0
 * @param name the name of the output column
 * @param pattern null unless the call stands for one aggregate of each field that matches it. The
 *     name then has the same number of wildcards.
 */
public record AggregateCall(
        Kind kind,
        @Nullable Expr argument,
        double percentile,
        String name,
        @Nullable String pattern) {
    public AggregateCall(Kind kind, @Nullable Expr argument, double percentile, String name) {
        this(kind, argument, percentile, name, null);
    }

    public enum Kind {
        COUNT,
        SUM,
        AVG,
        MIN,
        MAX,
        RANGE,
        DC,
        STDEV,
        VAR,
        PERCENTILE,
        EARLIEST,
        LATEST,
        VALUES,
        FIRST,
        LAST,
        LIST,
        MODE,
        SUMSQ,
        STDEVP,
        VARP,
        EXACTPERC,
        ESTDC_ERROR,
        EARLIEST_TIME,
        LATEST_TIME,
        RATE,
        PER_SECOND,
        PER_MINUTE,
        PER_HOUR,
        PER_DAY;

        /** Returns the period to which the sum of a time bucket is scaled, or 0 for other kinds. */
        public int periodSeconds() {
            return switch (this) {
                case PER_SECOND -> 1;
                case PER_MINUTE -> 60;
                case PER_HOUR -> 3_600;
                case PER_DAY -> 86_400;
                default -> 0;
            };
        }
    }
}
