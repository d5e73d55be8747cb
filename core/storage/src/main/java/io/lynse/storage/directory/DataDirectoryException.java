package io.lynse.storage.directory;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the data directory cannot be used. The message is meant for the operator: it names
 * the directory and says what to do.
 */
public final class DataDirectoryException extends RuntimeException {
    DataDirectoryException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
