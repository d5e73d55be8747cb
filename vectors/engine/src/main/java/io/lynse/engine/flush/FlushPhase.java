package io.lynse.engine.flush;

/** The phases of a flush. Reads and writes continue between any two phases. */
public enum FlushPhase {
    /** The active memtable is frozen and a new one has replaced it. */
    FROZEN,
    /** The frozen rows have been added to the Lucene writer. */
    WRITTEN,
    /** The new segments are open, but their overlay is not resolved yet. */
    OPENED,
    /**
     * The active memtable's overlay on the new segments is resolved, except for the latest entries.
     */
    OVERLAY_RESOLVED,
    /** Views contain the new segments instead of the frozen memtable. */
    SWAPPED
}
