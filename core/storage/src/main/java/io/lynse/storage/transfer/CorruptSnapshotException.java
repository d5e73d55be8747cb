package io.lynse.storage.transfer;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an engine cannot be opened from a fetched snapshot. The files match those on the
 * snapshot source, so all of them must be discarded.
 */
public final class CorruptSnapshotException extends RuntimeException {
    public CorruptSnapshotException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
