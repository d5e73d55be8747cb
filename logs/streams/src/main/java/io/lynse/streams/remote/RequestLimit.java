package io.lynse.streams.remote;

import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.budget.StoreRetry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Lowers the number of parallel requests to a store that throttles or fails. A failure halves the
 * limit, and a success raises it by one. Without a recent failure, there is no limit. Thread-safe.
 */
final class RequestLimit {
    static final Duration RECOVERY_TIME = Duration.ofSeconds(5);
    private static final int LIMIT_MIN = 2;

    private final LongSupplier clock;
    private final Duration queueTimeout;
    private @Nullable LynseException lastFailure;
    private Deadline recovery;
    private long limit;
    private int running;

    /**
     * @param queueTimeout bounds the queue: after this wait, a request fails with the store's last
     *     error
     */
    RequestLimit(LongSupplier clock, Duration queueTimeout) {
        this.clock = clock;
        this.queueTimeout = queueTimeout;
        recovery = Deadline.after(Duration.ZERO, clock);
    }

    /** Runs a request when the limit allows it. Blocks. */
    void run(Runnable request) {
        acquire();
        LynseException failure = null;
        try {
            request.run();
        } catch (LynseException thrown) {
            if (StoreRetry.isRetryable(thrown)) failure = thrown;
            throw thrown;
        } finally {
            release(failure);
        }
    }

    private synchronized void acquire() {
        Deadline timeout = Deadline.after(queueTimeout, clock);
        while (lastFailure != null && running >= limit && !recovery.passed()) {
            if (timeout.passed()) throw lastFailure;
            try {
                TimeUnit.NANOSECONDS.timedWait(this, timeout.remainingNanos());
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw SegmentCache.unavailable("the node is stopping", stopping);
            }
        }
        running++;
    }

    private synchronized void release(@Nullable LynseException failure) {
        if (failure == null) {
            limit++;
        } else {
            limit = Math.max(LIMIT_MIN, running / 2);
            lastFailure = failure;
            recovery = Deadline.after(RECOVERY_TIME, clock);
        }
        running--;
        notifyAll();
    }
}
