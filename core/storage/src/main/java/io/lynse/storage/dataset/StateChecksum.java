package io.lynse.storage.dataset;

import io.lynse.model.collection.CollectionId;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The row checksum of each collection at one LSN. It is equal on all members that have applied the
 * same entries.
 */
public record StateChecksum(SortedMap<CollectionId, RowChecksum> collections) {

    public StateChecksum {
        collections = Collections.unmodifiableSortedMap(new TreeMap<>(collections));
    }

    public static StateChecksum of(Map<CollectionId, RowChecksum> collections) {
        var sorted =
                new TreeMap<CollectionId, RowChecksum>(
                        Comparator.comparingLong(CollectionId::value));
        sorted.putAll(collections);
        return new StateChecksum(sorted);
    }
}
