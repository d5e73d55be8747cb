package io.lynse.query.source;

/**
 * The time buckets of {@link LabelCounts}, coarsest first. A time range includes its start, whereas
 * a LogQL window includes its end. To serve both, each multiple of the length is a bucket of one
 * nanosecond with an even number. The time between two such buckets has an odd number.
 */
public enum Resolution {
    /** One bucket for all times. */
    WHOLE(0),
    HOUR(3_600_000_000_000L),
    FIVE_MINUTES(300_000_000_000L),
    MINUTE(60_000_000_000L);

    private final long nanos;

    Resolution(long nanos) {
        this.nanos = nanos;
    }

    public long bucketOf(long timeNanos) {
        return this == WHOLE ? 0 : Math.floorDiv(timeNanos, nanos) + Math.ceilDiv(timeNanos, nanos);
    }

    /** Returns the first time of a bucket. */
    public long firstNanos(long bucket) {
        return bucket == bucketOf(Long.MIN_VALUE)
                ? Long.MIN_VALUE
                : (bucket >> 1) * nanos + (bucket & 1);
    }

    /** Returns the last time of a bucket. */
    public long lastNanos(long bucket) {
        return bucket == bucketOf(Long.MAX_VALUE) ? Long.MAX_VALUE : firstNanos(bucket + 1) - 1;
    }
}
