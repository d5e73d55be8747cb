package io.lynse.query.logql;

import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.Resolution;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Assigns the time buckets of one table to the panes of a query. Not thread-safe. */
final class BucketPanes {
    /** The bucket has no time in the query's range. */
    static final int OUTSIDE = -1;

    /** An edge of the range or of a pane divides the bucket, so its counts cannot be used. */
    static final int DIVIDED = -2;

    /** Panes repeat, so this many buckets predict the others. */
    private static final int SAMPLED_BUCKETS = 256;

    private static final int CACHED_BUCKETS = 1024;

    private final Resolution resolution;
    private final Extent extent;
    private final long minNanos;
    private final long maxNanos;
    private final LongFunction<@Nullable Object> paneAt;
    private final long[] cachedBuckets = new long[CACHED_BUCKETS];
    private final int[] cachedPanes = new int[CACHED_BUCKETS];
    private final Map<@Nullable Object, Integer> byPane = new HashMap<>();
    private final List<Long> times = new ArrayList<>();

    /**
     * @param extent contains the times of the counted events, and narrows the first and the last
     *     bucket
     * @param maxNanos the inclusive end of the query's range
     */
    BucketPanes(
            Resolution resolution,
            Extent extent,
            long minNanos,
            long maxNanos,
            LongFunction<@Nullable Object> paneAt) {
        this.resolution = resolution;
        this.extent = extent;
        this.minNanos = minNanos;
        this.maxNanos = maxNanos;
        this.paneAt = paneAt;
        Arrays.fill(cachedBuckets, Long.MIN_VALUE);
    }

    /**
     * Returns the number of a bucket's pane, from 0, or else {@link #OUTSIDE} or {@link #DIVIDED}.
     */
    int paneOf(long bucket) {
        int slot = (int) (bucket & (CACHED_BUCKETS - 1));
        if (cachedBuckets[slot] != bucket) {
            cachedPanes[slot] = findPane(bucket);
            cachedBuckets[slot] = bucket;
        }
        return cachedPanes[slot];
    }

    private int findPane(long bucket) {
        long first = Math.max(resolution.firstNanos(bucket), extent.minTimeNanos());
        long last = Math.min(resolution.lastNanos(bucket), extent.maxTimeNanos());
        if (last < minNanos || first > maxNanos) return OUTSIDE;
        if (first < minNanos || last > maxNanos) return DIVIDED;
        Object pane = paneAt.apply(first);
        if (!Objects.equals(pane, paneAt.apply(last))) return DIVIDED;
        return byPane.computeIfAbsent(
                pane,
                _ -> {
                    times.add(first);
                    return times.size() - 1;
                });
    }

    /** Returns the number of panes that {@link #paneOf} has found. */
    int count() {
        return times.size();
    }

    long timeIn(int pane) {
        return times.get(pane);
    }

    /** Returns whether the table is worth reading, because probably no bucket is divided. */
    boolean seemsAligned() {
        long first = resolution.bucketOf(Math.max(minNanos, extent.minTimeNanos()));
        long last = resolution.bucketOf(Math.min(maxNanos, extent.maxTimeNanos()));
        return findPane(last) != DIVIDED
                && LongStream.range(first, last)
                        .limit(SAMPLED_BUCKETS)
                        .allMatch(bucket -> findPane(bucket) != DIVIDED);
    }
}
