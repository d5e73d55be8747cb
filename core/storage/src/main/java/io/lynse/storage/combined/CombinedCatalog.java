package io.lynse.storage.combined;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.wire.v1.CatalogState;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The catalogs of the two datasets of a {@link CombinedFormat}. */
record CombinedCatalog(DatasetCatalog first, DatasetCatalog second) implements DatasetCatalog {

    @Override
    public DatasetCatalog catalogOf(CollectionId id) {
        return id.equals(StoredCollection.RESERVED_ID) ? second : first;
    }

    @Override
    public List<StoredCollection> storedCollections() {
        return Stream.concat(
                        first.storedCollections().stream(), second.storedCollections().stream())
                .toList();
    }

    @Override
    public Optional<CollectionInfo> describe(CollectionId id) {
        return catalogOf(id).describe(id);
    }

    @Override
    public void writeTo(CatalogState.Builder out) {
        first.writeTo(out);
        second.writeTo(out);
    }
}
