package io.lynse.model.blob;

/** The size limits of blobs. */
public final class BlobLimits {
    /** The maximum length of a key in UTF-8. */
    public static final int KEY_BYTES_MAX = 1024;

    /**
     * The maximum size of a blob. A blob is written as one log entry, so that a write is atomic.
     */
    public static final int BLOB_BYTES_MAX = 64 << 20;

    private BlobLimits() {}
}
