package io.lynse.engine;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Tracks writes from their validation to their result, so that a task can wait for the writes that
 * were validated against an older catalog. It never delays a write. Thread-safe.
 */
public final class InFlightWrites {

    private final Set<CompletableFuture<Void>> running = ConcurrentHashMap.newKeySet();

    /** Starts a write on the calling thread, and returns its result. */
    public <T> CompletableFuture<T> track(Supplier<CompletableFuture<T>> write) {
        var ended = new CompletableFuture<Void>();
        running.add(ended);
        try {
            CompletableFuture<T> result = write.get();
            var _ = result.whenComplete((_, _) -> end(ended));
            return result;
        } catch (RuntimeException | Error refused) {
            end(ended);
            throw refused;
        }
    }

    private void end(CompletableFuture<Void> write) {
        running.remove(write);
        write.complete(null);
    }

    /**
     * Waits for the writes that started before this call.
     *
     * @throws LynseException Unavailable after the timeout, or if the thread is interrupted
     */
    public void awaitEarlier(Duration timeout) {
        try {
            CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException failure) {
            if (failure instanceof InterruptedException) Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("earlier writes have not finished", timeout),
                    failure);
        }
    }
}
