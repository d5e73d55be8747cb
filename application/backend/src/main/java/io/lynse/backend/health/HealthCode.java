package io.lynse.backend.health;

import java.util.Locale;
import java.util.Set;

/**
 * The problem codes that only the health route reports. The route also uses the codes and the node
 * states of {@code /cluster_info}.
 *
 * <p>The comment of a constant is its row in docs/operations/troubleshooting.md: the meaning, and
 * then the action. Links are relative to that page.
 */
public enum HealthCode {
    // Table: health

    /// A node's free space is below the [hard watermark](../reference/limits.md#disk).
    ///
    /// Free or add space, which needs no restart. To lower the watermark, set both
    /// `lynse.disk-hard-free` and `lynse.disk-soft-free`, and restart the node.
    DISK_FULL,

    /// The free space is below the soft watermark. Only a standalone node or a shard node reports
    /// this, about itself.
    ///
    /// Free or add space before writes are rejected.
    DISK_LOW,

    /// Most fsyncs of a node take more than 200 ms, which delays the writes of its groups. This
    /// does not affect the status.
    ///
    /// Check the node's volume. See [A slow disk](#a-slow-disk).
    DISK_SLOW,

    /// The heap or a memory setting of a node does not fit in its memory. This does not affect the
    /// status.
    ///
    /// Remove or lower the option that the cause names, or add memory. See [Heap
    /// size](memory.md#heap-size).
    MEMORY_OVERCOMMITTED,

    /// The process has no free file descriptors. Only that node reports the problem.
    ///
    /// It recovers when descriptors are free. If the problem stays, raise the
    /// [limit](../reference/limits.md#open-files), and restart it.
    TOO_MANY_OPEN_FILES,

    /// A resource has reached 80% of its [hard limit](../reference/limits.md#capacity). The cause
    /// names the resource, its use and its limit. This does not affect the status, unless log
    /// events are refused.
    ///
    /// Follow the [action for that resource](#capacity) before growth is refused.
    CAPACITY_NEAR_LIMIT,

    /// A node has corrupt data.
    ///
    /// Check the disk. A replica is rebuilt automatically from an intact member. See
    /// [Corruption](corruption.md).
    DATA_CORRUPT,

    /// A node has had a fatal error, such as a failed fsync.
    ///
    /// Check the node's log and disk, and restart the node.
    RESTART_REQUIRED,

    /// A collection on this node rejects reads and writes.
    ///
    /// If the disk is full, free space. After `Too many open files`, the collection is [reopened
    /// automatically](../reference/limits.md#open-files). After `permission denied`, fix the [owner
    /// or mode](#permission-denied) of the files. Otherwise, see [Corruption](corruption.md).
    COLLECTION_UNAVAILABLE,

    /// A group of equal nodes has fewer members than the available nodes allow.
    ///
    /// Wait for the automatic placement.
    REPLICA_MISSING,

    /// Equal nodes copy replicas for a move, a higher replication factor or a new shard group. This
    /// does not affect the status, but `status --wait` waits unless the copy is a move.
    ///
    /// None.
    REPLICA_COPYING,

    /// All nodes run on one [machine](equal-nodes.md#machines). This does not affect the status.
    ///
    /// For production, use at least three machines.
    SINGLE_MACHINE,

    /// The failure of one [machine](equal-nodes.md#machines) would end the metadata quorum.
    ///
    /// Move an owner to another machine, or run `change-owners`. Equal nodes move the vote
    /// automatically.
    QUORUM_ON_ONE_MACHINE,

    /// Several members of a group share a [machine](equal-nodes.md#machines), whose failure would
    /// stop the group's writes.
    ///
    /// Move a member to another machine. Equal nodes do so automatically.
    GROUP_ON_ONE_MACHINE,

    /// A group of equal nodes needs a new member, which would take every available node below its
    /// soft watermark. The group keeps its other members.
    ///
    /// Start any node that is down, add a node, or free disk space. The member is then placed
    /// automatically.
    NO_SPACE_FOR_REPLICA,

    /// Data requests are rejected during a [restore](backup.md#disaster-recovery).
    ///
    /// Wait for the restore.
    RESTORE_RUNNING,

    /// Three or more attempts to [reshard](resharding.md) a collection have failed. The cause has
    /// the last error. Only the leader reports this problem.
    ///
    /// Remove the cause, and the resharding continues. Before the switch, you can also cancel it.
    RESHARDING_FAILING,

    /// A shard group has returned to a state from before a collection was resharded or replaced.
    /// Its shard rejects requests.
    ///
    /// If all old shards of a resharding exist, wait for the leader to copy the rows. Otherwise,
    /// [repair the shard](resharding.md#incomplete-shards).
    SHARD_INCOMPLETE,

    /// A shard group keeps a shard that the metadata neither lists nor has dropped, for example
    /// after a rollback or a restore.
    ///
    /// Recover newer metadata, or [discard the shard](metadata.md#unknown-shards).
    SHARD_UNKNOWN,

    /// The nodes and coordinators run different versions. This does not affect the status.
    ///
    /// Complete the [upgrade](upgrade.md), or roll it back.
    MIXED_VERSIONS,

    /// An [alert rule](../guides/alerts.md#when-a-rule-fails) cannot be evaluated completely, or
    /// the storage of the rules is unavailable.
    ///
    /// Run `lynse alerts list` with an admin key to see the error. Fix its cause, or disable the
    /// rule.
    ALERT_RULE_FAILED,

    /// Alertmanager or the webhook does not accept
    /// [notifications](../guides/alerts.md#destinations).
    ///
    /// Check the receiver, and the URL and credentials on the leader. The leader retries.
    ALERT_DELIVERY_FAILED,

    /// The node could not open a port for [syslog](../guides/shippers.md#syslog) or for OTLP over
    /// gRPC. Only that node reports the problem.
    ///
    /// Free the port, use one above 1023, add the missing certificate, or set the address to `off`.
    /// Restart the node.
    LISTENER_FAILED,

    /// The latest run of a periodic task, such as retention or alert rules, ended with an
    /// unexpected exception, or a sweep of the object store failed. Equal nodes and coordinators
    /// also report each other's tasks. A shard node's tasks appear only in its own health.
    ///
    /// Search that node's log for the task's name, and remove the cause. The task is retried, and a
    /// successful run ends the problem. If it stays, restart the node and report a bug.
    BACKGROUND_TASK_FAILED,

    /// A node refuses its changed [keys file](keys.md#reloading), so removed keys are still valid.
    ///
    /// Correct the file before any restart.
    KEYS_RELOAD_FAILED,

    /// The coordinators or equal nodes use different named keys. If the only difference is that
    /// some have no keys file, the severity is `info`.
    ///
    /// Give all of them the same file.
    KEYS_DIFFER,

    /// A node refuses its changed [TLS files](tls.md#renew-a-certificate), and uses the previous
    /// ones.
    ///
    /// Correct the files before any restart.
    TLS_RELOAD_FAILED,

    /// A certificate in a node's chain expires soon or has expired.
    ///
    /// [Renew it](tls.md#renew-a-certificate).
    CERTIFICATE_EXPIRING,

    /// The response comes from a shard node, which observes only itself.
    ///
    /// Send the request to a coordinator.
    LOCAL_VIEW,

    // Table: object-store

    /// The store lacks objects of a restore point. Each primary checks every ten upload intervals.
    ///
    /// Remove any lifecycle rule that expires current objects. Checkpoint files and the metadata
    /// are uploaded again. For log blocks, see [When uploads fail](s3.md#when-uploads-fail).
    OBJECTS_MISSING;

    /**
     * The codes whose warnings leave the status healthy. Such a condition can last indefinitely and
     * does not reduce redundancy, so it must not stop a rolling restart, whichever release of the
     * CLI waits for the status.
     */
    private static final Set<HealthCode> ADVISORY =
            Set.of(CAPACITY_NEAR_LIMIT, DISK_SLOW, MEMORY_OVERCOMMITTED);

    static boolean isAdvisory(String code) {
        return ADVISORY.stream().anyMatch(each -> each.toString().equals(code));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
