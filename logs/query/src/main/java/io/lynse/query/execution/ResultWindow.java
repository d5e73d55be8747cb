package io.lynse.query.execution;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.RowSink;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.plan.QueryPlan;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Counts the result rows, and passes those within the offset and the limit to a sink. */
final class ResultWindow {
    private final long offset;
    private final long end;
    private final RowSink sink;
    private final boolean hasColumns;
    private final Set<String> columns = new LinkedHashSet<>();
    private final QueryBudget budget;
    private long rows;

    ResultWindow(QueryPlan plan, long offset, long limit, RowSink sink, QueryBudget budget) {
        if (offset < 0 || limit < 0)
            throw new IllegalArgumentException("the offset and the limit must not be negative");
        this.offset = offset;
        this.end = limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : offset + limit;
        this.sink = sink;
        this.budget = budget;
        hasColumns = plan.type() != QueryOutcome.Type.EVENTS;
    }

    /** Always returns true, because rows after the window still count toward the total. */
    boolean accept(Map<String, Object> row) {
        long index = rows++;
        if (index < offset || index >= end) return true;
        if (hasColumns) {
            // The parse command can add columns that the plan does not know.
            for (String name : row.keySet()) {
                if (columns.add(name)) budget.reserve(2 * QueryBudget.sizeOf(name));
            }
        }
        sink.accept(row);
        return true;
    }

    /** Returns the index after the last row of the window. */
    long end() {
        return end;
    }

    long rows() {
        return rows;
    }

    /** Returns the known columns, and then those that only the rows of the window have. */
    List<String> columns(List<String> known) {
        return Stream.concat(known.stream(), columns.stream()).distinct().toList();
    }
}
