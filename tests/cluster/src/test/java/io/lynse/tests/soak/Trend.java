package io.lynse.tests.soak;

import java.util.List;

/**
 * The medians of a series in the last three quarters of a run. The first quarter is the warm-up.
 * Medians ignore the peaks of merges and failovers.
 */
record Trend(long second, long third, long fourth) {
    static final int SAMPLES_MIN = 12;
    private static final double STEADY_RISE_MAX = 0.02;
    private static final double SINGLE_RISE_MAX = 0.5;

    /** Summarizes samples that were taken at equal intervals. */
    static Trend of(List<Long> samples) {
        if (samples.size() < SAMPLES_MIN) {
            throw new IllegalArgumentException(
                    "a trend needs " + SAMPLES_MIN + " samples, but the run has " + samples.size());
        }
        return new Trend(median(samples, 1), median(samples, 2), median(samples, 3));
    }

    /**
     * Returns false if the series rises twice in a row, or rises steeply and stays there. A single
     * moderate rise is normal: a node needs more resources when it becomes the leader.
     *
     * @param tolerance the rise per quarter that is always accepted
     */
    boolean levelsOff(long tolerance) {
        boolean steady =
                rises(second, third, STEADY_RISE_MAX, tolerance)
                        && rises(third, fourth, STEADY_RISE_MAX, tolerance);
        return !steady && !rises(second, fourth, SINGLE_RISE_MAX, 2 * tolerance);
    }

    private static boolean rises(long from, long to, double fraction, long tolerance) {
        return to - from > from * fraction + tolerance;
    }

    private static long median(List<Long> samples, int quarter) {
        int size = samples.size();
        List<Long> sorted =
                samples.subList(size * quarter / 4, size * (quarter + 1) / 4).stream()
                        .sorted()
                        .toList();
        return sorted.get(sorted.size() / 2);
    }
}
