package io.lynse.storage.directory;

/** Thrown when a data directory cannot be opened. The message names the file, the problem and the remedy. */
public final class EngineOpenException extends RuntimeException {

    public EngineOpenException(String message) {
        super(message);
    }

    public EngineOpenException(String message, Throwable cause) {
        super(message, cause);
    }
}
