package io.lynse.storage.directory;

/**
 * Thrown when a data directory cannot be opened. The message names the file, the problem and the
 * remedy.
 */
public final class StorageOpenException extends RuntimeException {

    public StorageOpenException(String message) {
        super(message);
    }

    public StorageOpenException(String message, Throwable cause) {
        super(message, cause);
    }
}
