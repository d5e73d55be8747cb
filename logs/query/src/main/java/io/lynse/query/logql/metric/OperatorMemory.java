package io.lynse.query.logql.metric;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;

/**
 * The memory of an operator that can also work with less, at the cost of more passes. Not
 * thread-safe.
 */
final class OperatorMemory {
    private static final long STEP_BYTES = 4 << 10;

    private final QueryBudget budget;

    /** Up to this size, the operator waits for memory, because less would need too many passes. */
    private final long bytesMin;

    private long reservedBytes;

    OperatorMemory(QueryBudget query) {
        budget = query.newPart();
        bytesMin = budget.bytesMax() / 128;
    }

    /**
     * Grows to a total size if that leaves an eighth of the budget for the query's pages and
     * result.
     */
    boolean tryGrowTo(long bytes) {
        if (bytes <= Math.max(reservedBytes, bytesMin)) {
            growTo(bytes);
            return true;
        }
        if (budget.heldBytes() + bytes - reservedBytes > budget.bytesMax() / 8 * 7) return false;
        try {
            reserve(bytes);
            return true;
        } catch (QueryException refused) {
            return false;
        }
    }

    /** Grows to a total size, or throws. */
    void growTo(long bytes) {
        while (bytes > reservedBytes) {
            try {
                reserve(bytes);
            } catch (QueryException refused) {
                if (bytes > bytesMin || !QueryBudget.isContention(refused)) throw refused;
                budget.backOff(refused);
            }
        }
    }

    private void reserve(long bytes) {
        long more = Math.max(STEP_BYTES, bytes - reservedBytes);
        budget.reserve(more);
        reservedBytes += more;
    }

    /** Keeps one step of memory, so that a small operator reserves only once. */
    void release() {
        if (reservedBytes <= STEP_BYTES) return;
        budget.release(reservedBytes - STEP_BYTES);
        reservedBytes = STEP_BYTES;
    }
}
