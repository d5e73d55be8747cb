package io.lynse.maintenance.retention;

/** The problem codes of {@link RetentionStatus}. docs/operations/troubleshooting.md lists them. */
enum RetentionCode {
    /** A node's configuration has another retention than the one that applies. */
    RETENTION_MISMATCH,
    /** A node's configuration has another partition count than the cluster. */
    PARTITION_COUNT_MISMATCH,
    /** Expiry is paused, because no retention is recorded and a node has not reported its own. */
    RETENTION_NOT_RECORDED,
    /** The nodes' wall clocks disagree. */
    CLOCK_SKEW,
    /** The wall clocks are far from the time that retention has reached. */
    CLOCK_JUMP
}
