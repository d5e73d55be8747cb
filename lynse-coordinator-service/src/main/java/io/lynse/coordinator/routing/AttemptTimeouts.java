package io.lynse.coordinator.routing;

import io.lynse.model.request.Deadline;

import java.time.Duration;

/**
 * The timeouts for a single attempt of a read.
 *
 * @param usual the timeout if another attempt can follow
 * @param last the timeout of the last attempt
 * @param longRunning whether a healthy member may take long, so that a slow attempt is no reason to
 *     suspect the member
 */
public record AttemptTimeouts(Duration usual, Duration last, boolean longRunning) {
    public AttemptTimeouts(Duration usual, Duration last) {
        this(usual, last, false);
    }

    /** Returns the timeouts of a read that may scan or wait until its deadline. */
    public static AttemptTimeouts until(Deadline deadline) {
        Duration remaining = Duration.ofNanos(deadline.remainingNanos());
        return new AttemptTimeouts(remaining, remaining, true);
    }

    public static AttemptTimeouts fixed(Duration timeout) {
        return new AttemptTimeouts(timeout, timeout);
    }
}
