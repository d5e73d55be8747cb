package io.lynse.http.meter;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts durations in logarithmic buckets, eight for each power of two. A quantile is the middle of
 * its bucket, so its error is at most 6.25%. The buckets of the Prometheus timers begin at 5 ms,
 * which is above the latency of most requests. Thread-safe.
 */
final class LatencyHistogram {
    private static final int FRACTION_BITS = 3;
    private static final int BUCKETS_PER_OCTAVE = 1 << FRACTION_BITS;
    private static final int EXPONENT_MIN = 13; // 8 microseconds
    private static final int EXPONENT_MAX = 40; // 18 minutes

    private final LongAdder[] buckets =
            new LongAdder[(EXPONENT_MAX - EXPONENT_MIN) * BUCKETS_PER_OCTAVE];

    LatencyHistogram() {
        Arrays.setAll(buckets, _ -> new LongAdder());
    }

    void record(long nanos) {
        long bounded = Math.clamp(nanos, 1L << EXPONENT_MIN, (1L << EXPONENT_MAX) - 1);
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(bounded);
        int fraction = (int) (bounded >> (exponent - FRACTION_BITS)) - BUCKETS_PER_OCTAVE;
        buckets[(exponent - EXPONENT_MIN) * BUCKETS_PER_OCTAVE + fraction].increment();
    }

    /** Returns the quantiles of the durations since the last call, or null if there were none. */
    RequestActivity.@Nullable Latency drain() {
        long[] counts = Arrays.stream(buckets).mapToLong(LongAdder::sumThenReset).toArray();
        long total = Arrays.stream(counts).sum();
        if (total == 0) return null;
        return new RequestActivity.Latency(
                millisAtRank(counts, Math.ceilDiv(total, 2)),
                millisAtRank(counts, Math.ceilDiv(total * 99, 100)));
    }

    private static double millisAtRank(long[] counts, long rank) {
        int bucket = 0;
        for (long seen = counts[0]; seen < rank; seen += counts[bucket]) bucket++;
        double mantissa = 1 + (bucket % BUCKETS_PER_OCTAVE + 0.5) / BUCKETS_PER_OCTAVE;
        return Math.scalb(mantissa, EXPONENT_MIN + bucket / BUCKETS_PER_OCTAVE) / 1e6;
    }
}
