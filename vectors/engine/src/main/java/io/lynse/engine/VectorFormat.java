package io.lynse.engine;

import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.catalog.CatalogCodec;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.derived.files.IndexDeclarations;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The entries, the catalog and the Lucene files of vector collections, for storage. */
final class VectorFormat implements DatasetFormat {

    private final EngineSettings settings;
    private final DiskSpace disk;
    private final EngineResources resources;
    private final IndexDeclarations declarations;
    private final FlushObserver observer;

    VectorFormat(
            EngineSettings settings,
            DiskSpace disk,
            EngineResources resources,
            IndexDeclarations declarations,
            FlushObserver observer) {
        this.declarations = declarations;
        this.settings = settings;
        this.disk = disk;
        this.resources = resources;
        this.observer = observer;
    }

    @Override
    public boolean supports(int type, int version) {
        return !EntryDecoder.isUnknown(type, version);
    }

    @Override
    public DecodedEntry decodeEntry(int type, int version, ByteBuffer payload) {
        return EntryDecoder.decode(type, version, payload);
    }

    @Override
    public DatasetCatalog emptyCatalog() {
        return CatalogImage.EMPTY;
    }

    @Override
    public DatasetCatalog decodeCatalog(CatalogState state) {
        return CatalogCodec.decode(state);
    }

    @Override
    public Dataset open(
            DataDirectory directory, DatasetCatalog catalog, Map<CollectionId, Lsn> flushed) {
        var dataset =
                new VectorDataset(
                        directory,
                        (CatalogImage) catalog,
                        settings,
                        disk,
                        resources,
                        declarations,
                        observer);
        try {
            dataset.openCollections(flushed);
            return dataset;
        } catch (RuntimeException failure) {
            try {
                dataset.close();
            } catch (RuntimeException closeFailure) {
                failure.addSuppressed(closeFailure);
            }
            throw failure;
        }
    }

    @Override
    public void restoreCommit(Path directory, long generation, Lsn committed) {
        Collection.rollBack(directory, generation, committed);
    }

    @Override
    public void deleteDirectory(Path directory) {
        Collection.delete(directory);
    }

    @Override
    public void verifyDirectory(
            Path directory,
            DatasetCatalog catalog,
            CollectionId id,
            Lsn flushed,
            BooleanSupplier cancelled)
            throws IOException {
        CollectionInfo info = catalog.describe(id).orElseThrow();
        Collection.check(directory, info.dimension(), info.elementType(), flushed, cancelled);
    }
}
