package io.lynse.model.reshard;

/** The two key spaces of a collection. A blob's key is represented as a string id. */
public enum KeyKind {
    /** All stored rows, including those with a tombstone. */
    ROWS,
    BLOBS
}
