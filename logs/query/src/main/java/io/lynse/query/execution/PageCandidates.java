package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.plan.RowPosition;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Keeps the first rows in an order, without their fields. Thread-safe. */
final class PageCandidates {
    private static final int CANDIDATE_BYTES = 160;

    /**
     * A row of a chunk.
     *
     * @param distinctKey the row's key for {@code dedup}, or null
     */
    record Candidate(
            RowPosition position, @Nullable Object distinctKey, StreamChunk source, int row) {
        long bytes() {
            return CANDIDATE_BYTES
                    + QueryBudget.sizeOf(position.keys())
                    + QueryBudget.sizeOf(distinctKey);
        }
    }

    private final RowOrder order;
    private final int rowsMax;
    private final QueryBudget budget;
    private final TreeSet<Candidate> kept;
    private final Map<Object, Candidate> byDistinctKey = new HashMap<>();
    private volatile @Nullable RowPosition bound;

    PageCandidates(RowOrder order, int rowsMax, QueryBudget budget) {
        this.order = order;
        this.rowsMax = rowsMax;
        this.budget = budget;
        kept = new TreeSet<>(Comparator.comparing(Candidate::position, order));
    }

    /** Returns the last kept position if the page is full. No later row can be in the page. */
    @Nullable RowPosition bound() {
        return bound;
    }

    synchronized void addAll(List<Candidate> candidates) {
        long growth = 0;
        for (Candidate candidate : candidates) {
            RowPosition last = bound;
            if (last != null && order.compare(candidate.position, last) > 0) continue;
            if (candidate.distinctKey != null) {
                Candidate same = byDistinctKey.get(candidate.distinctKey);
                if (same != null && order.compare(same.position, candidate.position) < 0) continue;
                if (same != null) growth -= remove(same);
                byDistinctKey.put(candidate.distinctKey, candidate);
            }
            kept.add(candidate);
            growth += candidate.bytes();
            if (kept.size() > rowsMax) growth -= remove(kept.last());
            if (kept.size() == rowsMax) bound = kept.last().position;
        }
        if (growth > 0) budget.reserve(growth);
        else budget.release(-growth);
    }

    private long remove(Candidate candidate) {
        kept.remove(candidate);
        if (candidate.distinctKey != null) byDistinctKey.remove(candidate.distinctKey);
        return candidate.bytes();
    }

    synchronized List<Candidate> inOrder() {
        return List.copyOf(kept);
    }
}
