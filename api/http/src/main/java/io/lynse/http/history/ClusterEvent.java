package io.lynse.http.history;

import io.lynse.backend.status.UpgradeStatus;

import org.jspecify.annotations.Nullable;

/**
 * A change in the cluster that matters to an operator.
 *
 * @param group the name of the affected shard group, if any
 * @param node the name or URI of the affected node, if any
 */
public record ClusterEvent(
        EventType type, @Nullable String group, @Nullable String node, String message) {
    /** Returns the event for a new format level. The latest level finalizes an upgrade. */
    public static ClusterEvent ofFormatLevel(int level) {
        var status = new UpgradeStatus(level);
        String effect = " The oldest release that can run is " + status.oldestRelease() + ".";
        return status.isFinalized()
                ? new ClusterEvent(
                        EventType.UPGRADE_FINALIZED,
                        null,
                        null,
                        "The upgrade was finalized." + effect)
                : new ClusterEvent(
                        EventType.FORMAT_RAISED,
                        null,
                        null,
                        "The first use of a feature has limited rollbacks." + effect);
    }

    /** How urgently an operator should look at an event. */
    public enum Severity {
        INFO,
        WARNING,
        CRITICAL
    }

    /** The kinds of events. Their lower-case names are part of the public API. */
    public enum EventType {
        STARTED(Severity.INFO),
        FAILOVER(Severity.WARNING),
        SWITCHOVER(Severity.INFO),
        PRIMARY_CHANGED(Severity.WARNING),
        GROUP_ADDED(Severity.INFO),
        GROUP_UNAVAILABLE(Severity.CRITICAL),
        GROUP_AVAILABLE(Severity.INFO),
        NODE_JOINED(Severity.INFO),
        NODE_DOWN(Severity.WARNING),
        NODE_UP(Severity.INFO),
        NODE_DRAINING(Severity.INFO),
        NODE_DRAIN_CANCELLED(Severity.INFO),
        NODE_REMOVED(Severity.INFO),
        REPLICA_ADDED(Severity.INFO),
        REPLICA_STALE(Severity.WARNING),
        REPLICA_IN_SYNC(Severity.INFO),
        REPLICA_REMOVED(Severity.INFO),
        RESHARDING_STARTED(Severity.INFO),
        RESHARDING_SWITCHED(Severity.INFO),
        RESHARDING_CANCELLED(Severity.INFO),
        RESHARDING_FINISHED(Severity.INFO),
        FORMAT_RAISED(Severity.INFO),
        UPGRADE_FINALIZED(Severity.INFO),
        LEADER_CHANGED(Severity.INFO),
        QUORUM_LOST(Severity.CRITICAL),
        QUORUM_RESTORED(Severity.INFO);

        private final Severity severity;

        EventType(Severity severity) {
            this.severity = severity;
        }

        public Severity severity() {
            return severity;
        }
    }
}
