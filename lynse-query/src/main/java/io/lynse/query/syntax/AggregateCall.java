package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

/**
 * One aggregate of {@code stats} or {@code timechart}.
 *
 * @param argument null only for a plain {@code count}. The parser turns {@code count(eval(c))} into
 *     an expression that is null where {@code c} is false, so every aggregate only skips nulls.
 * @param percentile from 1 to 99 for {@link Kind#PERCENTILE}, otherwise 0
 * @param name the name of the output column
 */
public record AggregateCall(Kind kind, @Nullable Expr argument, int percentile, String name) {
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
        VALUES
    }
}
