package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;

/**
 * Counts the memory of one group table. It reserves in steps, so that threads rarely contend for
 * the shared budget. Not thread-safe.
 */
final class TableMemory {
    private static final long STEP_BYTES = 16 << 10;

    private final QueryBudget budget;
    private long usedBytes;
    private long reservedBytes;

    TableMemory(QueryBudget budget) {
        this.budget = budget;
    }

    /** Records growth, or shrinkage if {@code bytes} is negative. */
    void add(long bytes) {
        usedBytes += bytes;
        if (usedBytes <= reservedBytes) return;
        long more = Math.max(STEP_BYTES, usedBytes - reservedBytes);
        budget.reserve(more);
        reservedBytes += more;
    }

    void releaseAll() {
        budget.release(reservedBytes);
        usedBytes = 0;
        reservedBytes = 0;
    }
}
