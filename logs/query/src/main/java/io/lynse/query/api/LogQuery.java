package io.lynse.query.api;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * A query over the events whose time is in {@code [fromNanos, toNanos)}. A time range in the text
 * narrows this range.
 *
 * @param fromNanos Long.MIN_VALUE if the range has no start
 * @param toNanos Long.MAX_VALUE if the range has no end
 * @param allowPartial whether unreachable shards are skipped instead of failing the query
 * @param now the origin of the relative times in the text
 * @param wantsHints whether the outcome should have hints, which can cost more calls to the shards
 * @param zone the zone of days, weeks and months, or null if the request names none
 */
public record LogQuery(
        String text,
        long fromNanos,
        long toNanos,
        boolean allowPartial,
        Instant now,
        boolean wantsHints,
        @Nullable ZoneId zone) {
    /** Creates a query without a time zone. */
    public LogQuery(
            String text,
            long fromNanos,
            long toNanos,
            boolean allowPartial,
            Instant now,
            boolean wantsHints) {
        this(text, fromNanos, toNanos, allowPartial, now, wantsHints, null);
    }

    public ZoneId zoneOrUtc() {
        return zone == null ? ZoneOffset.UTC : zone;
    }

    /** Creates a query that starts now, without hints. */
    public LogQuery(String text, long fromNanos, long toNanos, boolean allowPartial) {
        this(text, fromNanos, toNanos, allowPartial, Instant.now(), false);
    }

    public static LogQuery of(String text) {
        return new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false);
    }
}
