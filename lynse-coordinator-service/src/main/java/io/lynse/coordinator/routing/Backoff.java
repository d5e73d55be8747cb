package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.net.ExponentialBackoff;

import java.time.Duration;

/**
 * Computes how long one request waits before its next attempt, unless a newer image arrives first.
 * The backoff starts short after NotPrimary, because a new primary learns of its promotion within
 * milliseconds. Not thread-safe.
 */
final class Backoff {

    static final Duration MAX_DELAY = Duration.ofMillis(100);

    private static final ExponentialBackoff AFTER_NOT_PRIMARY =
            new ExponentialBackoff(Duration.ofMillis(10), MAX_DELAY);

    private Duration delay = Duration.ZERO;
    private Epoch lastEpoch = Epoch.NONE;

    /**
     * Returns the next delay.
     *
     * @param failure the error of the last attempt, which was made in {@code epoch}
     */
    Duration nextDelay(LynseError failure, Epoch epoch) {
        if (!epoch.equals(lastEpoch)) delay = Duration.ZERO; // the primary has changed
        lastEpoch = epoch;
        if (!(failure instanceof LynseError.NotPrimary)) return MAX_DELAY;
        delay = AFTER_NOT_PRIMARY.next(delay);
        return delay;
    }
}
