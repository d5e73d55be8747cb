package io.lynse.model.blob;

/**
 * The part of a blob to read.
 *
 * @param length the maximum number of bytes; the blob may end earlier
 */
public record BlobRange(long offset, long length) {
    public static final BlobRange WHOLE = new BlobRange(0, Long.MAX_VALUE);

    public BlobRange {
        if (offset < 0 || length < 0)
            throw new IllegalArgumentException("offset and length must not be negative");
    }
}
