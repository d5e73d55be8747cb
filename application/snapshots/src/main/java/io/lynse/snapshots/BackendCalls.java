package io.lynse.snapshots;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.net.Retries;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Runs the backend calls of a long operation. Each call has its own deadline and memory, so neither
 * limits the size of a collection.
 *
 * @param timeout the time limit of one call
 */
public record BackendCalls(Duration timeout, Supplier<RequestMemory> memories) {
    /** Long enough for a failover. */
    private static final Duration RETRY_TIME_MAX = Duration.ofSeconds(30);

    private static final Duration BACKOFF = Duration.ofMillis(200);

    Deadline deadline() {
        return Deadline.after(timeout);
    }

    /** Returns read options under which no acknowledged write is missed. */
    static ReadContext strong() {
        return new ReadContext(ReadContext.Consistency.STRONG, ReadContext.From.PRIMARY);
    }

    /** Returns a read call that misses no acknowledged write. */
    static ReadCall strong(RequestMemory memory, Deadline deadline) {
        return new ReadCall(memory, strong(), deadline);
    }

    /**
     * Runs an idempotent call, and retries transient errors. The result must not use the memory.
     */
    <T> T get(BiFunction<RequestMemory, Deadline, T> call) {
        Deadline retries = null;
        while (true) {
            try (RequestMemory memory = memories.get()) {
                return call.apply(memory, deadline());
            } catch (LynseException failed) {
                if (retries == null) retries = deadline().atMost(RETRY_TIME_MAX);
                if (!isTransient(failed.error()) || retries.passed() || !Retries.backOff(BACKOFF))
                    throw failed;
            }
        }
    }

    /** Like {@link #get}, for a call without a result. */
    void run(BiConsumer<RequestMemory, Deadline> call) {
        boolean _ =
                get((memory, deadline) -> {
                    call.accept(memory, deadline);
                    return true;
                });
    }

    private static boolean isTransient(LynseError error) {
        return error instanceof LynseError.Overloaded
                || error instanceof LynseError.Unavailable
                || error instanceof LynseError.NotPrimary
                || error instanceof LynseError.StaleEpoch
                || error instanceof LynseError.OutcomeUnknown
                || error instanceof LynseError.PartialWrite;
    }
}
