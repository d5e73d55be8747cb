package io.lynse.shard.metadata;

import io.lynse.files.Shortage;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Decides when the Raft group of this node must be reopened after a lack of file descriptors. If
 * Ratis cannot open a log segment, it rejects all later entries. If it cannot store its vote, it
 * starts no further election, and does not report that.
 */
final class ShortageRecovery {
    private final BooleanSupplier exhausted;
    private final AtomicBoolean logFailed = new AtomicBoolean();
    private boolean wasExhausted; // Accessed only by the polling thread.

    ShortageRecovery(BooleanSupplier exhausted) {
        this.exhausted = exhausted;
    }

    /** Records a failure of the Raft log. Thread-safe. */
    void onLogFailed(Throwable cause) {
        if (Shortage.FILE_DESCRIPTORS.isCauseOf(cause)) logFailed.set(true);
    }

    /** Discards the failures of a log that is closed. */
    void onLogClosed() {
        logFailed.set(false);
    }

    /** Returns true if a shortage has ended, and the group's log has failed or it has no leader. */
    boolean shouldReopen(BooleanSupplier hasLeader) {
        boolean wasExhaustedBefore = wasExhausted;
        wasExhausted = exhausted.getAsBoolean();
        return !wasExhausted
                && (logFailed.get() || (wasExhaustedBefore && !hasLeader.getAsBoolean()));
    }
}
