package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Selects the retained manifests of one group that a sweep must read. It receives the listing in
 * any order, and keeps one key per epoch.
 */
final class GroupRoots {
    private final Instant cutoff;
    private final NavigableMap<Epoch, String> firstKeys = new TreeMap<>();
    private String horizon = "";
    private String restorePoint = "";

    GroupRoots(Instant cutoff) {
        this.cutoff = cutoff;
    }

    /** Adds an object of the group. Only manifests have an effect. */
    void add(ObjectInfo info) {
        String key = info.key();
        if (!(BucketLayout.parse(key).orElse(null) instanceof ManifestKey manifest)) return;
        firstKeys.merge(manifest.epoch(), key, (a, b) -> a.compareTo(b) < 0 ? a : b);
        if (key.compareTo(restorePoint) > 0) restorePoint = key;
        if (info.modified().isBefore(cutoff) && key.compareTo(horizon) > 0) horizon = key;
    }

    /** Returns whether the group had a manifest at the cutoff. If so, it is the first key. */
    boolean hasHorizon() {
        return !horizon.isEmpty();
    }

    /**
     * Returns the oldest retained manifest of each epoch, and the restore point, in ascending
     * order. A forced promotion can return to an older state, so the horizon alone does not cover
     * later epochs.
     */
    List<String> keys() {
        var keys = new TreeSet<>(keysOfAnyAge());
        if (hasHorizon()) keys.add(horizon);
        return List.copyOf(keys.tailSet(horizon));
    }

    /** Like {@link #keys}, as if all manifests were retained. */
    List<String> keysOfAnyAge() {
        if (firstKeys.isEmpty()) return List.of();
        return Stream.concat(firstKeys.values().stream(), Stream.of(restorePoint))
                .distinct()
                .toList();
    }

    /** Returns the epochs that have a manifest below the horizon. */
    List<Epoch> epochsWithGarbage() {
        return firstKeys.entrySet().stream()
                .filter(first -> first.getValue().compareTo(horizon) < 0)
                .map(Map.Entry::getKey)
                .toList();
    }
}
