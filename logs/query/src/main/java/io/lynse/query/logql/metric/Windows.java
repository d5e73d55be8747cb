package io.lynse.query.logql.metric;

import io.lynse.query.aggregate.Panes;
import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.Span;

import org.jspecify.annotations.Nullable;

/**
 * The windows {@code (t - range, t]} of a range function. Their starts and ends divide the time
 * into at most two panes per step. Each event is aggregated once, into its pane, however much the
 * windows overlap.
 *
 * @param fromNanos the first time in the first window
 * @param toNanos the first time after the last window
 */
record Windows(long fromNanos, long toNanos, long rangeNanos, long stepNanos, int count)
        implements Panes {
    static final long NO_PANE = -1;

    static Windows of(Steps steps, long rangeNanos, long offsetNanos) {
        try {
            long from =
                    Math.subtractExact(
                            Math.subtractExact(steps.startNanos(), offsetNanos), rangeNanos - 1);
            long length =
                    Math.addExact(
                            steps.timeNanos(steps.count() - 1) - steps.startNanos(), rangeNanos);
            return new Windows(
                    from,
                    Math.addExact(from, length),
                    rangeNanos,
                    steps.count() == 1 ? rangeNanos : steps.stepNanos(),
                    steps.count());
        } catch (ArithmeticException overflow) {
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY,
                    "The windows of the query must be in the years 1678 to 2261, and within 292"
                            + " years.",
                    "Shorten the range or the offset.");
        }
    }

    /**
     * Returns the pane of a time, or {@link #NO_PANE} between windows. Later panes have higher
     * numbers.
     */
    long paneOf(long timeNanos) {
        long first = firstWindowAt(timeNanos);
        long last = lastWindowAt(timeNanos);
        return first > last ? NO_PANE : first * count + last;
    }

    /** Equals {@link #paneOf} within windows, and never decreases between them. */
    @Override
    public long paneOrder(long timeNanos) {
        return firstWindowAt(timeNanos) * count + lastWindowAt(timeNanos);
    }

    @Override
    public @Nullable Grid grid() {
        if (count == 1) return null;
        return new Grid(
                stepNanos, Math.floorMod(fromNanos, stepNanos), Math.floorMod(toNanos, stepNanos));
    }

    private long firstWindowAt(long timeNanos) {
        return Math.max(0, Math.floorDiv(timeNanos - fromNanos - rangeNanos, stepNanos) + 1);
    }

    private long lastWindowAt(long timeNanos) {
        return Math.min(count - 1, Math.floorDiv(timeNanos - fromNanos, stepNanos));
    }

    /** Returns the first time in the window of a step. */
    long startNanos(int step) {
        return fromNanos + step * stepNanos;
    }

    long firstWindow(Pane pane) {
        return pane.id() / count;
    }

    long lastWindow(Pane pane) {
        return pane.id() % count;
    }

    /**
     * Returns buckets that each lie in one pane, or null if the range is not a multiple of the
     * step, or a very large one.
     */
    @Nullable Span buckets() {
        if (rangeNanos % stepNanos != 0 || rangeNanos / stepNanos > count) return null;
        return new Span.Fixed(stepNanos, Math.floorMod(fromNanos, stepNanos));
    }
}
