package io.lynse.cli;

/**
 * An expected command failure. The CLI prints the message without a stack trace and exits with code
 * 1.
 */
public final class CommandFailedException extends RuntimeException {

    public CommandFailedException(String message) {
        super(message);
    }

    public CommandFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
