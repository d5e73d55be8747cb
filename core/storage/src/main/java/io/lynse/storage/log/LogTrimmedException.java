package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

/**
 * Thrown when a requested entry has been trimmed from the log. A follower that needs it must be
 * rebuilt from a checkpoint.
 */
public final class LogTrimmedException extends RuntimeException {

    LogTrimmedException(Lsn requested, Lsn first) {
        super("entry " + requested + " has been trimmed; the log starts at " + first);
    }
}
