package io.lynse.coordinator.routing;

import java.time.Duration;

/**
 * How long requests wait for an unavailable group, even if their deadline is later.
 *
 * @param detection the time after which an unresponsive node, or unresponsive metadata, counts as
 *     unavailable
 * @param reads how long a read waits if no replica can take over; covers failure detection
 * @param promotion how long a read waits if a replica can take over
 * @param writes how long a write waits for any primary; covers a restart, since a restarted node
 *     has every acknowledged row
 */
public record RetryTimeouts(
        Duration detection, Duration reads, Duration promotion, Duration writes) {

    /**
     * Derives the timeouts from the probe settings.
     *
     * @param interval the probe interval; {@code failures} consecutive failed probes detect a
     *     failure
     */
    public static RetryTimeouts of(Duration interval, int failures, Duration restart) {
        // One more probe delivers the new assignment to the promoted member.
        return new RetryTimeouts(
                interval.multipliedBy(failures),
                interval.multipliedBy(failures + 1L),
                restart,
                restart);
    }
}
