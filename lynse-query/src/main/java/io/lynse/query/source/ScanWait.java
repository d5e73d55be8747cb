package io.lynse.query.source;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Lets an {@link EventSource} wait for slow I/O, such as a download, on a thread of a query. The
 * wait ends with the query, and the executor can run other queries meanwhile.
 */
public final class ScanWait {
    private static final long CHECK_INTERVAL_MILLIS = 50;
    private static final ScopedValue<WaitingQuery> QUERY = ScopedValue.newInstance();

    /** The query that runs on a thread. */
    public interface WaitingQuery {
        /** Throws if the query has failed or timed out. */
        void checkRunning();

        default void onBlocked() {}

        default void onResumed() {}
    }

    private ScanWait() {}

    /** Runs a part of a query on the calling thread. */
    public static <T> T call(WaitingQuery query, Supplier<T> part) {
        return ScopedValue.where(QUERY, query).call(part::get);
    }

    /** Runs a part of a query that has no result. */
    public static void run(WaitingQuery query, Runnable part) {
        ScopedValue.where(QUERY, query).run(part);
    }

    /** Returns the result of I/O that runs on another thread, or throws its failure. */
    public static <T> T await(Future<T> io) {
        WaitingQuery query = QUERY.isBound() && !io.isDone() ? QUERY.get() : () -> {};
        query.onBlocked();
        try {
            while (true) {
                try {
                    return io.get(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException pending) {
                    query.checkRunning();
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
        } finally {
            query.onResumed();
        }
    }
}
