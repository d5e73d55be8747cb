package io.lynse.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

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
 * <p>Beyond the headroom, API keys share the budget as {@link FairMemory} describes. Only then does
 * a request wait, briefly, for the query that gives way.
 *
 * <p>This class is thread-safe.
 */
public final class MemoryBudget {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private static final int HEADROOM_FACTOR = 4;

    /** Smaller shares are not listed, so that a short query touches no shared collection. */
    private static final long LISTED_BYTES_MIN = 1 << 20;

    private static final Duration YIELD_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration YIELD_POLL_INTERVAL = Duration.ofMillis(2);

    private static final LynseError YIELDED =
            new LynseError.Overloaded(
                    "The query was cancelled because its API key held more than its share of the"
                            + " node's memory, and another key needed memory. Retry later.",
                    RETRY_AFTER);

    /** The pool of budgets outside the plan. It is so large that only their own limits apply. */
    private static final MemoryPool UNPLANNED = new MemoryPool(new MemoryPlan(1L << 58, 1L << 60));

    private final String kind;
    private final MemoryAccount account;
    private final boolean hasHeadroom;
    private final @Nullable MemoryAccount partner;
    private final AtomicLong rejections = new AtomicLong();
    private final Map<Share, MemoryHolder> largeShares = new ConcurrentHashMap<>();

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

        /** The part of {@link #held} that is headroom. */
        @GuardedBy("this")
        private long heldHeadroom;

        private volatile @Nullable MemoryHolder holder;
        private boolean listed;

        private Share() {}

        /** Makes this share take part in the fair sharing between keys, if the query has a key. */
        public void assignTo(MemoryHolder query) {
            if (!query.owner().isEmpty()) holder = query;
        }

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
            if (tryGrowAnywhere(more) || tryGrowAfterYield(more)) return;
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

        private synchronized boolean tryGrowAnywhere(long more) {
            return tryGrow(more) || tryGrowInHeadroom(more);
        }

        /** Cancels queries of a key that holds more than its share, and waits for their memory. */
        private boolean tryGrowAfterYield(long more) {
            MemoryHolder asking = holder;
            if (asking == null || more > bytesMax() - held) return false;
            long start = System.nanoTime();
            while (!asking.isCancelled() && System.nanoTime() - start < YIELD_TIMEOUT.toNanos()) {
                MemoryHolder victim =
                        FairMemory.victim(otherHoldings(), asking.owner(), held + more, bytesMax());
                if (victim == null) break;
                if (!victim.cancel(YIELDED)) LockSupport.parkNanos(YIELD_POLL_INTERVAL.toNanos());
                if (tryGrowAnywhere(more)) return true;
            }
            return tryGrowAnywhere(more);
        }

        private List<FairMemory.Holding> otherHoldings() {
            var holdings = new ArrayList<FairMemory.Holding>();
            largeShares.forEach((share, query) -> {
                if (share != this) holdings.add(new FairMemory.Holding(query, share.held));
            });
            return holdings;
        }

        /** Reserves bytes outside the headroom. A share that succeeds gives its headroom back. */
        synchronized boolean tryGrow(long more) {
            if (more > bytesMax() - held || !tryReserve(heldHeadroom + more)) return false;
            if (heldHeadroom > 0) account.releaseHeadroom(heldHeadroom);
            heldHeadroom = 0;
            held += more;
            assert held >= 0 : "a share has released more than it held";
            MemoryHolder query = holder;
            if (!listed && query != null && held >= LISTED_BYTES_MIN) {
                largeShares.put(this, query);
                listed = true;
            }
            return true;
        }

        @GuardedBy("this")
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
            assert heldHeadroom <= held : "a share holds more headroom than memory";
            if (listed && held == 0) {
                largeShares.remove(this);
                listed = false;
            }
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
