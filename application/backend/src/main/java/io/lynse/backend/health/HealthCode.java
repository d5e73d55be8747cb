package io.lynse.backend.health;

import java.util.Locale;

/**
 * The problem codes that only the health route reports. The route also uses the codes and the node
 * states of {@code /cluster_info}. docs/operations/troubleshooting.md lists all of them.
 */
public enum HealthCode {
    /** A node's free space is below the hard watermark. */
    DISK_FULL,
    /** A node's free space is below the soft watermark. */
    DISK_LOW,
    /** The responding process cannot open files or accept connections. */
    TOO_MANY_OPEN_FILES,
    /** A node has corrupt data. */
    DATA_CORRUPT,
    /** A node has had a fatal error, such as a failed fsync. */
    RESTART_REQUIRED,
    /** A collection rejects reads and writes. */
    COLLECTION_UNAVAILABLE,
    /** A shard group has fewer members than the replication factor. */
    REPLICA_MISSING,
    /** A replica is being copied for a move or for a higher replication factor. */
    REPLICA_COPYING,
    /** All nodes run on one machine. */
    SINGLE_MACHINE,
    /** The failure of one machine would end the metadata quorum. */
    QUORUM_ON_ONE_MACHINE,
    /** The failure of one machine would stop a replicated shard group. */
    GROUP_ON_ONE_MACHINE,
    /** A shard group needs a new member, and no node has the disk space for it. */
    NO_SPACE_FOR_REPLICA,
    /** A restore from the object store is running. */
    RESTORE_RUNNING,
    /** Several attempts to reshard a collection have failed. */
    RESHARDING_FAILING,
    /** A shard group has returned to a state from before the switch of a collection. */
    SHARD_INCOMPLETE,
    SHARD_UNKNOWN,
    /** The processes of the cluster run different versions. */
    MIXED_VERSIONS,
    /** An alert rule cannot be evaluated completely. */
    ALERT_RULE_FAILED,
    /** Alertmanager or the webhook does not accept notifications. */
    ALERT_DELIVERY_FAILED,
    /** The responding node could not open a port for syslog or for OTLP over gRPC. */
    LISTENER_FAILED,
    /** The latest run of a periodic task ended with an unexpected exception. */
    BACKGROUND_TASK_FAILED,
    /** A process refuses its changed keys file, so removed keys are still valid. */
    KEYS_RELOAD_FAILED,
    /** The coordinators or equal nodes use different named keys. */
    KEYS_DIFFER,
    /** A process refuses its changed TLS files. */
    TLS_RELOAD_FAILED,
    /** The TLS certificate of a process expires soon or has expired. */
    CERTIFICATE_EXPIRING,
    /** The response comes from a shard node, which does not observe the rest of its cluster. */
    LOCAL_VIEW;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
