package io.lynse.http.quota;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The sizes of all data of the cluster.
 *
 * @param isUnknown selects the items without a size that may still exist
 * @param isComplete whether every shard group and coordinator has reported
 */
record Measurement(
        Map<StoredItem, Long> bytes, Predicate<StoredItem> isUnknown, boolean isComplete) {
    /** Returns the result of a measurement that has failed for some items. */
    static Measurement failed(Predicate<StoredItem> items) {
        return new Measurement(Map.of(), items, false);
    }

    Measurement plus(Measurement other) {
        var all = new HashMap<>(bytes);
        all.putAll(other.bytes);
        return new Measurement(all, isUnknown.or(other.isUnknown), isComplete && other.isComplete);
    }
}
