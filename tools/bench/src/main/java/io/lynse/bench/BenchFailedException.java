package io.lynse.bench;

import org.jspecify.annotations.Nullable;

/** Thrown when a benchmark cannot continue. Only the message is shown to the user. */
final class BenchFailedException extends RuntimeException {

    BenchFailedException(String message) {
        this(message, null);
    }

    BenchFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
