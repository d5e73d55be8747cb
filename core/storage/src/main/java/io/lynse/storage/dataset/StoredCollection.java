package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;

/**
 * What storage knows about a collection of any kind.
 *
 * @param created the entry that created the empty collection. All its data is in later entries.
 */
public record StoredCollection(CollectionId id, Lsn created) {

    /** The id of the only collection of a store's second dataset. No vector collection has it. */
    public static final CollectionId RESERVED_ID = new CollectionId(Long.MAX_VALUE);

    /**
     * Returns the last entry that the collection does not need from the log, if it contains all up
     * to {@code lsn}.
     */
    public Lsn covered(Lsn lsn) {
        return lsn.compareTo(created) > 0 ? lsn : created;
    }
}
