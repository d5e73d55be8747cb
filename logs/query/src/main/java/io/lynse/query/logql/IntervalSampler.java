package io.lynse.query.logql;

import io.lynse.query.api.QueryOutcome;

import java.util.function.Consumer;

/**
 * Thins out the entries of a log query: an entry is kept if it is at least an interval away from
 * the entry that was kept before it.
 *
 * <p>Entries are read in pages, and each page starts at the next time that can be kept. Most
 * entries of a dense log are therefore never read. One instance serves one query.
 */
public final class IntervalSampler {
    /** Reads the first entries in {@code [fromNanos, toNanos)}, in the query's direction. */
    public interface Pages {
        QueryOutcome read(long fromNanos, long toNanos, int limit, Consumer<LogEntry> sink);
    }

    /** A page has this many entries for each entry that the previous page has contributed. */
    private static final int PAGE_GROWTH = 16;

    private static final int PAGE_ENTRIES_MAX = 5_000;

    private final long intervalNanos;
    private final LogQl.Direction direction;
    private long fromNanos;
    private long toNanos;
    private int missing;
    private int readInPage;

    /** An interval of 0 keeps every entry. The length of the range must fit in a long. */
    public IntervalSampler(
            long fromNanos,
            long toNanos,
            int limit,
            LogQl.Direction direction,
            long intervalNanos) {
        this.fromNanos = fromNanos;
        this.toNanos = toNanos;
        this.direction = direction;
        this.intervalNanos = intervalNanos;
        missing = limit;
    }

    /**
     * Delivers the kept entries. Returns the outcome of the first page, which has the whole range.
     */
    public QueryOutcome run(Pages pages, Consumer<LogEntry> sink) {
        if (intervalNanos == 0) return pages.read(fromNanos, toNanos, missing, sink);
        QueryOutcome first = null;
        int pageEntries = PAGE_GROWTH;
        while (true) {
            int missingBefore = missing;
            readInPage = 0;
            QueryOutcome outcome =
                    pages.read(fromNanos, toNanos, pageEntries, entry -> offer(entry, sink));
            if (first == null) first = outcome;
            if (missing == 0 || readInPage < pageEntries || fromNanos == toNanos) return first;
            int kept = Math.min(missingBefore - missing, missing);
            pageEntries = Math.min(kept * PAGE_GROWTH, PAGE_ENTRIES_MAX);
        }
    }

    private void offer(LogEntry entry, Consumer<LogEntry> sink) {
        readInPage++;
        long time = entry.timeNanos();
        if (missing == 0 || time < fromNanos || time >= toNanos) return;
        missing--;
        sink.accept(entry);
        if (direction == LogQl.Direction.FORWARD)
            fromNanos = time + Math.min(intervalNanos, toNanos - time);
        else toNanos = time + 1 - Math.min(intervalNanos, time + 1 - fromNanos);
    }
}
