package io.lynse.wire;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Reads the generations from the catalog message of a checkpoint, without an engine. */
public final class StoredCatalog {

    public record Entry(CollectionId id, CollectionName name, CollectionAccess access) {}

    /** Log streams, saved objects and blob companions have ids of 19 digits. */
    private static final long INTERNAL_ID_MIN = 1_000_000_000_000_000_000L;

    private final CatalogState state;

    public StoredCatalog(InputStream message) throws IOException {
        state = CatalogState.parseFrom(message);
    }

    /** Returns the generations of vector collections. */
    public List<Entry> entries() {
        return state.getCollectionsList().stream()
                .filter(each -> each.getCollectionId() < INTERNAL_ID_MIN)
                .map(
                        each ->
                                new Entry(
                                        new CollectionId(each.getCollectionId()),
                                        new CollectionName(
                                                each.getDatabase(), each.getCollection()),
                                        ReshardWire.access(each.getAccess())))
                .toList();
    }

    public long nextCollectionId() {
        return state.getNextCollectionId();
    }

    /** Returns whether the group has ever stored the generation, even if it was dropped. */
    public boolean wasCreated(CollectionId id) {
        return id.value() < state.getNextCollectionId()
                && state.getSkippedCollectionIdsList().stream()
                        .noneMatch(
                                range ->
                                        range.getStart() <= id.value()
                                                && id.value() < range.getEnd());
    }
}
