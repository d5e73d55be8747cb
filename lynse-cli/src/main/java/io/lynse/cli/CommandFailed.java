package io.lynse.cli;

/** An expected command failure. The CLI prints the message without a stack trace and exits with code 1. */
public final class CommandFailed extends RuntimeException {

    public CommandFailed(String message) {
        super(message);
    }

    public CommandFailed(String message, Throwable cause) {
        super(message, cause);
    }
}
