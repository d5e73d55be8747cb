package io.lynse.engine.vector.hnsw.merge;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * The waste and the debt that decide on a collection's {@link Consolidation}. Both start at zero
 * when the collection opens. Thread-safe.
 */
final class ConsolidationLedger {

    /** A postponed merge is considered again after a further waste of this part of its cost. */
    private static final int RETRY_DIVISOR = 8;

    private final AtomicLong waste = new AtomicLong();
    private final AtomicLong debt = new AtomicLong();
    private final AtomicInteger runningMerges = new AtomicInteger();
    private volatile @Nullable Consolidation candidate;

    /** Sets the consolidation of the segments that searches now read. */
    void onPublished(@Nullable Consolidation next) {
        candidate = next != null && next.isAffordable(debt.get()) ? next : null;
    }

    /** Adds the waste of searches, and returns whether the merge policy should run. */
    boolean addWaste(ToLongFunction<Consolidation> estimate) {
        Consolidation current = candidate;
        if (current == null || runningMerges.get() > 0) return false;
        long added = estimate.applyAsLong(current);
        long cost = current.cost();
        long excess = waste.addAndGet(added) - cost;
        long step = cost / RETRY_DIVISOR;
        return excess >= 0 && Math.floorDiv(excess - added, step) != excess / step;
    }

    boolean isDue(Consolidation consolidation) {
        return consolidation.isDue(waste.get(), debt.get());
    }

    void charge(Consolidation merge) {
        debt.updateAndGet(merge::debtAfter);
    }

    void repay(GraphPlan.Merge merge) {
        debt.updateAndGet(before -> Consolidation.debtAfter(before, merge));
    }

    /**
     * Discards the waste. If writes cause graph merges more often than searches pay for a
     * consolidation, they would also undo the consolidation before it has paid off.
     */
    void onGraphMergeStarted() {
        runningMerges.incrementAndGet();
        waste.set(0);
    }

    void onGraphMergeEnded() {
        runningMerges.decrementAndGet();
    }
}
