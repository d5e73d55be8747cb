package io.lynse.storage.directory;

import org.jspecify.annotations.Nullable;

/** A file on which all others depend cannot be what was written. The message names it. This node's copy is to be quarantined. */
public final class DamagedCopyException extends RuntimeException {

    public DamagedCopyException(String message) {
        this(message, null);
    }

    public DamagedCopyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
