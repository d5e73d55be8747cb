package io.lynse.model.row;

/** How a write treats an id that already exists. */
public enum WriteKind {
    /** Rejects the whole batch if any id exists, even with a tombstone. */
    ADD,
    /**
     * Replaces existing rows in place, appends new rows, and restores deleted rows. A row with
     * absent fields keeps its stored fields.
     */
    UPSERT
}
