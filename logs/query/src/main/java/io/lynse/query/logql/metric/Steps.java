package io.lynse.query.logql.metric;

import io.lynse.query.api.QueryException;

/**
 * The times at which a metric query is evaluated: the start, and each step up to and including the
 * end.
 */
public record Steps(long startNanos, long endNanos, long stepNanos) {
    public static final int STEPS_MAX = 11_000;

    public Steps {
        if (stepNanos <= 0)
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY, "The step must be positive.", null);
        if (endNanos < startNanos)
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY, "The end is before the start.", null);
        if (endNanos - startNanos < 0 || (endNanos - startNanos) / stepNanos > STEPS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query exceeds the limit of " + STEPS_MAX + " points per series.",
                    "Increase the step, or shorten the time range.");
        }
    }

    int count() {
        return (int) ((endNanos - startNanos) / stepNanos) + 1;
    }

    long timeNanos(int step) {
        return startNanos + step * stepNanos;
    }
}
