package io.lynse.storage.log;

import java.util.Objects;

/**
 * Thrown after a log write or fsync has failed. The operation is never retried, because the disk
 * contents are unknown after a failed fsync. The log rejects all entries until the process
 * restarts. Unacknowledged entries may or may not be on disk.
 */
public final class LogFailedException extends RuntimeException {
    LogFailedException(Throwable cause) {
        super("the write-ahead log has failed and rejects further entries: " + cause, cause);
    }

    /** Returns a new instance with the same cause, so that each caller gets its own stack trace. */
    LogFailedException copyForCaller() {
        return new LogFailedException(Objects.requireNonNull(getCause()));
    }
}
