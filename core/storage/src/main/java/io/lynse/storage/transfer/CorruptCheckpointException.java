package io.lynse.storage.transfer;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an engine cannot be opened from a fetched checkpoint. The files match those on the
 * checkpoint source, so all of them must be discarded.
 */
public final class CorruptCheckpointException extends RuntimeException {
    public CorruptCheckpointException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
