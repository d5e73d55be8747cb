package io.lynse.objectstore.layout;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.BackupKey;
import io.lynse.objectstore.layout.BucketKey.ImageKey;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketKey.RestorePlanKey;
import io.lynse.objectstore.layout.StoredCluster.ClusterOrigin;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/**
 * Finds and decodes the objects of a bucket. Thread-safe. All methods block, and throw {@link
 * ObjectStoreException} if the store fails or an object is corrupt. The reader never falls back
 * from a corrupt object to an older one, because that would lose writes silently. It ignores keys
 * that are not part of the layout.
 */
public final class BucketReader {
    /** The name of the result of {@link #latestState}. */
    public static final String LATEST_STATE = "latest";

    private static final int OBJECT_BYTES_MAX = 1 << 29;
    private static final int BUFFER_BYTES = 1 << 16;

    private final ObjectStore store;

    public BucketReader(ObjectStore store) {
        this.store = store;
    }

    /** Returns the name of every directory in the prefix that can be a cluster's, sorted. */
    public List<String> clusterIds() {
        return directories("", BucketLayout::decodeName);
    }

    /** Returns the clusters that have published an image or a manifest, sorted by id. */
    public List<StoredCluster> clusters() {
        var clusters = new ArrayList<StoredCluster>();
        for (String cluster : clusterIds()) {
            var newest = new ArrayList<ObjectInfo>();
            last(BucketLayout.imagesPrefix(cluster), ImageKey.class).ifPresent(newest::add);
            for (ShardGroupId group : groups(cluster)) {
                restorePointInfo(cluster, group).ifPresent(newest::add);
            }
            newest.stream()
                    .map(ObjectInfo::modified)
                    .max(Comparator.naturalOrder())
                    .ifPresent(
                            time ->
                                    clusters.add(
                                            new StoredCluster(cluster, time, origin(cluster))));
        }
        return clusters;
    }

    /**
     * Returns the clusters that no restore has superseded, see {@link StoredCluster#current}. If
     * there are several, the operator must choose one.
     */
    public List<StoredCluster> currentClusters() {
        return StoredCluster.current(clusters());
    }

    private @Nullable ClusterOrigin origin(String cluster) {
        return last(BucketLayout.restorePlan(cluster), RestorePlanKey.class)
                .flatMap(
                        info ->
                                restorePlan(cluster)
                                        .map(plan -> plan.source().cluster())
                                        .map(source -> new ClusterOrigin(source, info.modified())))
                .orElse(null);
    }

    /** Returns the groups that have at least one object. */
    public List<ShardGroupId> groups(String cluster) {
        return directories(
                BucketLayout.groupsPrefix(cluster),
                level -> new ShardGroupId(BucketLayout.decodeName(level)));
    }

    /** Returns the highest epoch that has any object, or {@link Epoch#NONE}. */
    public Epoch highestEpoch(String cluster, ShardGroupId group) {
        List<Epoch> epochs = epochs(cluster, group);
        return epochs.isEmpty() ? Epoch.NONE : epochs.getLast();
    }

    private List<Epoch> epochs(String cluster, ShardGroupId group) {
        return directories(BucketLayout.groupPrefix(cluster, group), BucketLayout::decodeEpoch);
    }

    /** Returns the group's manifest with the highest epoch and serial. */
    public Optional<StoredManifest> restorePoint(String cluster, ShardGroupId group) {
        return restorePointInfo(cluster, group).map(info -> manifest(info.key()));
    }

    private Optional<ObjectInfo> restorePointInfo(String cluster, ShardGroupId group) {
        for (Epoch epoch : epochs(cluster, group).reversed()) {
            Optional<ObjectInfo> last =
                    last(BucketLayout.manifestsPrefix(cluster, group, epoch), ManifestKey.class);
            if (last.isPresent()) return last;
        }
        return Optional.empty();
    }

    /**
     * Returns the manifest to restore a group from. This is the restore point, unless the cluster
     * was itself restored and the group has not uploaded since. Then it is the plan's manifest.
     */
    public Optional<StoredManifest> latestManifest(String cluster, ShardGroupId group) {
        return restorePoint(cluster, group)
                .or(() -> restorePlan(cluster).flatMap(plan -> plan.source().manifest(group)));
    }

    /**
     * Reads the manifest with the given key.
     *
     * @throws ObjectStoreException MISSING if the manifest does not exist
     */
    public StoredManifest manifest(String key) {
        return read(key, StoredManifest::decode, StoredManifest::key);
    }

    /**
     * Like {@link #manifest}, but falls back to the copy in a restore plan or a backup. A sweep
     * keeps a backup's files, but not the objects of its manifests, and an import stores none.
     */
    public StoredManifest manifestOrCopy(String key) {
        try {
            return manifest(key);
        } catch (ObjectStoreException failed) {
            if (!isMissingOrCorrupt(failed)) throw failed;
            var holders = new ArrayList<Supplier<Optional<StoredBackup>>>();
            for (String cluster : clusterIds()) {
                holders.add(() -> restorePlan(cluster).map(StoredRestorePlan::source));
            }
            if (BucketLayout.parse(key).orElse(null) instanceof ManifestKey parsed) {
                for (String name : backupNames(parsed.cluster())) {
                    holders.add(() -> backup(parsed.cluster(), name));
                }
            }
            return holders.stream()
                    .flatMap(holder -> manifestsIfReadable(holder).stream())
                    .filter(each -> each.key().equals(key))
                    .findFirst()
                    .orElseThrow(() -> failed);
        }
    }

    private static List<StoredManifest> manifestsIfReadable(
            Supplier<Optional<StoredBackup>> holder) {
        try {
            return holder.get().map(StoredBackup::manifests).orElse(List.of());
        } catch (ObjectStoreException failed) {
            if (!isMissingOrCorrupt(failed)) throw failed;
            return List.of();
        }
    }

    private static boolean isMissingOrCorrupt(ObjectStoreException failed) {
        return failed.failure() == StoreFailure.MISSING || failed.failure() == StoreFailure.CORRUPT;
    }

    public Optional<StoredImage> newestImage(String cluster) {
        return last(BucketLayout.imagesPrefix(cluster), ImageKey.class)
                .map(info -> read(info.key(), StoredImage::decode, StoredImage::key));
    }

    /**
     * Returns the newest image and the {@linkplain #latestManifest latest manifest} of each of its
     * groups, as a backup that is not stored. The result is empty if the cluster has published
     * nothing.
     *
     * @throws ObjectStoreException MISSING if a cluster has manifests but no image
     */
    public Optional<StoredBackup> latestState(String cluster, Instant now) {
        StoredImage image =
                newestImage(cluster)
                        .or(() -> restorePlan(cluster).map(plan -> plan.source().image()))
                        .orElse(null);
        var manifests = new ArrayList<StoredManifest>();
        for (ShardGroupId group :
                image == null ? List.of(BucketLayout.STANDALONE_GROUP) : image.groups()) {
            latestManifest(cluster, group).ifPresent(manifests::add);
        }
        if (image != null || !manifests.isEmpty()) {
            return Optional.of(new StoredBackup(cluster, LATEST_STATE, now, image, manifests));
        }
        if (groups(cluster).stream().allMatch(each -> restorePointInfo(cluster, each).isEmpty())) {
            return Optional.empty();
        }
        throw new ObjectStoreException(
                StoreFailure.MISSING,
                "the cluster has checkpoints, but no image under "
                        + store.locate(BucketLayout.imagesPrefix(cluster))
                        + "; restore from a backup",
                null);
    }

    /** Returns the names of a cluster's backups, sorted. It reads no backup. */
    public List<String> backupNames(String cluster) {
        var names = new ArrayList<String>();
        for (ObjectInfo info : store.list(BucketLayout.backupsPrefix(cluster))) {
            if (BucketLayout.parse(info.key()).orElse(null) instanceof BackupKey backup) {
                names.add(backup.name());
            }
        }
        return names;
    }

    /**
     * Reads a backup, if it exists.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the name is invalid
     */
    public Optional<StoredBackup> backup(String cluster, String name) {
        return readIfExists(
                BucketLayout.backup(cluster, name), StoredBackup::decode, StoredBackup::key);
    }

    /** Returns all backups of a cluster, sorted by name. */
    public List<StoredBackup> backups(String cluster) {
        return backupNames(cluster).stream()
                .flatMap(name -> backup(cluster, name).stream())
                .toList();
    }

    public Optional<StoredRestorePlan> restorePlan(String cluster) {
        return readIfExists(
                BucketLayout.restorePlan(cluster),
                StoredRestorePlan::decode,
                StoredRestorePlan::key);
    }

    /**
     * Downloads an object, and checks its length and its checksum.
     *
     * @throws ObjectStoreException MISSING or CORRUPT if the check fails
     */
    public void verify(ReferencedObject object) {
        var crc = new CRC32();
        var buffer = new byte[Math.clamp(object.bytes(), 1, BUFFER_BYTES)];
        long length = 0;
        try (InputStream in = store.get(object.key(), 0)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                crc.update(buffer, 0, Math.clamp(object.checksummedBytes() - length, 0, read));
                length += read;
            }
        } catch (IOException failure) {
            throw unavailable(object.key(), failure);
        }
        if (length != object.bytes()) {
            throw corrupt(object.key(), "it has " + length + " bytes instead of " + object.bytes());
        }
        if ((int) crc.getValue() != object.crc32()) {
            throw corrupt(object.key(), "checksum mismatch");
        }
    }

    /** Returns the keys that have no object, sorted. It lists each of their directories once. */
    public Set<String> missingKeys(List<String> keys) {
        var missing = new TreeSet<>(keys);
        var listed = new HashSet<String>();
        for (String key : keys) {
            String prefix = key.substring(0, key.lastIndexOf('/') + 1);
            if (listed.add(prefix)) store.list(prefix).forEach(info -> missing.remove(info.key()));
        }
        return missing;
    }

    private <T> List<T> directories(String prefix, Function<String, T> decode) {
        var decoded = new ArrayList<T>();
        for (String level : store.listDirectories(prefix)) {
            try {
                decoded.add(decode.apply(level));
            } catch (IllegalArgumentException notInLayout) {
                // Another program has created this directory.
            }
        }
        return decoded;
    }

    private Optional<ObjectInfo> last(String prefix, Class<? extends BucketKey> kind) {
        return store.list(prefix).reversed().stream()
                .filter(info -> BucketLayout.parse(info.key()).filter(kind::isInstance).isPresent())
                .findFirst();
    }

    private <T> Optional<T> readIfExists(
            String key, BiFunction<byte[], String, T> decode, Function<T, String> keyOf) {
        try {
            return Optional.of(read(key, decode, keyOf));
        } catch (ObjectStoreException failure) {
            if (failure.failure() == StoreFailure.MISSING) return Optional.empty();
            throw failure;
        }
    }

    private <T> T read(
            String key, BiFunction<byte[], String, T> decode, Function<T, String> keyOf) {
        byte[] bytes;
        try (InputStream in = store.get(key, 0)) {
            bytes = in.readNBytes(OBJECT_BYTES_MAX);
        } catch (IOException failure) {
            throw unavailable(key, failure);
        }
        T decoded = decode.apply(bytes, store.locate(key));
        String expected = keyOf.apply(decoded);
        if (!expected.equals(key)) throw corrupt(key, "it was written as " + expected);
        return decoded;
    }

    private ObjectStoreException corrupt(String key, String reason) {
        return ObjectCodec.corrupt(store.locate(key), reason, null);
    }

    private ObjectStoreException unavailable(String key, IOException failure) {
        return new ObjectStoreException(
                StoreFailure.UNAVAILABLE,
                "cannot read " + store.locate(key) + ": " + failure.getMessage() + "; try again",
                failure);
    }
}
