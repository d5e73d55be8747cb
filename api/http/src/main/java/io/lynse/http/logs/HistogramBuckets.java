package io.lynse.http.logs;

import io.lynse.http.error.LogErrors;

import java.time.Duration;
import java.time.Instant;

/**
 * Consecutive buckets of equal length that cover a time range. The last one can extend past it.
 *
 * @param start the start of the range and of the first bucket
 * @param interval a whole number of seconds
 */
record HistogramBuckets(Instant start, Duration interval, int count) {

    /** The query engine holds the length of a bucket in nanoseconds. */
    private static final Duration RANGE_MAX = Duration.ofDays(36_500);

    /** Divides a range. Rounding the interval up can give fewer buckets than requested. */
    static HistogramBuckets of(long fromNanos, long toNanos, int requested) {
        Instant start = TimeBound.instant(fromNanos);
        Duration range = Duration.between(start, TimeBound.instant(toNanos));
        if (!range.isPositive()) throw LogErrors.validation("from must be before to");
        if (range.compareTo(RANGE_MAX) > 0
                || fromNanos == Long.MIN_VALUE
                || toNanos == Long.MAX_VALUE) {
            throw LogErrors.validation(
                    "from and to must be at most 100 years apart, and within the years 1678 to"
                            + " 2261");
        }
        long rangeSeconds = Math.ceilDiv(range.toNanos(), 1_000_000_000L);
        long seconds = Math.ceilDiv(rangeSeconds, requested);
        return new HistogramBuckets(
                start, Duration.ofSeconds(seconds), (int) Math.ceilDiv(rangeSeconds, seconds));
    }

    Instant startOf(int bucket) {
        return start.plus(interval.multipliedBy(bucket));
    }

    /** Returns the bucket that contains a time of the range. */
    int indexOf(Instant time) {
        return (int) Duration.between(start, time).dividedBy(interval);
    }
}
