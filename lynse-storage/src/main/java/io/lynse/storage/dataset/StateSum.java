package io.lynse.storage.dataset;

import io.lynse.model.CollectionId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The row checksum of each collection at one LSN. It is equal on all members that have applied the same entries. */
public record StateSum(SortedMap<CollectionId, RowSum> collections) {

    public StateSum {
        collections = Collections.unmodifiableSortedMap(new TreeMap<>(collections));
    }

    public static StateSum of(Map<CollectionId, RowSum> collections) {
        var sorted = new TreeMap<CollectionId, RowSum>(Comparator.comparingLong(CollectionId::value));
        sorted.putAll(collections);
        return new StateSum(sorted);
    }
}
