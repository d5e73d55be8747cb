package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;

import java.util.Optional;

/**
 * Lets a new primary reuse the files of an earlier epoch's restore point. That is safe only if no
 * manifest can ever appear between the restore point and the new epoch. Such a manifest could drop
 * a file, which a sweep would then delete.
 *
 * <p>Both sides write before they read, as in Dekker's algorithm, so at least one finds the other:
 *
 * <ul>
 *   <li>Every upload stores a new catalog, and then publishes only if there is no {@link
 *       #laterClaim}.
 *   <li>A new primary stores a claim in its epoch, and then reuses files only if the restore point
 *       {@link #isFinal}.
 * </ul>
 */
public final class EpochHandover {
    private EpochHandover() {}

    /** Returns the key of the claim that the primary of a cluster stores. */
    public static String claimKey(String cluster, ShardGroupId group, Epoch epoch) {
        return BucketLayout.claimsPrefix(cluster, group, epoch) + "primary";
    }

    /** Returns the key of a claim in a later epoch, if there is one. Blocks. */
    public static Optional<String> laterClaim(
            ObjectStore store, String cluster, ShardGroupId group, Epoch own) {
        return new BucketReader(store)
                .epochs(cluster, group).stream()
                        .filter(epoch -> epoch.compareTo(own) > 0)
                        .flatMap(epoch ->
                                store
                                        .list(BucketLayout.claimsPrefix(cluster, group, epoch))
                                        .stream())
                        .map(ObjectStore.ObjectInfo::key)
                        .findFirst();
    }

    /** Returns whether no later upload has published a manifest, or can still do so. Blocks. */
    public static boolean isFinal(ObjectStore store, StoredManifest manifest) {
        var reader = new BucketReader(store);
        for (Epoch epoch : reader.epochs(manifest.cluster(), manifest.group())) {
            if (epoch.compareTo(manifest.epoch()) < 0) continue;
            long published = epoch.equals(manifest.epoch()) ? manifest.serial() : -1;
            for (var object :
                    store.list(
                            BucketLayout.filesPrefix(
                                    manifest.cluster(), manifest.group(), epoch))) {
                if (BucketLayout.isCatalog(object.key())
                        && BucketLayout.parse(object.key()).orElse(null) instanceof FileKey key
                        && key.serial() > published) return false;
            }
        }
        // This check is last, because a later manifest lets a sweep delete those catalogs.
        return !reader.isSuperseded(manifest);
    }
}
