package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.plan.RowPosition;
import io.lynse.query.syntax.Stage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** A stable sort in the coordinator's memory. */
final class SortOperator implements RowOperator {
    private static final int ENTRY_BYTES = 128;

    private record Entry(RowPosition position, Map<String, Object> fields, long bytes) {}

    private final RowOrder order;
    private final int rowsMax;
    private final QueryBudget budget;
    private final RowOperator next;
    private final List<Entry> entries = new ArrayList<>();
    private final Row row = new Row();
    private long received;

    /**
     * @param rowsMax how many of the first rows the next command uses
     */
    SortOperator(Stage.Sort sort, int rowsMax, QueryBudget budget, RowOperator next) {
        this.order = new RowOrder(sort.keys(), false, true);
        this.rowsMax = rowsMax;
        this.budget = budget;
        this.next = next;
    }

    @Override
    public boolean accept(Map<String, Object> fields) {
        long bytes = ENTRY_BYTES + QueryBudget.sizeOf(fields);
        budget.reserve(bytes);
        var position = new RowPosition(order.keysOf(row.reset(fields)), received++, 0);
        entries.add(new Entry(position, fields, bytes));
        if (entries.size() > 2L * rowsMax) sortAndTruncate();
        return true;
    }

    private void sortAndTruncate() {
        entries.sort(Comparator.comparing(Entry::position, order));
        while (entries.size() > rowsMax) budget.release(entries.removeLast().bytes);
    }

    @Override
    public void finish() {
        sortAndTruncate();
        Collections.reverse(entries);
        for (boolean wanted = true; wanted && !entries.isEmpty(); ) {
            budget.checkDeadline(entries.size());
            Entry entry = entries.removeLast();
            budget.release(entry.bytes);
            wanted = next.accept(entry.fields);
        }
        next.finish();
    }
}
