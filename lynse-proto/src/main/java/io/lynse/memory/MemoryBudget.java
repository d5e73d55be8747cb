package io.lynse.memory;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of one kind of memory that all requests together may hold. If the budget is
 * exhausted, a request is rejected and can be retried. It does not wait, because waiting requests
 * would hold even more memory.
 *
 * <p>This class is thread-safe.
 */
public final class MemoryBudget {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String kind;
    private final long bytesMax;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong rejections = new AtomicLong();

    /**
     * Creates a budget.
     *
     * @param kind the kind of memory for error messages, such as "outside the heap"
     */
    public MemoryBudget(String kind, long bytesMax) {
        if (bytesMax < 1) {
            throw new IllegalArgumentException("a budget must be at least 1 byte: " + bytesMax);
        }
        this.kind = kind;
        this.bytesMax = bytesMax;
    }

    /** Returns a budget without a limit, for memory that is bounded by other means. */
    public static MemoryBudget unlimited() {
        return new MemoryBudget("", Long.MAX_VALUE);
    }

    /** Returns a new, empty share of this budget. */
    public Share share() {
        return new Share();
    }

    public long bytesMax() {
        return bytesMax;
    }

    /** Returns the bytes that are currently in use. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /**
     * Returns the number of requests that were rejected because this budget was exhausted or too
     * small.
     */
    public long rejections() {
        return rejections.get();
    }

    private boolean tryReserve(long bytes) {
        while (true) {
            long used = usedBytes.get();
            if (bytes > bytesMax - used) return false;
            if (usedBytes.compareAndSet(used, used + bytes)) return true;
        }
    }

    /** The part of the budget that one request holds. */
    public final class Share implements AutoCloseable {

        private final AtomicLong held = new AtomicLong();

        private Share() {}

        MemoryBudget budget() {
            return MemoryBudget.this;
        }

        /**
         * Reserves more bytes. If this fails, the share is unchanged.
         *
         * @throws LynseException PayloadTooLarge if the share would exceed the whole budget;
         *     Overloaded if the bytes are not available now
         */
        public void grow(long more) {
            long total = held.get() + more;
            if (total < 0 || total > bytesMax) {
                rejections.incrementAndGet();
                throw new LynseException(
                        new LynseError.PayloadTooLarge(
                                total < 0 ? Long.MAX_VALUE : total, bytesMax));
            }
            if (!tryReserve(more)) {
                rejections.incrementAndGet();
                throw new LynseException(
                        new LynseError.Overloaded(
                                "the memory budget for requests "
                                        + kind
                                        + " is exhausted ("
                                        + bytesMax
                                        + " bytes); retry later",
                                RETRY_AFTER));
            }
            held.addAndGet(more);
        }

        /** Releases some of the reserved bytes. */
        public void shrink(long less) {
            if (less > held.get()) {
                throw new IllegalStateException("Cannot release more bytes than were reserved");
            }
            held.addAndGet(-less);
            usedBytes.addAndGet(-less);
        }

        public long bytes() {
            return held.get();
        }

        /** Releases all reserved bytes. Further calls have no effect. */
        @Override
        public void close() {
            usedBytes.addAndGet(-held.getAndSet(0));
        }
    }
}
