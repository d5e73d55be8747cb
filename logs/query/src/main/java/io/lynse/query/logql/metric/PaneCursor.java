package io.lynse.query.logql.metric;

import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Iterator;
import java.util.Map;

/** Reads the groups of a range function one at a time, across pages. Not thread-safe. */
final class PaneCursor implements AutoCloseable {
    /** One pane of one series. */
    record SeriesPane(Labels labels, Pane pane) {}

    private final RangeScan scan;
    private final GroupSource.Pages pages;
    private Iterator<Map<String, Object>> rows = Collections.emptyIterator();
    private @Nullable SeriesPane current;

    PaneCursor(RangeScan scan, GroupSource.Pages pages) {
        this.scan = scan;
        this.pages = pages;
    }

    /** Returns the current pane, or null at the end. */
    @Nullable SeriesPane peek() {
        if (current != null) return current;
        while (!rows.hasNext()) {
            // The iterator would keep the previous page on the heap.
            rows = Collections.emptyIterator();
            GroupTable page = pages.next();
            if (page == null) return null;
            rows = page.rows();
        }
        long mark = QueryWork.mark();
        Map<String, Object> row = rows.next();
        current = new SeriesPane(scan.labelsOf(row), scan.paneOf(row));
        QueryWork.releaseTo(mark);
        return current;
    }

    /** Moves past the pane that {@link #peek} has returned, and returns the next one. */
    @Nullable SeriesPane advance() {
        current = null;
        return peek();
    }

    @Override
    public void close() {
        pages.close();
    }
}
