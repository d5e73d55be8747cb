package io.lynse.query.source;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.StoreRetry;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Lets an {@link EventSource} wait for slow I/O, such as a download, on a thread of a query. The
 * wait ends with the query, and other queries can use the core meanwhile.
 */
public final class ScanWait {
    private static final long CHECK_INTERVAL_MILLIS = 50;

    private ScanWait() {}

    /** Waits for a read from the object store, and starts it again after a transient failure. */
    public static <T> T await(Future<T> started, Supplier<Future<T>> restart) {
        return StoreRetry.read(() -> await(started), () -> await(restart.get()));
    }

    /** Returns the result of I/O that runs on another thread, or throws its failure. */
    public static <T> T await(Future<T> io) {
        return awaitChecking(io, () -> {});
    }

    /** Is like {@link #await(Future)}, and also ends if the periodic check throws. */
    public static <T> T awaitChecking(Future<T> io, Runnable check) {
        if (!io.isDone()) QueryWork.releaseCore();
        try {
            while (true) {
                try {
                    return io.get(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException pending) {
                    QueryWork.checkRunning();
                    check.run();
                }
            }
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) throw cause;
            if (failed.getCause() instanceof Error cause) throw cause;
            throw new IllegalStateException(failed);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("the query was cancelled", Duration.ofSeconds(1)),
                    cancelled);
        }
    }
}
