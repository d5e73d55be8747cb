package io.lynse.engine.catalog;

import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.StoredCollection;

/**
 * The ids of the hidden collections that store blobs. A companion's id is its owner's id plus 2^62,
 * so all members use the same id without allocating one.
 */
public final class BlobCompanion {

    private static final long OFFSET = 1L << 62;

    private BlobCompanion() {}

    /** Returns whether a visible collection may have this id. */
    public static boolean isOwnerId(CollectionId id) {
        return id.value() < StoredCollection.RESERVED_ID.value() - OFFSET;
    }

    /** Returns the id of a collection's companion. The id must pass {@link #isOwnerId}. */
    public static CollectionId idFor(CollectionId owner) {
        return new CollectionId(owner.value() + OFFSET);
    }

    public static boolean isCompanionId(CollectionId id) {
        return id.value() > OFFSET && !id.equals(StoredCollection.RESERVED_ID);
    }

    /** Returns the owner of a companion, or the given id if it is not a companion's. */
    public static CollectionId ownerOf(CollectionId id) {
        return isCompanionId(id) ? new CollectionId(id.value() - OFFSET) : id;
    }
}
