package io.lynse.storage.directory;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a file on which all collections depend is corrupt. The message names the file. The
 * node's data must be quarantined.
 */
public final class CorruptReplicaException extends RuntimeException {

    public CorruptReplicaException(String message) {
        this(message, null);
    }

    public CorruptReplicaException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
