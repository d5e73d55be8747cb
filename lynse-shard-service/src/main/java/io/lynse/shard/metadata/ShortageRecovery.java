package io.lynse.shard.metadata;

import io.lynse.files.FileDescriptors;
import io.lynse.files.Shortage;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Decides when the Raft group of this node must be reopened after a {@link Shortage}. If Ratis
 * cannot open or extend a log segment, it rejects all later entries. If it cannot store its vote,
 * it starts no further election, and does not report that.
 */
final class ShortageRecovery {
    /** The space for one full log segment. */
    private static final long FREE_BYTES_MIN = 4 << 20;

    private final BooleanSupplier exhausted;
    private final AtomicReference<@Nullable Throwable> logFailure = new AtomicReference<>();
    private boolean wasExhausted; // Accessed only by the polling thread.

    ShortageRecovery(BooleanSupplier exhausted) {
        this.exhausted = exhausted;
    }

    static ShortageRecovery forDirectory(Path directory) {
        return new ShortageRecovery(() ->
                FileDescriptors.areExhausted()
                        || directory.toFile().getUsableSpace() < FREE_BYTES_MIN);
    }

    /** Records the first failure of the Raft log, which causes all later failures. Thread-safe. */
    void onLogFailed(Throwable cause) {
        logFailure.compareAndSet(null, cause);
    }

    /** Discards the failure of the previous log. */
    void onLogOpening() {
        logFailure.set(null);
    }

    /** Returns whether the log has failed for another reason than a shortage. Thread-safe. */
    boolean needsRestart() {
        Throwable failure = logFailure.get();
        return failure != null && !Shortage.anyIsCauseOf(failure);
    }

    /**
     * Returns true if a shortage has ended, and the group's log has failed or it has no leader.
     *
     * @throws IllegalStateException while a failed log waits for the end of the shortage, so that
     *     the health reports the polling task
     */
    boolean shouldReopen(BooleanSupplier hasLeader) {
        boolean wasExhaustedBefore = wasExhausted;
        wasExhausted = exhausted.getAsBoolean();
        Throwable failure = logFailure.get();
        if (failure == null)
            return wasExhaustedBefore && !wasExhausted && !hasLeader.getAsBoolean();
        if (needsRestart()) return false;
        if (!wasExhausted) return true;
        throw new IllegalStateException(
                "the Raft log has failed, and is reopened when " + Shortage.endCondition(failure),
                failure);
    }
}
