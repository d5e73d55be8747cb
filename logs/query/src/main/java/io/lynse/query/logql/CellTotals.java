package io.lynse.query.logql;

import io.lynse.query.source.LabelCounts;

import java.util.Arrays;
import java.util.BitSet;

/** Adds up the cells of some rows by pane. Not thread-safe. */
final class CellTotals {
    interface Sink {
        void accept(long timeNanos, long events, long lineBytes);
    }

    private final LabelCounts counts;
    private final int[] firstCells;
    private final BucketPanes panes;
    private final BitSet usedPanes = new BitSet();
    private long[] events = {};
    private long[] lineBytes = {};

    CellTotals(LabelCounts counts, BucketPanes panes) {
        this.counts = counts;
        this.panes = panes;
        firstCells = counts.firstCells();
    }

    boolean isCounted(int row) {
        return firstCells[row] < firstCells[row + 1];
    }

    boolean isDivided(int row) {
        for (int cell = firstCells[row]; cell < firstCells[row + 1]; cell++) {
            if (paneOf(cell) == BucketPanes.DIVIDED) return true;
        }
        return false;
    }

    private int paneOf(int cell) {
        return panes.paneOf(counts.buckets()[cell]);
    }

    /** Counts the events in the buckets that overlap the time range. The last row is exclusive. */
    long eventsInRange(int fromRow, int toRow) {
        long total = 0;
        for (int cell = firstCells[fromRow]; cell < firstCells[toRow]; cell++) {
            if (paneOf(cell) != BucketPanes.OUTSIDE) total += counts.events()[cell];
        }
        return total;
    }

    /** Adds a row that is not {@linkplain #isDivided divided}. */
    void add(int row) {
        for (int cell = firstCells[row]; cell < firstCells[row + 1]; cell++) {
            int pane = paneOf(cell);
            if (pane == BucketPanes.OUTSIDE) continue;
            if (pane >= events.length) {
                events = Arrays.copyOf(events, panes.count());
                lineBytes = Arrays.copyOf(lineBytes, panes.count());
            }
            usedPanes.set(pane);
            events[pane] += counts.events()[cell];
            lineBytes[pane] += counts.lineBytes()[cell];
        }
    }

    /** Passes on the totals of each pane that has events, and resets them. */
    void drain(Sink sink) {
        for (int pane = usedPanes.nextSetBit(0); pane >= 0; pane = usedPanes.nextSetBit(pane + 1)) {
            sink.accept(panes.timeIn(pane), events[pane], lineBytes[pane]);
            events[pane] = 0;
            lineBytes[pane] = 0;
        }
        usedPanes.clear();
    }
}
