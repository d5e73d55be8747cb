package io.lynse.cli.client;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Retries a call for up to one minute. */
public final class Retry {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration BACKOFF = Duration.ofMillis(100);

    private Retry() {}

    /**
     * Runs a call, and repeats it while it fails with a retryable error.
     *
     * @param retryable selects the failures to retry
     * @throws HttpStatusException the first failure that is not retryable, or the last failure when
     *     the timeout expires
     */
    public static void run(Predicate<HttpStatusException> retryable, Runnable call) {
        get(
                retryable,
                () -> {
                    call.run();
                    return true;
                });
    }

    /** Like {@link #run}, but returns the result of the call that succeeds. */
    public static <T> T get(Predicate<HttpStatusException> retryable, Supplier<T> call) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (HttpStatusException failure) {
                if (!retryable.test(failure) || System.nanoTime() > deadline) throw failure;
            }
            backOff();
        }
    }

    private static void backOff() {
        try {
            Thread.sleep(BACKOFF);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
