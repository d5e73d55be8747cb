package io.lynse.storage.checkpoint;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.log.WriteAheadLog;

/**
 * Completes an {@link Erasure}: removes the entries before a deletion from the log, and ends the
 * pins that keep older files. It has no persistent state, so it repeats its steps once after a
 * restart. Guarded by the checkpoint lock in {@link Checkpoints}.
 */
final class LogEraser {
    private final DatasetFiles files;
    private final WriteAheadLog wal;

    private Lsn erasedInLog = Lsn.NONE;
    private volatile Lsn erased = Lsn.NONE;

    // When the oldest unfinished erasure began to wait for followers and pins.
    private long waitingSinceNanos;
    private Lsn waitingFor = Lsn.NONE;

    LogEraser(DatasetFiles files, WriteAheadLog wal) {
        this.files = files;
        this.wal = wal;
    }

    /** Returns the last entry whose deleted data is in no file. Thread-safe. */
    Lsn erasedLsn() {
        return erased;
    }

    boolean isUnfinished() {
        return files.erasure().upTo().compareTo(erased) > 0;
    }

    /**
     * Trims the log, and advances the erasure.
     *
     * @param covered the LSN that the last checkpoint covers
     */
    void trim(Lsn covered, RetentionLimits limits) {
        Erasure erasure = files.erasure();
        Lsn upTo = erasure.upTo();
        if (upTo.compareTo(erased) <= 0 || upTo.compareTo(covered) > 0) {
            wal.retention().trimTo(covered.next(), limits);
            return;
        }
        wal.rollAfter(upTo);
        boolean overdue = erasure.phase() != Erasure.Phase.REWRITING && isOverdue(upTo, limits);
        if (overdue) wal.retention().expirePins();
        wal.retention().trimTo(covered.next(), overdue ? limits.withoutFollowers() : limits);
        tryComplete(upTo);
    }

    /** Completes the erasure if its entries are trimmed and the dataset's files are gone. */
    void tryComplete(Lsn upTo) {
        if (upTo.compareTo(erasedInLog) > 0 && wal.eraseTrimmed(upTo)) erasedInLog = upTo;
        if (erasedInLog.equals(upTo)
                && files.erasure().equals(new Erasure(upTo, Erasure.Phase.DONE))) {
            erased = upTo;
        }
    }

    /**
     * Returns true once per waiting period, so that a checkpoint transfer that starts again has
     * time.
     */
    private boolean isOverdue(Lsn upTo, RetentionLimits limits) {
        long now = System.nanoTime();
        boolean waiting = waitingFor.compareTo(erased) > 0;
        if (waiting && now - waitingSinceNanos < limits.erasureWaitMax().toNanos()) return false;
        waitingSinceNanos = now;
        waitingFor = upTo;
        return waiting;
    }
}
