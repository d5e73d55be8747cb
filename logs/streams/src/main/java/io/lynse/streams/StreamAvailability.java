package io.lynse.streams;

import io.lynse.error.IoErrors;
import io.lynse.files.Shortage;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CollectionUnavailableException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.function.Consumer;

/**
 * Whether the streams of a replica contain every applied entry. Thread-safe.
 *
 * <p>The streams are <em>suspended</em> when the memtables are full and cannot be flushed because
 * of a {@link Shortage}. They keep their state, skip later appends, and replay those when the
 * shortage ends. They <em>fail</em> when the manifest or a mapped id file is corrupt, or a write
 * fails for another reason. That lasts until a restart or a rebuild.
 */
final class StreamAvailability {
    private static final Logger log = LoggerFactory.getLogger(StreamAvailability.class);
    private static final String SUSPENDED =
            "the log streams are unavailable on this node because the disk is full or the process"
                    + " has no free file descriptors; they will be reopened when the shortage ends";

    private volatile @Nullable CollectionUnavailableException failure;
    private volatile @Nullable Lsn suspendedAfter;
    private volatile boolean incomplete; // suspended, or replaying the skipped entries

    /** Records the first failure. */
    synchronized void fail(Throwable cause) {
        if (failure != null) return;
        String remedy =
                leavesFilesIntact(cause)
                        ? "; restart the node to reopen them"
                        : "; their files were left unchanged and vector collections are still"
                                + " served. A member of a shard group is rebuilt from an intact"
                                + " member. On a standalone node, fix the disk and restart, or"
                                + " restore the data directory from a backup";
        failure =
                new CollectionUnavailableException(
                        "the log streams are unavailable on this node: "
                                + IoErrors.describe(cause)
                                + remedy,
                        cause);
        log.atError().setCause(cause).log("log streams unavailable");
    }

    /** Returns the first failure, which must exist. */
    CollectionUnavailableException failure() {
        return Objects.requireNonNull(failure);
    }

    /** Suspends the streams, which contain every entry up to the given one. */
    void suspendAfter(Lsn lsn) {
        incomplete = true;
        suspendedAfter = lsn;
        log.atError()
                .addKeyValue("lsn", lsn)
                .log("log streams suspended for lack of disk space or file descriptors");
    }

    boolean isSuspended() {
        return suspendedAfter != null && failure == null;
    }

    /** Ends a suspension on the apply thread, by replaying the skipped entries. */
    void resume(Consumer<Lsn> replayAfter) {
        Lsn after = suspendedAfter;
        if (after == null) return;
        suspendedAfter = null;
        try {
            replayAfter.accept(after);
            log.atInfo()
                    .addKeyValue("lsn", after)
                    .log("replayed the entries that the log streams skipped while suspended");
        } catch (RuntimeException | Error failed) {
            fail(failed);
        } finally {
            incomplete = suspendedAfter != null;
        }
    }

    /** Throws if an entry cannot be applied. */
    void requireWritable() {
        CollectionUnavailableException failed = failure;
        if (failed != null) throw failed;
        if (suspendedAfter != null) {
            throw new CollectionUnavailableException(
                    SUSPENDED, new IllegalStateException("suspended"));
        }
    }

    /** Returns why the streams may lack applied entries, or null if they contain all. */
    @Nullable String unavailableReason() {
        boolean suspended = incomplete; // read first, because a replay can end with a failure
        CollectionUnavailableException failed = failure;
        return failed != null ? failed.getMessage() : suspended ? SUSPENDED : null;
    }

    /** Returns the reason for a failure that a restart may not repair, or null. */
    @Nullable String corruptionReason() {
        CollectionUnavailableException failed = failure;
        return failed == null || leavesFilesIntact(failed.getCause()) ? null : failed.getMessage();
    }

    /** Returns the reason for a failure that a restart alone ends, or null. */
    @Nullable String restartReason() {
        CollectionUnavailableException failed = failure;
        return failed != null && endsWithRestart(failed.getCause()) ? failed.getMessage() : null;
    }

    /** Returns the reason if the process may not access the files, or null. */
    @Nullable String permissionFailure() {
        CollectionUnavailableException failed = failure;
        return failed != null && IoErrors.isPermissionDenied(failed) ? failed.getMessage() : null;
    }

    private static boolean leavesFilesIntact(@Nullable Throwable cause) {
        return endsWithRestart(cause) || IoErrors.isPermissionDenied(cause);
    }

    private static boolean endsWithRestart(@Nullable Throwable cause) {
        return cause instanceof Error || Shortage.anyIsCauseOf(cause);
    }
}
