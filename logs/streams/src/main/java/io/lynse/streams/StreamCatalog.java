package io.lynse.streams;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.logs.LogSettings;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What the catalog file records about the log streams. Their names are in the manifest.
 *
 * @param collection the collection of all streams, or null before the first event
 * @param generationMin a manifest of this generation or a later one must exist, unless it is 0
 * @param logSettings null unless a standalone node has recorded them
 * @param inventory the blocks, which are not written to the file; null if they are unknown
 */
record StreamCatalog(
        @Nullable StoredCollection collection,
        long generationMin,
        @Nullable LogSettings logSettings,
        @Nullable StreamInventory inventory)
        implements DatasetCatalog {
    static final StreamCatalog EMPTY = new StreamCatalog(null, 0, null, StreamInventory.EMPTY);

    static StreamCatalog decode(CatalogState state) {
        LogSettings settings =
                state.hasLogSettings() ? LogSettingsWire.settings(state.getLogSettings()) : null;
        for (CatalogCollection each : state.getCollectionsList()) {
            if (each.getCollectionId() == StoredCollection.RESERVED_ID.value()) {
                return new StreamCatalog(
                        new StoredCollection(
                                StoredCollection.RESERVED_ID, new Lsn(each.getCreatedLsn())),
                        state.getStreamGenerationMin(),
                        settings,
                        null);
            }
        }
        return new StreamCatalog(null, 0, settings, StreamInventory.EMPTY);
    }

    @Override
    public List<StoredCollection> storedCollections() {
        return collection == null ? List.of() : List.of(collection);
    }

    @Override
    public Optional<CollectionInfo> describe(CollectionId id) {
        return Optional.empty();
    }

    @Override
    public void writeTo(CatalogState.Builder out) {
        if (logSettings != null) out.setLogSettings(LogSettingsWire.message(logSettings));
        if (collection == null) return;
        out.setStreamGenerationMin(generationMin)
                .addCollectionsBuilder()
                .setCollectionId(collection.id().value())
                .setCreatedLsn(collection.created().value());
    }

    /**
     * Reads the last manifest, and verifies that it is as new as this catalog requires.
     *
     * @param flushed the collection's flushed LSN in the catalog file
     * @return null if the streams have no commit yet
     */
    @Nullable StreamManifest readManifest(StreamDirectory directory, Lsn flushed)
            throws IOException {
        StreamManifest manifest = directory.readLastManifest();
        long required = Math.max(generationMin, flushed.equals(Lsn.NONE) ? 0 : 1);
        if ((manifest == null ? 0 : manifest.generation()) < required) {
            throw new IOException(
                    "the manifest of generation "
                            + required
                            + " or later is missing in "
                            + directory.path());
        }
        return manifest;
    }
}
