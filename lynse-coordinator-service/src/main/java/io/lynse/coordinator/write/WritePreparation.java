package io.lynse.coordinator.write;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.function.Supplier;

/**
 * Runs the steps that precede sending rows: fixing the dimension, allocating ids and claiming a
 * key. Each step is idempotent.
 */
public final class WritePreparation {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private WritePreparation() {}

    /**
     * Runs one step.
     *
     * @throws LynseException never with OutcomeUnknown or DeadlineExceeded; these become
     *     Unavailable, because no row has been sent yet
     */
    public static <T> T step(Supplier<T> step) {
        try {
            return step.get();
        } catch (LynseException failed) {
            throw switch (failed.error()) {
                case LynseError.OutcomeUnknown _, LynseError.DeadlineExceeded _ ->
                        new LynseException(
                                new LynseError.Unavailable(
                                        failed.error().message(),
                                        RETRY_AFTER,
                                        failed.error().code()),
                                failed);
                default -> failed;
            };
        }
    }
}
