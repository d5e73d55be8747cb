package io.lynse.engine.read;

import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import java.util.Comparator;

/** A row's id, stamp and location in a view. */
record StoredRow(RowId id, OrderStamp stamp, int part, int row) {

    /**
     * The order of all row listings. Different clocks can produce equal stamps, so the id breaks
     * ties.
     */
    static final Comparator<StoredRow> ORDER =
            Comparator.comparing(StoredRow::stamp).thenComparing(StoredRow::id, RowId.ORDER);
}
