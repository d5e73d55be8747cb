package io.lynse.cli.status;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Decides when {@code --wait} ends. A healthy period that has begun may outlast the limit, so that
 * a short limit does not fail on a healthy cluster.
 */
final class HealthWait {

    private static final Duration HEALTHY_MIN = Duration.ofSeconds(3);

    private final Duration limit;
    private @Nullable Duration healthySince;

    HealthWait(Duration limit) {
        this.limit = limit;
    }

    /** Records a poll, and returns whether it is the last one. */
    boolean endsWith(boolean healthy, Duration elapsed) {
        if (!healthy) {
            healthySince = null;
            return elapsed.compareTo(limit) >= 0;
        }
        if (healthySince == null) healthySince = elapsed;
        return elapsed.minus(healthySince).compareTo(HEALTHY_MIN) >= 0;
    }
}
