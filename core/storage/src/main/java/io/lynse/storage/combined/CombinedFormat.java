package io.lynse.storage.combined;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Two formats as one. The second format has at most one collection, {@link
 * StoredCollection#RESERVED_ID}, and the first format has all others. An entry belongs to the
 * second format if that format supports its type.
 */
public final class CombinedFormat implements DatasetFormat {
    private final DatasetFormat first;
    private final DatasetFormat second;

    public CombinedFormat(DatasetFormat first, DatasetFormat second) {
        if (first.storesReservedCollection() || !second.storesReservedCollection()) {
            throw new IllegalArgumentException(
                    "the second format, and only that format, must store the reserved collection");
        }
        this.first = first;
        this.second = second;
    }

    @Override
    public boolean supports(int type, int version) {
        return first.supports(type, version) || second.supports(type, version);
    }

    @Override
    public DecodedEntry decodeEntry(int type, int version, ByteBuffer payload) {
        return (second.supports(type, version) ? second : first)
                .decodeEntry(type, version, payload);
    }

    @Override
    public boolean storesReservedCollection() {
        return true;
    }

    @Override
    public void requireSupported(DataDirectory directory) throws IOException {
        first.requireSupported(directory);
        second.requireSupported(directory);
    }

    @Override
    public DatasetCatalog emptyCatalog() {
        return new CombinedCatalog(first.emptyCatalog(), second.emptyCatalog());
    }

    @Override
    public DatasetCatalog decodeCatalog(CatalogState state) {
        CatalogState.Builder ofFirst = state.toBuilder().clearCollections();
        CatalogState.Builder ofSecond = state.toBuilder().clearCollections();
        for (CatalogCollection each : state.getCollectionsList()) {
            boolean reserved = each.getCollectionId() == StoredCollection.RESERVED_ID.value();
            (reserved ? ofSecond : ofFirst).addCollections(each);
        }
        return new CombinedCatalog(
                first.decodeCatalog(ofFirst.build()), second.decodeCatalog(ofSecond.build()));
    }

    @Override
    public Dataset open(
            DataDirectory directory, DatasetCatalog catalog, Map<CollectionId, Lsn> flushed) {
        var catalogs = (CombinedCatalog) catalog;
        Dataset opened = first.open(directory, catalogs.first(), flushed);
        try {
            return new CombinedDataset(opened, second.open(directory, catalogs.second(), flushed));
        } catch (RuntimeException failure) {
            try {
                opened.close();
            } catch (RuntimeException closeFailure) {
                failure.addSuppressed(closeFailure);
            }
            throw failure;
        }
    }

    @Override
    public void restoreCommit(Path directory, long generation, Lsn committed) {
        formatOf(directory).restoreCommit(directory, generation, committed);
    }

    @Override
    public void deleteDirectory(Path directory) {
        formatOf(directory).deleteDirectory(directory);
    }

    @Override
    public void verifyDirectory(
            Path directory,
            DatasetCatalog catalog,
            CollectionId id,
            Lsn flushed,
            BooleanSupplier cancelled)
            throws IOException {
        formatOf(directory)
                .verifyDirectory(
                        directory,
                        ((CombinedCatalog) catalog).catalogOf(id),
                        id,
                        flushed,
                        cancelled);
    }

    private DatasetFormat formatOf(Path directory) {
        return directory.endsWith(StoredCollection.RESERVED_ID.toString()) ? second : first;
    }
}
