package io.lynse.engine.memtable;

/** The state of a stored row version in one view. */
enum RowState {
    LIVE,
    TOMBSTONED,
    /** Replaced by a newer version, or removed by compaction. */
    OBSOLETE
}
