package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;

/** Queries the leadership state of a coordinator through {@code /coordinator_status}. */
public final class CoordinatorStatus {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private CoordinatorStatus() {}

    /** Returns the status, or fails the test if the coordinator does not respond. */
    public static JsonNode status(Node coordinator) {
        try {
            return coordinator.api().coordinatorStatus();
        } catch (IOException failure) {
            throw new AssertionError(coordinator.name() + " does not respond", failure);
        }
    }

    public static boolean isLeader(Node coordinator) {
        return status(coordinator).path("leads").asBoolean();
    }

    public static long leaseEpoch(Node coordinator) {
        return status(coordinator).at("/leader/lease_epoch").asLong();
    }

    public static void awaitRole(Node coordinator, String role) {
        await().atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(() -> status(coordinator).path("role").asString().equals(role));
    }

    /** Waits until the coordinator is the leader, and returns how long that took. */
    public static Duration awaitLeadership(Node coordinator) {
        long startNanos = System.nanoTime();
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .until(() -> isLeader(coordinator));
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
