package io.lynse.engine.segment;

/** The state of a stored row version in one view. */
public enum RowState {
    LIVE,
    TOMBSTONED,
    /** Replaced by a newer version, or removed by compaction. */
    OBSOLETE
}
