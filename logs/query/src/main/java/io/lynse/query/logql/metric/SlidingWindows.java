package io.lynse.query.logql.metric;

import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Combines the panes of a range function into the window of each step.
 *
 * <p>Panes are read in time order, and only those of the current window are kept. If a window does
 * not fit into memory, its panes are read again in the order of their series, and only one series
 * is kept.
 */
final class SlidingWindows implements StepSource {
    private static final int PANE_BYTES = 64;
    private static final int SERIES_BYTES = 160;
    private static final int VALUE_BYTES = 32;

    // The leading keys of the two orders.
    private static final int BY_TIME = 0;
    private static final int BY_SERIES = 1;

    /** A page in time order is kept across steps and reads only its own times, so it is small. */
    private static final int TIME_PAGE_DIVISOR = 6;

    private final RangeScan scan;
    private final Windows windows;
    private final GroupSource groups;
    private final MetricRun run;
    private final QueryBudget budget;
    private final OperatorMemory memory;
    private final Map<Labels, List<Pane>> window = new LinkedHashMap<>();
    private long windowBytes;
    private int currentStep = -1;

    /** Is null if the current window does not fit. */
    private @Nullable PaneCursor cursor;

    /** Whether one table holds all groups. Its memory then covers their labels and values. */
    private boolean hasAllGroups;

    private long tableBytes;
    private boolean opened;

    SlidingWindows(RangeScan scan, GroupSource groups, MetricRun run) {
        this.scan = scan;
        this.groups = groups;
        this.run = run;
        budget = run.budget();
        windows = scan.windows();
        memory = new OperatorMemory(budget);
    }

    @Override
    public void forEach(int step, Consumer<Sample> consumer) {
        budget.checkDeadline();
        if (step != currentStep) moveTo(step);
        if (cursor == null) {
            readBySeries(step, consumer);
            return;
        }
        for (var each = window.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Labels, List<Pane>> series = each.next();
            QueryWork.count(QueryWork.ITEM_STEPS);
            if (series.getValue().isEmpty()) {
                windowBytes -= sizeOf(series.getKey());
                each.remove();
            } else {
                consumer.accept(new Sample(series.getKey(), scan.valueOf(series.getValue())));
            }
        }
    }

    private void moveTo(int step) {
        if (cursor == null) cursor = open(step);
        currentStep = step;
        if (cursor == null || trySlide(step, cursor)) return;
        releaseWindow();
        run.windows().forEach(SlidingWindows::releaseLargeTable);
    }

    /** Changes to pages, because another range function would otherwise need many tiny ones. */
    private void releaseLargeTable() {
        if (!hasAllGroups || tableBytes + windowBytes < budget.bytesMax() / 4) return;
        releaseWindow();
        currentStep = -1;
    }

    private void releaseWindow() {
        if (cursor != null) cursor.close();
        cursor = null;
        hasAllGroups = false;
        window.clear();
        windowBytes = 0;
        memory.release();
    }

    private @Nullable PaneCursor open(int step) {
        long heldBytes = budget.heldBytes();
        GroupSource.Pages all = opened ? null : groups.tryReadAll();
        opened = true;
        tableBytes = budget.heldBytes() - heldBytes;
        hasAllGroups = all != null;
        if (all != null) return new PaneCursor(scan, all);
        run.windows().forEach(SlidingWindows::releaseLargeTable);
        // No later step would use the panes of the last window.
        if (step == windows.count() - 1) return null;
        return new PaneCursor(
                scan,
                groups.readPages(
                        BY_TIME,
                        budget.bytesMax() / TIME_PAGE_DIVISOR,
                        windows.startNanos(step),
                        Long.MAX_VALUE));
    }

    private boolean trySlide(int step, PaneCursor panes) {
        long bytesMax =
                hasAllGroups
                        ? Long.MAX_VALUE
                        : budget.bytesMax() / (run.windows().size() == 1 ? 2 : 4);
        for (List<Pane> series : window.values()) {
            while (!series.isEmpty() && windows.lastWindow(series.getFirst()) < step)
                windowBytes -= sizeOf(series.removeFirst());
        }
        for (PaneCursor.SeriesPane next = panes.peek();
                next != null && windows.firstWindow(next.pane()) <= step;
                next = panes.advance()) {
            List<Pane> series = window.get(next.labels());
            if (series == null) {
                series = new ArrayList<>(1);
                window.put(next.labels(), series);
                windowBytes += sizeOf(next.labels());
            }
            series.add(next.pane());
            windowBytes += sizeOf(next.pane());
            if (windowBytes > bytesMax || !memory.tryGrowTo(windowBytes)) return false;
        }
        return true;
    }

    private void readBySeries(int step, Consumer<Sample> consumer) {
        long start = windows.startNanos(step);
        try (var panes =
                new PaneCursor(
                        scan,
                        groups.readPages(
                                BY_SERIES,
                                budget.bytesMax(),
                                start,
                                start + windows.rangeNanos() - 1))) {
            PaneCursor.SeriesPane next = panes.peek();
            while (next != null) {
                Labels labels = next.labels();
                var series = new ArrayList<Pane>(1);
                for (long bytes = 0;
                        next != null && next.labels().equals(labels);
                        next = panes.advance()) {
                    bytes += sizeOf(next.pane());
                    memory.growTo(bytes);
                    series.add(next.pane());
                }
                consumer.accept(new Sample(labels, scan.valueOf(series)));
            }
        }
        memory.release();
    }

    private long sizeOf(Labels labels) {
        return SERIES_BYTES + (hasAllGroups ? 0 : QueryBudget.sizeOf(labels.text()));
    }

    private long sizeOf(Pane pane) {
        return PANE_BYTES + (hasAllGroups ? 0 : (long) VALUE_BYTES * pane.values().size());
    }
}
