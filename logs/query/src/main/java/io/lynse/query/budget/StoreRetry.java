package io.lynse.query.budget;

import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.request.Deadline;
import io.lynse.net.ExponentialBackoff;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Retries the reads of a query while the object store throttles or fails. Not thread-safe.
 *
 * <p>The query retries, and not the shared download, so the retries end with the query. A shard
 * retries one read for a few seconds. The coordinator then tries the other members, which may still
 * reach the store, and repeats the request until the deadline.
 */
public final class StoreRetry {
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    private static final Duration READ_RETRY_TIME = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final Deadline end;
    private int failures;

    /**
     * @param end no attempt starts after this deadline
     */
    public StoreRetry(Deadline end) {
        this.end = end;
    }

    public static boolean isRetryable(@Nullable Throwable failure) {
        return failure instanceof LynseException known
                && known.error().code() == ReasonCode.STORE_UNAVAILABLE;
    }

    /** Runs a read of a shard with retries. Outside the {@link QueryThreads}, it runs once. */
    public static <T> T read(Supplier<T> read) {
        return read(read, read);
    }

    /** Is like {@link #read(Supplier)}, for a first attempt that was started in advance. */
    public static <T> T read(Supplier<T> first, Supplier<T> again) {
        StoreRetry retry = null;
        while (true) {
            try {
                return retry == null ? first.get() : again.get();
            } catch (LynseException failure) {
                QueryWork work = QueryWork.current();
                if (work == null || !isRetryable(failure)) throw failure;
                if (retry == null) {
                    Deadline deadline = work.budget().deadline();
                    // The other members need time too.
                    Duration share = Duration.ofNanos(deadline.remainingNanos() / 8);
                    retry = new StoreRetry(deadline.atMost(share).atMost(READ_RETRY_TIME));
                }
                if (!retry.backOff()) throw failure;
            }
        }
    }

    /** Waits without a core. Returns false if no attempt should follow. */
    public boolean backOff() {
        long nanos = BACKOFF.afterFailures(++failures).toNanos();
        Deadline resume =
                end.atMost(
                        Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos)));
        QueryWork.releaseCore();
        while (!resume.passed()) {
            if (Thread.currentThread().isInterrupted()) return false;
            LockSupport.parkNanos(resume.atMost(CHECK_INTERVAL).remainingNanos());
            QueryWork.checkRunning();
        }
        return !end.passed();
    }
}
