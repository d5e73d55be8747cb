package io.lynse.storage.dataset;

import io.lynse.model.CollectionId;
import io.lynse.model.cluster.Lsn;

/**
 * What storage knows about a collection of any kind.
 *
 * @param created the entry that created the collection
 */
public record StoredCollection(CollectionId id, Lsn created) {

    /**
     * Returns the last entry that the collection does not need from the log, if it contains all up
     * to {@code lsn}.
     */
    public Lsn covered(Lsn lsn) {
        return lsn.compareTo(created) > 0 ? lsn : created;
    }
}
