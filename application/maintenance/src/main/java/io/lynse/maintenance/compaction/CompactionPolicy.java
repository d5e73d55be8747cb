package io.lynse.maintenance.compaction;

import java.time.Duration;

/** Decides whether the deleted rows of a collection justify a compaction. */
final class CompactionPolicy {

    private static final long DELETED_ROWS_MIN = 10_000;
    private static final long DELETED_PERCENT_MIN = 10;

    /** After this time, even one deleted row is removed. */
    static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private CompactionPolicy() {}

    /**
     * Returns whether to compact now.
     *
     * @param rows the stored rows, including the deleted ones
     * @param waited the time since the oldest deleted row was noticed
     */
    static boolean isDue(long rows, long deleted, Duration waited) {
        if (deleted == 0) return false;
        return deleted >= DELETED_ROWS_MIN
                || deleted * 100 >= rows * DELETED_PERCENT_MIN
                || waited.compareTo(WAIT_MAX) >= 0;
    }
}
