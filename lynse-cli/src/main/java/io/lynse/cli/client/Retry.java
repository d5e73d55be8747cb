package io.lynse.cli.client;

import java.time.Duration;
import java.util.function.Predicate;

/** Retries a call for up to one minute. */
public final class Retry {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private Retry() {}

    /**
     * Runs a call, and repeats it while it fails with a retryable error.
     *
     * @param again selects the failures to retry
     * @throws HttpFailure the first failure that is not retryable, or the last failure when the timeout expires
     */
    public static void during(Predicate<HttpFailure> again, Runnable call) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                call.run();
                return;
            } catch (HttpFailure refused) {
                if (!again.test(refused) || System.nanoTime() > deadline) throw refused;
            }
            pause();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
