package io.lynse.memory;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of one kind of memory that all requests together may hold. If the budget is
 * exhausted, a request is rejected and can be retried. It does not wait, because waiting requests
 * would hold even more memory.
 *
 * <p>A budget of the {@link MemoryPlan} also has headroom, which serves small requests while large
 * ones have exhausted the budget or the parent limit. A request may hold headroom only if {@value
 * #HEADROOM_FACTOR} times its size stays free. However many requests grow at once, each stops at a
 * fraction of the headroom, and a smaller request still finds room. This is the dynamic threshold
 * of Choudhury and Hahne, which needs no knowledge of who sent a request.
 *
 * <p>This class is thread-safe.
 */
public final class MemoryBudget {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private static final int HEADROOM_FACTOR = 4;

    /** The pool of budgets outside the plan. It is so large that only their own limits apply. */
    private static final MemoryPool UNPLANNED = new MemoryPool(new MemoryPlan(1L << 58, 1L << 60));

    private final String kind;
    private final MemoryAccount account;
    private final boolean hasHeadroom;
    private final @Nullable MemoryAccount partner;
    private final AtomicLong rejections = new AtomicLong();

    /** The budgets of reads and of writes, which share one limit. */
    public record Pair(MemoryBudget reads, MemoryBudget writes) {}

    /**
     * Creates a budget outside the memory plan, which has neither a parent limit nor headroom.
     *
     * @param kind the kind of memory for error messages, such as "outside the heap"
     */
    public MemoryBudget(String kind, long bytesMax) {
        this(
                kind,
                new MemoryAccount(UNPLANNED, MemoryUse.READ_REQUESTS, bytesMax, null),
                false,
                null);
    }

    /** Creates a budget of the memory plan. */
    public MemoryBudget(String kind, MemoryAccount account) {
        this(kind, account, true, null);
    }

    private MemoryBudget(
            String kind,
            MemoryAccount account,
            boolean hasHeadroom,
            @Nullable MemoryAccount partner) {
        if (account.bytesMax() < 1) {
            throw new IllegalArgumentException(
                    "a budget must be at least 1 byte: " + account.bytesMax());
        }
        this.kind = kind;
        this.account = account;
        this.hasHeadroom = hasHeadroom;
        this.partner = partner;
    }

    /**
     * Creates the budgets of requests in one region. Reads cannot take the guaranteed part of
     * writes, and each has its own headroom.
     *
     * @param bytesMax the limit for reads and writes together
     */
    public static Pair ofRequests(MemoryPool pool, MemoryRegion region, long bytesMax) {
        boolean heap = region == MemoryRegion.HEAP;
        String kind = heap ? "on the heap" : "outside the heap";
        MemoryAccount reads =
                pool.open(
                        heap ? MemoryUse.READ_REQUESTS : MemoryUse.OFF_HEAP_READ_REQUESTS,
                        bytesMax);
        MemoryAccount writes =
                pool.open(
                        heap ? MemoryUse.WRITE_REQUESTS : MemoryUse.OFF_HEAP_WRITE_REQUESTS,
                        bytesMax);
        return new Pair(
                new MemoryBudget(kind, reads, true, writes),
                new MemoryBudget(kind, writes, true, reads));
    }

    /** Returns a budget without a limit, for memory that is bounded by other means. */
    public static MemoryBudget unlimited() {
        return new MemoryBudget("", Long.MAX_VALUE);
    }

    /** Returns a new, empty share of this budget. */
    public Share share() {
        return new Share();
    }

    /** Returns the most that one request may hold. */
    public long bytesMax() {
        return account.bytesMax();
    }

    /** Returns the bytes that are currently in use. */
    public long usedBytes() {
        return account.usedBytes() + account.usedHeadroomBytes();
    }

    /**
     * Returns the number of requests that were rejected because this budget was exhausted or too
     * small.
     */
    public long rejections() {
        return rejections.get();
    }

    private boolean tryReserve(long bytes) {
        if (partner != null) {
            long exempt = Math.min(account.guaranteedBytes(), bytesMax() / 4);
            long limit = Math.max(exempt, bytesMax() - partner.usedBytes());
            if (bytes > limit - account.usedBytes()) return false;
        }
        return account.tryReserve(bytes);
    }

    /** The part of the budget that one request holds. */
    public final class Share implements AutoCloseable {

        private volatile long held;

        /** The part of {@link #held} that is headroom. Guarded by this. */
        private long heldHeadroom;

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
        public synchronized void grow(long more) {
            if (tryGrow(more) || tryGrowInHeadroom(more)) return;
            rejections.incrementAndGet();
            account.countRefusal();
            long total = held + more;
            if (total < 0 || total > bytesMax()) {
                throw new LynseException(
                        new LynseError.PayloadTooLarge(
                                total < 0 ? Long.MAX_VALUE : total, bytesMax()));
            }
            throw new LynseException(
                    new LynseError.Overloaded(
                            "the memory budget for requests "
                                    + kind
                                    + " is exhausted (at most "
                                    + bytesMax()
                                    + " bytes); retry later",
                            RETRY_AFTER));
        }

        /** Reserves bytes outside the headroom. A share that succeeds gives its headroom back. */
        synchronized boolean tryGrow(long more) {
            if (more > bytesMax() - held || !tryReserve(heldHeadroom + more)) return false;
            if (heldHeadroom > 0) account.releaseHeadroom(heldHeadroom);
            heldHeadroom = 0;
            held += more;
            return true;
        }

        private boolean tryGrowInHeadroom(long more) {
            if (!hasHeadroom
                    || more > account.headroomBytes() - held
                    || !account.tryReserveHeadroom(more, HEADROOM_FACTOR * (held + more)))
                return false;
            heldHeadroom += more;
            held += more;
            return true;
        }

        /** Releases some of the reserved bytes. */
        public synchronized void shrink(long less) {
            if (less > held) {
                throw new IllegalStateException("Cannot release more bytes than were reserved");
            }
            long fromHeadroom = Math.clamp(less, 0, heldHeadroom);
            if (fromHeadroom > 0) account.releaseHeadroom(fromHeadroom);
            account.release(less - fromHeadroom);
            heldHeadroom -= fromHeadroom;
            held -= less;
        }

        public long bytes() {
            return held;
        }

        /** Releases all reserved bytes. Further calls have no effect. */
        @Override
        public synchronized void close() {
            if (held != 0) shrink(held);
        }
    }
}
