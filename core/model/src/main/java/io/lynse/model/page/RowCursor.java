package io.lynse.model.page;

import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import java.util.Comparator;

/** A position in insertion order. Rows sort by their stamp, and then by their id. */
public record RowCursor(OrderStamp stamp, RowId id) implements Comparable<RowCursor> {
    private static final Comparator<RowCursor> ORDER =
            Comparator.comparing(RowCursor::stamp).thenComparing(RowCursor::id, RowId.ORDER);

    @Override
    public int compareTo(RowCursor other) {
        return ORDER.compare(this, other);
    }
}
