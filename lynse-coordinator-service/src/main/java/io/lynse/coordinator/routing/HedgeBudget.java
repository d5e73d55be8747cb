package io.lynse.coordinator.routing;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A token bucket that limits hedges to 5% of the reads, so that they cannot overload a cluster that
 * is slow because it is busy. Thread-safe.
 */
final class HedgeBudget {
    /** Each read earns one token. */
    static final long TOKENS_PER_HEDGE = 20;

    static final long BURST_HEDGES = 20;

    private static final long TOKENS_MAX = BURST_HEDGES * TOKENS_PER_HEDGE;
    private static final long DEBT_MAX = 5 * TOKENS_MAX;

    private final AtomicLong tokens = new AtomicLong(TOKENS_MAX);

    void onRead() {
        if (tokens.get() < TOKENS_MAX) tokens.incrementAndGet();
    }

    boolean tryAcquire() {
        return tokens.getAndUpdate(left -> left < TOKENS_PER_HEDGE ? left : left - TOKENS_PER_HEDGE)
                >= TOKENS_PER_HEDGE;
    }

    /**
     * Charges a hedge that ran for several times its delay as that many hedges. Otherwise the
     * budget would go to the most expensive queries, and double their work.
     */
    void onHedgeEnded(long elapsedNanos, long delayNanos) {
        long extra = elapsedNanos / delayNanos * TOKENS_PER_HEDGE;
        if (extra > 0) tokens.updateAndGet(left -> Math.max(-DEBT_MAX, left - extra));
    }
}
