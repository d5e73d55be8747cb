package io.lynse.query.api;

import java.time.Instant;

/**
 * A query over the events whose time is in {@code [fromNanos, toNanos)}. A time range in the text
 * narrows this range.
 *
 * @param fromNanos Long.MIN_VALUE if the range has no start
 * @param toNanos Long.MAX_VALUE if the range has no end
 * @param allowPartial whether unreachable shards are skipped instead of failing the query
 * @param now the origin of the relative times in the text
 * @param wantsHints whether the outcome should have hints, which can cost more calls to the shards
 */
public record LogQuery(
        String text,
        long fromNanos,
        long toNanos,
        boolean allowPartial,
        Instant now,
        boolean wantsHints) {
    /** Creates a query that starts now, without hints. */
    public LogQuery(String text, long fromNanos, long toNanos, boolean allowPartial) {
        this(text, fromNanos, toNanos, allowPartial, Instant.now(), false);
    }

    public static LogQuery of(String text) {
        return new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false);
    }
}
