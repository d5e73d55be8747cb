package io.lynse.coordinator.routing;

import java.time.Duration;

/**
 * The timeouts for a single attempt of a read.
 *
 * @param usual the timeout if another attempt can follow
 * @param last the timeout of the last attempt
 */
public record AttemptTimeouts(Duration usual, Duration last) {

    public static AttemptTimeouts fixed(Duration timeout) {
        return new AttemptTimeouts(timeout, timeout);
    }
}
