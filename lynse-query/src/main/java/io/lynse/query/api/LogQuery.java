package io.lynse.query.api;

/**
 * A query over the events whose time is in {@code [fromNanos, toNanos)}.
 *
 * @param fromNanos Long.MIN_VALUE if the range has no start
 * @param toNanos Long.MAX_VALUE if the range has no end
 * @param allowPartial whether unreachable shards are skipped instead of failing the query
 */
public record LogQuery(String text, long fromNanos, long toNanos, boolean allowPartial) {
    public static LogQuery of(String text) {
        return new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false);
    }
}
