package io.lynse.tests.soak;

import io.lynse.testkit.process.LynseProcess;

import java.time.Duration;
import java.util.Map;

/**
 * The options of a run. The module's README describes their system properties.
 *
 * @param retention the lifetime of log events and of expiring rows
 * @param roundInterval the pause between two rounds of a workload
 * @param smallNodes whether the nodes use only C1 and the serial collector
 */
record SoakSettings(
        Duration duration,
        Duration killInterval,
        Duration retention,
        Duration roundInterval,
        int rowsPerRound,
        int eventsPerRound,
        int groups,
        boolean smallNodes,
        long seed) {
    static SoakSettings fromSystemProperties() {
        return new SoakSettings(
                Duration.ofMinutes(Long.getLong("lynse.minutes", 60)),
                Duration.ofSeconds(Long.getLong("lynse.kill-seconds", 600)),
                Duration.ofSeconds(Long.getLong("lynse.retention-seconds", 180)),
                Duration.ofMillis(Long.getLong("lynse.round-millis", 1000)),
                Integer.getInteger("lynse.round-rows", 50),
                Integer.getInteger("lynse.round-events", 400),
                Integer.getInteger("lynse.groups", 3),
                Boolean.parseBoolean(System.getProperty("lynse.small-nodes", "true")),
                Long.getLong("lynse.seed", System.nanoTime()));
    }

    /** Each expiring item is verified about twice before its time passes. */
    Duration verifyInterval() {
        return retention.dividedBy(2);
    }

    Duration sampleInterval() {
        return Duration.ofSeconds(Math.clamp(duration.toSeconds() / 20, 1, 60));
    }

    /** Returns variables that let blocks and objects complete many life cycles in one run. */
    Map<String, String> nodeEnvironment() {
        return Map.of(
                "LYNSE_JAVA_OPTS",
                smallNodes ? LynseProcess.FAST_START_OPTIONS : LynseProcess.FIXED_MEMORY,
                "LYNSE_RETENTION",
                retention.toSeconds() + "s",
                "LYNSE_STORAGE_FLUSH_THRESHOLD",
                "256kb",
                "LYNSE_STORAGE_GC_GRACE_PERIOD",
                retention.toSeconds() + "s",
                // With the daily default, no scrub would look for corruption during the run.
                "LYNSE_SCRUB_INTERVAL",
                "10s",
                "LYNSE_SWEEP_INTERVAL",
                "60s");
    }
}
