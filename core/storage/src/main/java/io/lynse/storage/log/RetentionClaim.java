package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;

import java.time.Duration;

/** A reason to retain the log from a given entry on. */
public sealed interface RetentionClaim {

    /** Returns the first entry that must be retained. */
    Lsn from();

    /** The entries after the last checkpoint, which recovery needs. */
    record Checkpoint(Lsn from) implements RetentionClaim {}

    /** The entries that a follower has not acknowledged. */
    record Follower(NodeId member, Lsn from) implements RetentionClaim {}

    /**
     * The entries that a {@link LogPin} retains.
     *
     * @param owner a human-readable name of the pin's holder
     * @param reason a human-readable purpose
     */
    record Pin(String owner, String reason, Lsn from, Duration age) implements RetentionClaim {}
}
