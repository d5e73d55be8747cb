package io.lynse.storage.entry;

import io.lynse.error.LynseError;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;

import org.jspecify.annotations.Nullable;

/**
 * The decoded payload of a log entry. The dataset that decoded it defines its meaning. Storage uses
 * only the properties below, and all of them depend on the payload alone.
 */
public interface Operation {

    /**
     * Returns why the payload is invalid, or null if it is valid. An invalid operation is never
     * appended locally.
     */
    default @Nullable LynseError invalidReason() {
        return null;
    }

    /**
     * Returns the collection whose files the operation changes, or null. It must be available for
     * the append.
     */
    default @Nullable CollectionId targetCollection() {
        return null;
    }

    /** Returns whether the operation is rejected while the disk is full. */
    default boolean needsDiskSpace() {
        return true;
    }

    /**
     * Returns whether the operation drops collections. Storage then writes the catalog soon, to
     * free their files.
     */
    default boolean dropsCollections() {
        return false;
    }

    /** Returns whether every replica computes a checksum of its state at this entry. */
    default boolean requestsChecksum() {
        return false;
    }

    /**
     * Returns the hybrid clock value that orders the rows of the operation, or 0 if it has none.
     */
    default long orderStamp() {
        return 0;
    }

    /**
     * Returns the row ids that the request supplies, or null. A retry repeats them, so they are not
     * cached.
     */
    default @Nullable Ids suppliedIds() {
        return null;
    }
}
