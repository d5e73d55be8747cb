package io.lynse.model.blob;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Stores or deletes a saved object: a small named value that belongs to the whole deployment, such
 * as a lookup table. An object is a blob of the hidden collection {@link #COLLECTION}. The blob
 * starts with the object's version, which the writer chooses at random.
 *
 * @param expectedVersion the change applies only if the stored object has this version, or if there
 *     is none and this is {@link #ABSENT}; null for no condition
 * @param value the new version and the content, or no bytes to delete the object
 */
public record SavedObjectChange(String key, @Nullable Long expectedVersion, ByteBuffer value) {

    /** The id is neither that of a visible collection nor that of a blob companion. */
    public static final CollectionId COLLECTION = new CollectionId(1L << 62);

    /** The version of an object that does not exist. */
    public static final long ABSENT = 0;

    public static final int VERSION_BYTES = Long.BYTES;

    public SavedObjectChange {
        BlobLimits.checkedKey(key);
        if (value.remaining() > BlobLimits.BLOB_BYTES_MAX) {
            throw new LynseException(
                    new LynseError.PayloadTooLarge(value.remaining(), BlobLimits.BLOB_BYTES_MAX));
        }
        if (value.hasRemaining()
                && (value.remaining() < VERSION_BYTES || versionOf(value) == ABSENT))
            throw new IllegalArgumentException("a saved object must start with its version");
    }

    /** Returns the version at the start of a value, or {@link #ABSENT} for no bytes. */
    public static long versionOf(ByteBuffer value) {
        return value.hasRemaining()
                ? value.duplicate().order(ByteOrder.LITTLE_ENDIAN).getLong()
                : ABSENT;
    }
}
