package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.wire.v1.CatalogState;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An immutable image of the collections of a {@link Dataset}. Storage saves it in the catalog file.
 */
public interface DatasetCatalog {

    /** Returns all collections, in ascending id order. */
    List<StoredCollection> storedCollections();

    /** Returns the catalog of the dataset that stores a collection. */
    default DatasetCatalog catalogOf(CollectionId id) {
        return this;
    }

    /** Returns the settings of a collection, for the response to a retried write. */
    Optional<CollectionInfo> describe(CollectionId id);

    /**
     * Adds the dataset's fields to the catalog message, including one element per collection.
     * Storage then sets the flushed LSN and the commit generation of each element, the LSNs of the
     * catalog and the deduplication table.
     */
    void writeTo(CatalogState.Builder out);

    /**
     * Returns the last entry that neither this catalog nor any of its collections needs from the
     * log.
     *
     * @param lsn the LSN of this catalog
     * @param contains the LSN up to which each collection contains its entries
     */
    default Lsn coveredByAll(Lsn lsn, Function<CollectionId, Lsn> contains) {
        Lsn lowest = lsn;
        for (StoredCollection collection : storedCollections()) {
            Lsn covered = collection.covered(contains.apply(collection.id()));
            if (covered.compareTo(lowest) < 0) lowest = covered;
        }
        return lowest;
    }
}
