package io.lynse.net;

import java.time.Duration;

/** Computes delays between attempts that double from {@code min} up to {@code max}. */
public record ExponentialBackoff(Duration min, Duration max) {

    public ExponentialBackoff {
        if (!min.isPositive() || max.compareTo(min) < 0) {
            throw new IllegalArgumentException("invalid backoff from " + min + " to " + max);
        }
    }

    /** Returns the delay that follows another one. The delay after zero is {@code min}. */
    public Duration next(Duration previous) {
        Duration doubled = previous.multipliedBy(2);
        if (doubled.compareTo(min) < 0) return min;
        return doubled.compareTo(max) < 0 ? doubled : max;
    }

    /** Returns the delay after a number of consecutive failures, which is at least {@code min}. */
    public Duration afterFailures(int failures) {
        Duration delay = min;
        for (int i = 1; i < failures && delay.compareTo(max) < 0; i++) delay = next(delay);
        return delay;
    }
}
