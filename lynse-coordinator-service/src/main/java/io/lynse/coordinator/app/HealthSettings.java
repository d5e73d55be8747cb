package io.lynse.coordinator.app;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.time.Duration;

/**
 * Failure detection settings.
 *
 * @param interval the time between probes of a node, and the timeout of one probe
 * @param failures the number of consecutive failed probes after which a node is unhealthy
 * @param fastFailover whether a failed connection or request triggers a probe before the interval
 *     ends
 * @param requireWitness whether a restarted member is promoted only after another in-sync member
 *     has reported
 */
@ConfigurationProperties("lynse.health")
public record HealthSettings(
        @DefaultValue("1s") Duration interval,
        @DefaultValue("3") int failures,
        @DefaultValue("true") boolean fastFailover,
        @DefaultValue("true") boolean requireWitness) {
    public HealthSettings {
        if (!interval.isPositive()) {
            throw new IllegalArgumentException(
                    "lynse.health.interval must be above 0: " + interval);
        }
        if (failures < 1) {
            throw new IllegalArgumentException(
                    "lynse.health.failures must be at least 1: " + failures);
        }
    }
}
