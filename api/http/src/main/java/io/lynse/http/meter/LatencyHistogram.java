package io.lynse.http.meter;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Records durations with an error of about 1%. The buckets of the Prometheus timers begin at 5 ms,
 * which is above the latency of most requests. Thread-safe.
 */
final class LatencyHistogram {

    private static final long NANOS_MAX = 1L << 40; // 18 minutes

    private final Recorder recorder = new Recorder(128, NANOS_MAX, 2);

    void record(long nanos) {
        recorder.recordValue(Math.clamp(nanos, 0, NANOS_MAX));
    }

    /** Returns the quantiles of the durations since the last call, or null if there were none. */
    RequestActivity.@Nullable Latency drain() {
        Histogram nanos = recorder.getIntervalHistogram();
        if (nanos.getTotalCount() == 0) return null;
        return new RequestActivity.Latency(
                nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
    }
}
