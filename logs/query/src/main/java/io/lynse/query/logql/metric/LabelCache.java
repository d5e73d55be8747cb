package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.logql.label.Labels;

import java.util.HashMap;
import java.util.function.UnaryOperator;

/**
 * Caches functions of each series while memory is available, because every step needs them. Not
 * thread-safe.
 */
final class LabelCache {
    private static final int ENTRY_BYTES = 80;

    private final OperatorMemory memory;
    private final long bytesMax;
    private long bytes;
    private boolean full;

    LabelCache(QueryBudget budget, Steps steps) {
        memory = new OperatorMemory(budget);
        bytesMax = budget.bytesMax() / 4;
        full = steps.count() == 1;
    }

    /** Returns the function from a series to its group. */
    UnaryOperator<Labels> groupsOf(Grouping grouping) {
        if (grouping.equals(Grouping.NO_LABELS)) return _ -> Labels.NONE;
        if (grouping.equals(Grouping.ALL_LABELS)) return labels -> labels;
        return cached(labels -> grouping.select(labels.toMap()));
    }

    UnaryOperator<Labels> cached(UnaryOperator<Labels> function) {
        var results = new HashMap<Labels, Labels>();
        return labels -> {
            Labels result = results.get(labels);
            if (result != null) return result;
            result = function.apply(labels);
            if (full) return result;
            bytes +=
                    ENTRY_BYTES
                            + QueryBudget.sizeOf(labels.text())
                            + QueryBudget.sizeOf(result.text());
            full = bytes > bytesMax || !memory.tryGrowTo(bytes);
            if (!full) results.put(labels, result);
            return result;
        };
    }
}
