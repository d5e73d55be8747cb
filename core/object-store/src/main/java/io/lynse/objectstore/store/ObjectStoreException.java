package io.lynse.objectstore.store;

import org.jspecify.annotations.Nullable;

/**
 * An operation on the object store has failed. The message names the bucket, the key and the fix.
 */
public final class ObjectStoreException extends RuntimeException {
    /** What the caller can do about a failure. */
    public enum StoreFailure {
        /** The object does not exist. */
        MISSING,
        /** The object does not match its checksum or its format. */
        CORRUPT,
        /** The credentials, the permissions or the bucket are wrong. An operator must act. */
        MISCONFIGURED,
        /** A later attempt can succeed. */
        UNAVAILABLE
    }

    private final StoreFailure failure;

    public ObjectStoreException(StoreFailure failure, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.failure = failure;
    }

    static ObjectStoreException missing(String location, Throwable cause) {
        return new ObjectStoreException(
                StoreFailure.MISSING,
                "The object "
                        + location
                        + " does not exist. Check the configured location. If the object was"
                        + " deleted, restore it from a copy of the store.",
                cause);
    }

    public StoreFailure failure() {
        return failure;
    }

    /** Returns whether the store works, but the object is missing or corrupt. */
    public boolean isLostObject() {
        return failure() == StoreFailure.MISSING || failure() == StoreFailure.CORRUPT;
    }
}
