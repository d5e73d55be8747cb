package io.lynse.objectstore.policy;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredRestorePlan;
import io.lynse.objectstore.policy.SweepPolicy.GroupRoots;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reads the input of {@link SweepPolicy} from a store. It deletes nothing. */
public final class GarbageScan {
    private GarbageScan() {}

    /**
     * Returns the garbage of one cluster. The caller must delete the objects in this order, and
     * stop at the first failure, so that no retained manifest loses a file.
     *
     * @param now a time before this call. A backup that is stored during the scan is safe only
     *     because the grace period is measured from before the scan.
     * @throws ObjectStoreException if a root cannot be read or the sweep is on hold, because any
     *     object could be in use
     */
    public static List<ObjectInfo> find(
            ObjectStore store, String cluster, Instant now, Duration grace) {
        var reader = new BucketReader(store);
        Instant cutoff = now.minus(grace);
        List<ObjectInfo> listing = store.list(BucketLayout.clusterPrefix(cluster));
        String hold = BucketLayout.sweepHold(cluster);
        if (listing.stream().anyMatch(info -> info.key().equals(hold))) {
            throw new ObjectStoreException(
                    ObjectStoreException.StoreFailure.MISCONFIGURED,
                    "sweeps are on hold, because two copies of one data directory have used this"
                            + " prefix, and the other copy may need its log blocks. When only one"
                            + " copy is still needed, delete "
                            + store.locate(hold),
                    null);
        }
        Map<String, StoredManifest> roots =
                read(reader, SweepPolicy.roots(cluster, listing, cutoff));
        // A backup can be deleted once a restore has stored its plan, so the plans are read last.
        Stream<StoredManifest> pinned =
                Stream.<Supplier<Stream<StoredManifest>>>of(
                                () -> reader.backupManifests(cluster),
                                () -> pinnedByOthers(store, cluster, cutoff))
                        .flatMap(Supplier::get);
        return SweepPolicy.garbage(cluster, listing, cutoff, roots, pinned);
    }

    private static Stream<StoredManifest> pinnedByOthers(
            ObjectStore store, String cluster, Instant cutoff) {
        var reader = new BucketReader(store);
        // A backup that was imported from copied directories has a cluster without a plan.
        return reader.clusterIds().stream()
                .filter(other -> !other.equals(cluster))
                .flatMap(
                        other ->
                                Stream.concat(
                                        reader
                                                .restorePlan(other)
                                                .map(plan -> dependencies(store, plan, cutoff))
                                                .orElse(List.of())
                                                .stream(),
                                        reader.backupManifests(other)));
    }

    /**
     * Returns manifests that cover all objects of other clusters that a restored cluster reads. A
     * group only ever drops such references, so the oldest manifest of each epoch covers the rest.
     */
    private static List<StoredManifest> dependencies(
            ObjectStore store, StoredRestorePlan plan, Instant cutoff) {
        var reader = new BucketReader(store);
        List<ObjectInfo> listing = store.list(BucketLayout.groupsPrefix(plan.cluster()));
        // A manifest needs its objects until its own cluster has deleted it, whatever its age.
        var manifests =
                new ArrayList<>(
                        read(reader, SweepPolicy.roots(plan.cluster(), listing, Instant.MIN))
                                .values());
        Map<ShardGroupId, GroupRoots> roots = SweepPolicy.roots(plan.cluster(), listing, cutoff);
        for (StoredManifest source : plan.source().manifests()) {
            GroupRoots own = roots.get(source.group());
            if (own == null || !own.hasHorizon()) manifests.add(source);
        }
        return manifests;
    }

    private static Map<String, StoredManifest> read(
            BucketReader reader, Map<ShardGroupId, GroupRoots> roots) {
        var manifests = new HashMap<String, StoredManifest>();
        for (GroupRoots group : roots.values()) {
            group.keys().forEach(key -> manifests.put(key, reader.manifest(key)));
        }
        return manifests;
    }
}
