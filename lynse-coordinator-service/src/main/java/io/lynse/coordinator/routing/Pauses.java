package io.lynse.coordinator.routing;

import io.lynse.error.LynseError;
import io.lynse.model.Epoch;
import java.time.Duration;

/** Computes how long one request waits before its next attempt, unless a newer image arrives first. The backoff starts short after NotPrimary, because a new primary learns of its promotion within milliseconds. Not thread-safe. */
final class Pauses {

    static final Duration LONGEST = Duration.ofMillis(100);

    private static final Duration SHORTEST = Duration.ofMillis(10);

    private Duration next = SHORTEST;
    private Epoch last = Epoch.NONE;

    /**
     * Returns the next delay.
     *
     * @param failure the error of the last attempt, which was made in {@code epoch}
     */
    Duration after(LynseError failure, Epoch epoch) {
        if (!epoch.equals(last)) next = SHORTEST; // the primary has changed
        last = epoch;
        if (!(failure instanceof LynseError.NotPrimary)) return LONGEST;
        Duration pause = next;
        next = pause.compareTo(LONGEST.dividedBy(2)) > 0 ? LONGEST : pause.multipliedBy(2);
        return pause;
    }
}
