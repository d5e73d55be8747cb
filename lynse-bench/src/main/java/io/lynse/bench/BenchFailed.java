package io.lynse.bench;

import org.jspecify.annotations.Nullable;

/** Thrown when a benchmark cannot continue. Only the message is shown to the user. */
final class BenchFailed extends RuntimeException {

    BenchFailed(String message) {
        this(message, null);
    }

    BenchFailed(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
