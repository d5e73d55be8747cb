package io.lynse.query.execution;

import io.lynse.query.aggregate.Panes;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The encoded result of a query for the events of a block or a segment between two inclusive times.
 * Immutable.
 */
final class CachedPartial {
    /** Replaces a result that is too large to cache. No query can use it. */
    static final CachedPartial TOO_LARGE =
            new CachedPartial(Long.MAX_VALUE, Long.MIN_VALUE, 0, new byte[0]);

    /** Each pane repeats the labels of its series, so longer results compress well. */
    private static final int UNCOMPRESSED_BYTES_MAX = 512;

    private final long minTimeNanos;
    private final long maxTimeNanos;
    private final long scanned;
    private final int length;
    private final byte[] stored;

    CachedPartial(long minTimeNanos, long maxTimeNanos, long scanned, byte[] encoded) {
        this.scanned = scanned;
        this.minTimeNanos = minTimeNanos;
        this.maxTimeNanos = maxTimeNanos;
        length = encoded.length;
        stored = length <= UNCOMPRESSED_BYTES_MAX ? encoded : compress(encoded);
    }

    /** Returns the argument if compression saves nothing. */
    private static byte[] compress(byte[] encoded) {
        try (var deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(encoded);
            deflater.finish();
            var buffer = new byte[encoded.length - 1];
            int size = deflater.deflate(buffer);
            return deflater.finished() ? Arrays.copyOf(buffer, size) : encoded;
        }
    }

    /** Returns the result, which the caller must not modify. */
    byte[] encoded() {
        if (stored.length == length) return stored;
        try (var inflater = new Inflater()) {
            inflater.setInput(stored);
            var encoded = new byte[length];
            if (inflater.inflate(encoded) != length) throw new DataFormatException("truncated");
            return encoded;
        } catch (DataFormatException corrupt) {
            throw new IllegalStateException("a cached partial result is corrupt", corrupt);
        }
    }

    long maxTimeNanos() {
        return maxTimeNanos;
    }

    long scanned(EventRange range) {
        return range.estimate(scanned, minTimeNanos, maxTimeNanos);
    }

    long heapBytes() {
        return stored.length;
    }

    /** Returns whether this result includes all times of a range. */
    boolean covers(EventRange range) {
        return minTimeNanos <= range.minTimeNanos() && maxTimeNanos >= range.maxTimeNanos();
    }

    /**
     * Returns whether this result answers a range from its start, to its end or to {@link
     * #maxTimeNanos}. Any events outside the range must be in panes of their own.
     */
    boolean answersStartOf(EventRange range, Panes.@Nullable Grid grid) {
        long min = range.minTimeNanos();
        long max = range.maxTimeNanos();
        if (min < minTimeNanos || min > maxTimeNanos) return false;
        return (min == minTimeNanos || startsPane(grid, min))
                && (max >= maxTimeNanos || startsPane(grid, max + 1));
    }

    static boolean startsPane(Panes.@Nullable Grid grid, long timeNanos) {
        return grid != null && grid.startOf(timeNanos) == timeNanos;
    }
}
