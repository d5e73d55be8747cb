package io.lynse.coordinator.routing;

/** The latencies of one member's latest reads of one workload. Thread-safe. */
final class RecentLatencies {
    private static final int SAMPLES_MAX = 16;

    /** One expensive query or one pause must not make a member count as slow. */
    private static final int SAMPLES_FOR_SLOW = 3;

    private static final int SAMPLES_FOR_HEDGES = 4;

    /**
     * @param latencyNanos the lowest of the last three latencies, or 0 without any
     * @param highNanos the second highest latency, or 0 if there are too few
     * @param atNanos when the last read ended
     */
    record Summary(long latencyNanos, long highNanos, long atNanos) {}

    private final long[] samples = new long[SAMPLES_MAX];
    private long count;
    private volatile Summary summary = new Summary(0, 0, 0);

    synchronized void add(long latencyNanos, long nowNanos) {
        samples[(int) (count++ % SAMPLES_MAX)] = Math.max(1, latencyNanos);
        long lowest = Long.MAX_VALUE;
        for (long i = Math.max(0, count - SAMPLES_FOR_SLOW); i < count; i++)
            lowest = Math.min(lowest, samples[(int) (i % SAMPLES_MAX)]);
        long high = count < SAMPLES_FOR_HEDGES ? 0 : secondHighest();
        summary = new Summary(lowest, high, nowNanos);
    }

    private long secondHighest() {
        long highest = 0;
        long second = 0;
        for (long sample : samples) {
            second = Math.max(second, Math.min(highest, sample));
            highest = Math.max(highest, sample);
        }
        return second;
    }

    Summary summary() {
        return summary;
    }
}
