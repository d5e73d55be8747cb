package io.lynse.query.stage;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Frees the values that one stage has computed for a row, once the later stages have processed the
 * row. Until then, the values of all stages are charged together. Not thread-safe.
 */
public final class StageScope {
    private final List<Row> rows = new ArrayList<>(1);

    /** Implements {@link StageContext#newRow}. */
    public Row newRow() {
        rows.add(new Row());
        return rows.getLast();
    }

    /** Returns an operator that runs the stage's operator in this scope. */
    public RowOperator around(RowOperator operator) {
        return new RowOperator() {
            @Override
            public boolean accept(Map<String, Object> row) {
                QueryWork.count(QueryWork.ITEM_STEPS + 8L * row.size());
                long mark = QueryWork.mark();
                boolean wanted = operator.accept(row);
                for (int i = 0; i < rows.size(); i++) rows.get(i).clear();
                QueryWork.releaseTo(mark);
                return wanted;
            }

            @Override
            public void finish() {
                long mark = QueryWork.mark();
                operator.finish();
                QueryWork.releaseTo(mark);
            }
        };
    }
}
