package io.lynse.engine.filter;

import io.lynse.compute.ComputePool;
import io.lynse.engine.filter.syntax.ExpressionBuilder;
import io.lynse.engine.segment.PartRows;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests single rows against the conditions of one request. Use it on a compute thread. */
public final class RowConditions {
    private final Map<Condition, Filter> filters = new HashMap<>();
    private final Deadline deadline;

    /**
     * Parses the conditions, and charges them to {@code memory}.
     *
     * @throws LynseException InvalidArgument if one of them is invalid, or if their regular
     *     expressions together exceed the limit of one filter
     */
    public RowConditions(List<Condition> conditions, RequestMemory memory, Deadline deadline) {
        this.deadline = deadline;
        int patternSteps = 0;
        for (Condition condition : conditions) {
            if (filters.containsKey(condition)) continue;
            ComputePool.checkpoint();
            memory.countHeap(Filter.parseBytes(condition));
            Filter filter = Filter.of(condition);
            patternSteps += filter.patternSteps();
            if (patternSteps > ExpressionBuilder.PATTERN_STEPS_MAX) {
                throw new LynseException(
                        LynseError.invalid(
                                "formula",
                                "Invalid argument: the regular expressions of the formula's filters"
                                        + " are too large in total"));
            }
            filters.put(condition, filter);
        }
    }

    /** Returns whether a row matches one of the conditions that the constructor received. */
    public boolean matches(Condition condition, PartRows rows, int row) throws IOException {
        // A matcher keeps the values of its last row. Reusing thousands could fill the heap.
        return Objects.requireNonNull(filters.get(condition)).matcher(deadline).matches(rows, row);
    }
}
