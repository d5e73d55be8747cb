package io.lynse.cli.client;

import io.lynse.net.ExponentialBackoff;
import io.lynse.net.Retries;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Repeats failed calls, with exponential backoff. */
public final class Retry {

    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(2));

    private Retry() {}

    /** Retries the selected statuses for up to one minute, without a warning. */
    public static <T> T get(Predicate<HttpStatusException> retryable, Supplier<T> call) {
        return get(
                Duration.ofMinutes(1),
                failure -> failure instanceof HttpStatusException status && retryable.test(status),
                _ -> {},
                call);
    }

    /**
     * Returns the result of the first call that succeeds. Throws the first failure that is not
     * retryable, or the last failure before the timeout or an interrupt.
     *
     * @param timeout counts from the first failure
     * @param warnings receives one message before the first retry
     */
    public static <T> T get(
            Duration timeout,
            Predicate<RuntimeException> retryable,
            Consumer<String> warnings,
            Supplier<T> call) {
        long deadlineNanos = 0;
        for (int failures = 1; ; failures++) {
            try {
                return call.get();
            } catch (RuntimeException failure) {
                if (failures == 1) deadlineNanos = System.nanoTime() + timeout.toNanos();
                long remainingNanos = deadlineNanos - System.nanoTime();
                if (!retryable.test(failure) || remainingNanos <= 0) throw failure;
                if (failures == 1) {
                    warnings.accept(
                            "retrying for up to %d s: %s"
                                    .formatted(timeout.toSeconds(), failure.getMessage()));
                }
                long delayNanos = BACKOFF.afterFailures(failures).toNanos();
                if (failure instanceof LogRequestException response)
                    delayNanos = Math.max(delayNanos, response.retryAfter().toNanos());
                if (!Retries.backOff(Duration.ofNanos(Math.min(delayNanos, remainingNanos))))
                    throw failure;
            }
        }
    }
}
