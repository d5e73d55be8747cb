package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Combines the panes of a range function into the window of each step. */
final class SlidingWindows implements StepSource {
    private static final int PANE_BYTES = 64;

    /** Also covers the samples of one step. */
    private static final int SERIES_BYTES = 256;

    private final RangeScan scan;
    private final QueryBudget budget;
    private final Map<Labels, Cursor> series = new LinkedHashMap<>();

    /** The panes of one series, and the part of them in the current window. */
    private static final class Cursor {
        final List<Pane> panes = new ArrayList<>();
        int from;
        int to;
    }

    SlidingWindows(RangeScan scan, QueryBudget budget) {
        this.scan = scan;
        this.budget = budget;
    }

    /**
     * Adds a row of the scan. Rows arrive in time order, and the group table has reserved their
     * labels and values.
     */
    boolean add(Map<String, Object> row) {
        Cursor cursor = series.computeIfAbsent(scan.labelsOf(row), _ -> new Cursor());
        budget.reserve(PANE_BYTES + (cursor.panes.isEmpty() ? SERIES_BYTES : 0));
        cursor.panes.add(scan.paneOf(row));
        return true;
    }

    @Override
    public List<Sample> at(int step) {
        budget.checkDeadline();
        var samples = new ArrayList<Sample>();
        series.forEach(
                (labels, cursor) -> {
                    QueryWork.count(16);
                    List<Pane> panes = cursor.panes;
                    while (cursor.to < panes.size()
                            && scan.windows().firstWindow(panes.get(cursor.to)) <= step)
                        cursor.to++;
                    while (cursor.from < cursor.to
                            && scan.windows().lastWindow(panes.get(cursor.from)) < step)
                        cursor.from++;
                    if (cursor.from == cursor.to) return;
                    budget.checkDeadline(samples.size());
                    samples.add(
                            new Sample(
                                    labels, scan.valueOf(panes.subList(cursor.from, cursor.to))));
                });
        return samples;
    }
}
