package io.lynse.model.blob;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.RowId;

import java.nio.charset.StandardCharsets;

/** The size limits of blobs. */
public final class BlobLimits {
    /** The maximum length of a key in UTF-8. */
    public static final int KEY_BYTES_MAX = 1024;

    /**
     * The maximum size of a blob. A blob is written as one log entry, so that a write is atomic.
     */
    public static final int BLOB_BYTES_MAX = 64 << 20;

    private BlobLimits() {}

    /**
     * Returns the key if it is valid.
     *
     * @throws LynseException InvalidArgument if it is empty, too long or not valid Unicode
     */
    public static String checkedKey(String key) {
        if (key.isEmpty()) throw invalidKey("must not be empty");
        if (!RowId.isUnicode(key)) throw invalidKey("must be valid Unicode");
        if (key.length() > KEY_BYTES_MAX
                || key.getBytes(StandardCharsets.UTF_8).length > KEY_BYTES_MAX) {
            throw invalidKey("cannot exceed " + KEY_BYTES_MAX + " bytes");
        }
        return key;
    }

    private static LynseException invalidKey(String reason) {
        return new LynseException(
                LynseError.invalid("key", "Invalid argument: blob key " + reason));
    }
}
