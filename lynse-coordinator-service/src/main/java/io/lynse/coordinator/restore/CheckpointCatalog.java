package io.lynse.coordinator.restore;

import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The generations in one group's checkpoint.
 *
 * @param nextCollectionId exceeds the id of every generation that the group has ever stored
 * @param wasCreated tests whether the group has ever stored a generation, even if it was dropped
 */
public record CheckpointCatalog(
        Map<CollectionId, Shard> shards,
        long nextCollectionId,
        Predicate<CollectionId> wasCreated) {
    static final CheckpointCatalog EMPTY = new CheckpointCatalog(Map.of(), 0, _ -> false);

    /**
     * The header of the storage module's {@code CatalogFile}. The manifest has its own checksum.
     */
    private static final int HEADER_BYTES = 16;

    /** Log streams, saved objects and blob companions have ids of 19 digits. */
    private static final long INTERNAL_ID_MIN = 1_000_000_000_000_000_000L;

    public record Shard(CollectionName name, CollectionAccess access) {}

    public CheckpointCatalog {
        shards = Map.copyOf(shards);
    }

    CollectionAccess accessOf(CollectionId id) {
        Shard shard = shards.get(id);
        return shard == null ? CollectionAccess.MISSING : shard.access();
    }

    boolean hasDropped(CollectionId id) {
        return !shards.containsKey(id) && wasCreated.test(id);
    }

    /**
     * Downloads and verifies the catalog of a checkpoint.
     *
     * @throws ObjectStoreException if the catalog is missing, corrupt or unreachable
     */
    static CheckpointCatalog read(ObjectStore store, StoredManifest manifest) {
        StoredManifest.ManifestFile file =
                manifest.files().stream()
                        .filter(StoredManifest.ManifestFile::isCatalog)
                        .findFirst()
                        .orElse(null);
        if (file == null || file.file().bytes() == 0) return EMPTY;
        try {
            new BucketReader(store).verify(file.object());
        } catch (ObjectStoreException failed) {
            if (failed.failure() != ObjectStoreException.StoreFailure.CORRUPT) throw failed;
            throw new ObjectStoreException(
                    failed.failure(), failed.getMessage() + ". " + LostObjects.ADVICE, failed);
        }
        try (InputStream in = store.get(file.key(), 0)) {
            in.skipNBytes(HEADER_BYTES);
            return of(CatalogState.parseFrom(in));
        } catch (IOException failure) {
            throw new ObjectStoreException(
                    ObjectStoreException.StoreFailure.UNAVAILABLE,
                    "cannot read " + store.locate(file.key()) + ": " + failure.getMessage(),
                    failure);
        }
    }

    private static CheckpointCatalog of(CatalogState state) {
        var shards = new HashMap<CollectionId, Shard>();
        for (CatalogCollection each : state.getCollectionsList()) {
            if (each.getCollectionId() >= INTERNAL_ID_MIN) continue;
            shards.put(
                    new CollectionId(each.getCollectionId()),
                    new Shard(
                            new CollectionName(each.getDatabase(), each.getCollection()),
                            ReshardWire.access(each.getAccess())));
        }
        long nextId = state.getNextCollectionId();
        var skipped = state.getSkippedCollectionIdsList();
        return new CheckpointCatalog(
                shards,
                nextId,
                id ->
                        id.value() < nextId
                                && skipped.stream()
                                        .noneMatch(
                                                range ->
                                                        range.getStart() <= id.value()
                                                                && id.value() < range.getEnd()));
    }
}
