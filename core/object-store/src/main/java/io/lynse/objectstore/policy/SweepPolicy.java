package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey;
import io.lynse.objectstore.layout.BucketKey.BackupKey;
import io.lynse.objectstore.layout.BucketKey.BlockKey;
import io.lynse.objectstore.layout.BucketKey.ClaimKey;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketKey.GroupKey;
import io.lynse.objectstore.layout.BucketKey.ImageKey;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketKey.RestorePlanKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which objects of a cluster are garbage.
 *
 * <p>A group's <i>horizon</i> is the manifest that was its restore point one grace period ago, at
 * the <i>cutoff</i>. The horizon and all higher manifests are retained. An object is garbage only
 * if the horizon proves that no higher manifest, existing or future, can reference it. Such a proof
 * stays true forever. A stale listing, a late DELETE, or a second sweep by a deposed leader is
 * therefore harmless, and a sweep reads only a few manifests per group.
 */
public final class SweepPolicy {
    private SweepPolicy() {}

    /**
     * The retained manifests of one group that a sweep must read.
     *
     * @param keys the oldest retained manifest of each epoch, and the restore point, in ascending
     *     order. A forced promotion can return to an older state, so the horizon alone does not
     *     cover later epochs.
     * @param hasHorizon whether the first key is the horizon. Otherwise the group had no manifest
     *     at the cutoff.
     */
    public record GroupRoots(List<String> keys, boolean hasHorizon) {}

    /** Returns the roots of each group of the cluster that has a manifest in the listing. */
    public static Map<ShardGroupId, GroupRoots> roots(
            String cluster, List<ObjectInfo> listing, Instant cutoff) {
        var manifests = new HashMap<ShardGroupId, TreeMap<String, Epoch>>();
        var horizons = new HashMap<ShardGroupId, String>();
        for (ObjectInfo info : listing) {
            if (BucketLayout.parse(info.key()).orElse(null) instanceof ManifestKey key
                    && key.cluster().equals(cluster)) {
                manifests
                        .computeIfAbsent(key.group(), _ -> new TreeMap<>())
                        .put(info.key(), key.epoch());
                if (info.modified().isBefore(cutoff)) {
                    horizons.merge(key.group(), info.key(), (a, b) -> a.compareTo(b) > 0 ? a : b);
                }
            }
        }
        var roots = new HashMap<ShardGroupId, GroupRoots>();
        manifests.forEach(
                (group, epochs) -> {
                    var keys = new TreeSet<String>();
                    var seen = new HashSet<Epoch>();
                    epochs.tailMap(horizons.getOrDefault(group, ""))
                            .forEach(
                                    (key, epoch) -> {
                                        if (seen.add(epoch)) keys.add(key);
                                    });
                    keys.add(epochs.lastKey());
                    roots.put(
                            group, new GroupRoots(List.copyOf(keys), horizons.containsKey(group)));
                });
        return roots;
    }

    /**
     * Returns the garbage in the order of deletion: manifests precede the objects they reference.
     *
     * @param listing the objects under the cluster's prefix
     * @param cutoff a time before the listing started, minus the grace period
     * @param manifests the manifests that {@link #roots} names, by key
     * @param pinned the manifests of all backups, and those that restored clusters depend on. They
     *     are read one at a time and not retained, so the number of backups does not affect the
     *     heap.
     * @throws IllegalArgumentException if a root is not in {@code manifests}
     */
    public static List<ObjectInfo> garbage(
            String cluster,
            List<ObjectInfo> listing,
            Instant cutoff,
            Map<String, StoredManifest> manifests,
            Stream<StoredManifest> pinned) {
        Set<String> unused =
                listing.stream()
                        .map(ObjectInfo::key)
                        .collect(Collectors.toCollection(HashSet::new));
        pinned.forEach(manifest -> removeReferences(manifest, unused));
        var proofs = new HashMap<ShardGroupId, List<RootState>>();
        for (var group : roots(cluster, listing, cutoff).entrySet()) {
            var states = new ArrayList<RootState>();
            for (String key : group.getValue().keys()) {
                StoredManifest root = manifests.get(key);
                if (root == null) throw new IllegalArgumentException(key + " has not been read");
                removeReferences(root, unused);
                states.add(RootState.of(root));
            }
            if (group.getValue().hasHorizon()) proofs.put(group.getKey(), states);
        }
        long imageHorizon = imageHorizon(cluster, listing, cutoff);

        var garbage = new ArrayList<ObjectInfo>();
        var unreferenced = new ArrayList<ObjectInfo>();
        for (ObjectInfo info : listing) {
            if (!unused.contains(info.key())) continue;
            BucketKey key = BucketLayout.parse(info.key()).orElse(null);
            if (key == null || !key.cluster().equals(cluster)) continue;
            boolean obsolete =
                    switch (key) {
                        case BackupKey _, RestorePlanKey _ -> false;
                        case ImageKey image -> image.metaEpoch() < imageHorizon;
                        case GroupKey each ->
                                isObsolete(each, proofs.getOrDefault(each.group(), List.of()));
                    };
            if (!obsolete) continue;
            // A manifest that arrived late is deleted at any age, because its files are garbage.
            if (key instanceof ManifestKey) garbage.add(info);
            else if (info.modified().isBefore(cutoff)) unreferenced.add(info);
        }
        garbage.sort(Comparator.comparing(ObjectInfo::key));
        garbage.addAll(unreferenced);
        return garbage;
    }

    /** Returns whether no retained or future manifest references the object, unless a root does. */
    private static boolean isObsolete(GroupKey key, List<RootState> roots) {
        if (roots.isEmpty()) return false;
        StoredManifest horizon = roots.getFirst().manifest();
        if (key.epoch().compareTo(horizon.epoch()) > 0) return false;
        boolean earlierEpoch = key.epoch().compareTo(horizon.epoch()) < 0;
        return switch (key) {
            case ManifestKey manifest -> earlierEpoch || manifest.serial() < horizon.serial();
            case ClaimKey _ -> earlierEpoch;
            case FileKey file -> earlierEpoch || file.serial() <= horizon.serial();
            // The epoch proves nothing here: a new primary can inherit the entry that records it.
            case BlockKey block -> roots.stream().allMatch(root -> root.isSettled(block));
        };
    }

    private static long imageHorizon(String cluster, List<ObjectInfo> listing, Instant cutoff) {
        String images = BucketLayout.imagesPrefix(cluster);
        long horizon = 0;
        for (ObjectInfo info : listing) {
            if (info.key().startsWith(images)
                    && info.modified().isBefore(cutoff)
                    && BucketLayout.parse(info.key()).orElse(null) instanceof ImageKey image) {
                horizon = Math.max(horizon, image.metaEpoch());
            }
        }
        return horizon;
    }

    private static void removeReferences(StoredManifest manifest, Set<String> keys) {
        manifest.objects().forEach(object -> keys.remove(object.key()));
    }

    /**
     * A root manifest.
     *
     * @param deletionLsns the {@link BlockKey#deletionLsn} of each block, by its first sequence
     *     number; -1 for a local block
     */
    private record RootState(StoredManifest manifest, Map<Long, Long> deletionLsns) {
        static RootState of(StoredManifest manifest) {
            var deletionLsns = new HashMap<Long, Long>();
            for (ManifestBlock block : manifest.blocks()) {
                deletionLsns.put(
                        block.firstSequence(),
                        !block.isLocal()
                                        && BucketLayout.parse(block.segments().getFirst().key())
                                                        .orElse(null)
                                                instanceof BlockKey key
                                ? key.deletionLsn()
                                : -1L);
            }
            return new RootState(manifest, deletionLsns);
        }

        /**
         * Returns whether the block has expired, or has keys of the same or a later rewrite. Both
         * are final, because only a later rewrite can replace the keys of a block.
         */
        boolean isSettled(BlockKey block) {
            return block.firstSequence() <= manifest.lastSequence()
                    && deletionLsns.getOrDefault(block.firstSequence(), Long.MAX_VALUE)
                            >= block.deletionLsn();
        }
    }
}
