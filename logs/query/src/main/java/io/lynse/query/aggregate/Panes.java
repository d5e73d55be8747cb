package io.lynse.query.aggregate;

import org.jspecify.annotations.Nullable;

/**
 * The time intervals that the first key of an aggregation identifies. A response numbers them from
 * the start of the query. A cached result uses absolute panes, which can be shorter, and which do
 * not change when the time range moves by whole steps.
 */
public interface Panes {
    /**
     * Panes start at two offsets within each step since the Unix epoch. The offsets can be equal.
     */
    record Grid(long stepNanos, long firstOffsetNanos, long secondOffsetNanos) {
        /** Returns the first time in the pane of a time. */
        public long startOf(long timeNanos) {
            long offset = Math.floorMod(timeNanos, stepNanos);
            return timeNanos
                    - Math.min(
                            Math.floorMod(offset - firstOffsetNanos, stepNanos),
                            Math.floorMod(offset - secondOffsetNanos, stepNanos));
        }
    }

    /** Returns the absolute panes, or null if the whole time range is one pane. */
    @Nullable Grid grid();

    /** Returns the number of a time's pane in a response. It never decreases with the time. */
    long paneOrder(long timeNanos);
}
