package io.lynse.engine.flush;

import java.time.Duration;

/**
 * The thresholds that trigger an automatic memtable flush.
 *
 * <p>Every flush costs about 15 ms of CPU and creates a segment, so writes favor large flushes.
 * Searches favor small memtables, because they scan every memtable row. A memtable is therefore
 * flushed when it is large, when it is old, or when searches have spent about as much time on it as
 * a flush costs. The last rule is the ski rental strategy, which costs at most twice the optimum.
 *
 * @param rows the number of changes in one memtable, at least 1
 * @param bytes the size of one memtable, at least 1
 * @param scanned the number of memtable rows that searches have scanned, at least 1
 * @param delay the maximum time between a change and its flush
 */
public record FlushThresholds(int rows, long bytes, long scanned, Duration delay) {

    /**
     * The defaults. 20,000 changes or 48 MiB keep the flush overhead of a bulk load low. Scanning
     * 300,000 rows of 384 dimensions costs about as much as a flush. The delay is 5 s.
     */
    public static final FlushThresholds DEFAULT =
            new FlushThresholds(20_000, 48 << 20, 300_000, Duration.ofSeconds(5));

    /**
     * The row threshold for a collection with a graph index, where scanning a large memtable would
     * dominate the search time.
     */
    static final int GRAPH_ROWS = 1_000;

    /**
     * Writes block when the active memtable reaches this multiple of the thresholds, which means
     * that the disk is not keeping up.
     */
    private static final int BACKPRESSURE_FACTOR = 2;

    /** Updates wait early, so that they leave most of the memtable budget to other collections. */
    private static final int BACKLOG_DIVISOR = 4;

    /** Leaves an eighth of a full memtable to the entries that are already in the log. */
    private static final int RESERVE_DIVISOR = 7;

    public FlushThresholds {
        if (rows < 1 || bytes < 1 || scanned < 1) {
            throw new IllegalArgumentException("flush thresholds must be at least 1");
        }
        if (!delay.isPositive()) {
            throw new IllegalArgumentException("delay must be positive: " + delay);
        }
    }

    public FlushThresholds withRows(int limit) {
        return new FlushThresholds(limit, bytes, scanned, delay);
    }

    public boolean isFlushDue(int tableRows, long tableBytes, long tableScanned, boolean hasGraph) {
        return tableRows >= (hasGraph ? Math.min(rows, GRAPH_ROWS) : rows)
                || tableBytes >= bytes
                || tableScanned >= scanned && tableRows > 0;
    }

    /** Returns whether updates should wait for the running flush before they are appended. */
    public boolean isBacklog(int tableRows, long tableBytes) {
        return tableRows > rows / BACKLOG_DIVISOR || tableBytes > bytes / BACKLOG_DIVISOR;
    }

    /** Returns whether requests should wait, because their entries would soon block all others. */
    public boolean isNearlyFull(int tableRows, long tableBytes) {
        return isFull(
                tableRows + tableRows / RESERVE_DIVISOR, tableBytes + tableBytes / RESERVE_DIVISOR);
    }

    public boolean isFull(int tableRows, long tableBytes) {
        return tableRows / BACKPRESSURE_FACTOR >= rows || tableBytes / BACKPRESSURE_FACTOR >= bytes;
    }
}
