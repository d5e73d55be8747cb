package io.lynse.cli.cluster;

import java.time.Duration;

/** Decides when the demo restarts a node, and when the node has recovered. */
final class RestartPolicy {

    static final int RESTARTS_MAX = 5;
    static final Duration FAILOVER_TIMEOUT = Duration.ofMinutes(1);

    enum Phase {
        RUNNING,
        EXITED,
        RECOVERING,
        ABANDONED
    }

    /** A node's role according to the coordinator. */
    enum Role {
        COORDINATOR,
        PRIMARY,
        /** A primary without an in-sync replica that could be promoted. */
        SOLE_PRIMARY,
        IN_SYNC_REPLICA,
        STALE_REPLICA,
        /** The coordinator did not respond. */
        UNKNOWN;

        boolean isPrimary() {
            return this == PRIMARY || this == SOLE_PRIMARY;
        }
    }

    enum Health {
        DEAD,
        NOT_READY,
        READY
    }

    enum Action {
        WAIT,
        REPORT_EXIT,
        RESTART,
        REPORT_RECOVERY,
        ABANDON
    }

    record History(Phase phase, Duration timeInPhase, int restarts) {}

    record Observation(Health health, Role role, boolean otherNodesAlive) {}

    private RestartPolicy() {}

    static Action decide(History history, Observation node) {
        return switch (history.phase()) {
            case ABANDONED -> Action.WAIT;
            case EXITED -> awaitsFailover(history, node) ? Action.WAIT : Action.RESTART;
            case RUNNING, RECOVERING -> {
                if (node.health() == Health.DEAD) {
                    yield history.restarts() < RESTARTS_MAX ? Action.REPORT_EXIT : Action.ABANDON;
                }
                yield history.phase() == Phase.RECOVERING && hasRecovered(node)
                        ? Action.REPORT_RECOVERY
                        : Action.WAIT;
            }
        };
    }

    // A primary that restarts before the promotion keeps its role, so the user would see no
    // failover. If a second node is down, the promotion may be impossible.
    private static boolean awaitsFailover(History history, Observation node) {
        return (node.role() == Role.PRIMARY || node.role() == Role.UNKNOWN)
                && node.otherNodesAlive()
                && history.timeInPhase().compareTo(FAILOVER_TIMEOUT) < 0;
    }

    private static boolean hasRecovered(Observation node) {
        return node.health() == Health.READY
                && node.role() != Role.STALE_REPLICA
                && node.role() != Role.UNKNOWN;
    }
}
