package io.lynse.wire;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads the generations from the catalog message of a checkpoint, without an engine. */
public final class StoredCatalog {

    public record Entry(CollectionId id, CollectionName name, CollectionAccess access) {}

    /** Log streams, saved objects and blob companions have ids of 19 digits. */
    private static final long INTERNAL_ID_MIN = 1_000_000_000_000_000_000L;

    private final CatalogState state;

    /** The exclusive end of each range of skipped ids, by its start. The ranges are disjoint. */
    private final NavigableMap<Long, Long> skippedIds = new TreeMap<>();

    public StoredCatalog(InputStream message) throws IOException {
        state = CatalogState.parseFrom(message);
        state.getSkippedCollectionIdsList()
                .forEach(range -> skippedIds.put(range.getStart(), range.getEnd()));
    }

    /** Returns the generations of vector collections. */
    public List<Entry> entries() {
        return state.getCollectionsList().stream()
                .filter(each -> each.getCollectionId() < INTERNAL_ID_MIN)
                .map(each ->
                        new Entry(
                                new CollectionId(each.getCollectionId()),
                                new CollectionName(each.getDatabase(), each.getCollection()),
                                ReshardWire.access(each.getAccess())))
                .toList();
    }

    public long nextCollectionId() {
        return state.getNextCollectionId();
    }

    /** Returns whether the group has ever stored the generation, even if it was dropped. */
    public boolean wasCreated(CollectionId id) {
        Map.Entry<Long, Long> range = skippedIds.floorEntry(id.value());
        return id.value() < state.getNextCollectionId()
                && (range == null || id.value() >= range.getValue());
    }
}
