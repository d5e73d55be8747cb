package io.lynse.objectstore.layout;

import io.lynse.error.IoErrors;
import io.lynse.files.ParallelTransfers;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.BackupKey;
import io.lynse.objectstore.layout.BucketKey.ImageKey;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketKey.RestorePlanKey;
import io.lynse.objectstore.layout.StoredCluster.ClusterOrigin;
import io.lynse.objectstore.layout.StoredManifest.ChecksummedRange;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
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
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Finds and decodes the objects of a bucket. Thread-safe. All methods block, and throw {@link
 * ObjectStoreException} if the store fails or an object is corrupt. By default, the reader does not
 * fall back from a corrupt object to an older one, because that would lose writes silently. It
 * ignores keys that are not part of the layout.
 */
public final class BucketReader {
    /** The name of the result of {@link #latestState}. */
    public static final String LATEST_STATE = "latest";

    static final int OBJECT_BYTES_MAX = 1 << 29;
    private static final int BUFFER_BYTES = 1 << 16;

    private final ObjectStore store;

    private final @Nullable Consumer<String> onSkipped;

    public BucketReader(ObjectStore store) {
        this(store, null);
    }

    /**
     * Creates a reader for an operator who accepts the loss of data.
     *
     * @param onSkipped if not null, the reader falls back from an unusable image or restore point
     *     to an older one, and passes a description of each loss
     */
    public BucketReader(ObjectStore store, @Nullable Consumer<String> onSkipped) {
        this.store = store;
        this.onSkipped = onSkipped;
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
                    .ifPresent(time ->
                            clusters.add(new StoredCluster(cluster, time, origin(cluster))));
        }
        return clusters;
    }

    /**
     * Returns the clusters with a history of their own, see {@link StoredCluster#current}. If there
     * are several, the operator must choose one.
     */
    public List<StoredCluster> currentClusters() {
        return StoredCluster.current(clusters());
    }

    /** A cluster whose plan is corrupt counts as an original, so a restore does not overlook it. */
    private @Nullable ClusterOrigin origin(String cluster) {
        ObjectInfo info =
                last(BucketLayout.restorePlan(cluster), RestorePlanKey.class).orElse(null);
        if (info == null) return null;
        return ifReadable(() -> restorePlan(cluster))
                .map(StoredRestorePlan::source)
                .map(source ->
                        new ClusterOrigin(
                                source.cluster(),
                                source.name(),
                                info.modified(),
                                hasDiverged(cluster, source)))
                .orElse(null);
    }

    private boolean hasDiverged(String cluster, StoredBackup source) {
        boolean uploaded = false;
        for (ShardGroupId group : groups(cluster)) {
            ObjectInfo own = restorePointInfo(cluster, group).orElse(null);
            if (own == null) continue;
            uploaded = true;
            Lsn restored = source.manifest(group).map(StoredManifest::lsn).orElse(Lsn.NONE);
            if (ifReadable(() -> Optional.of(manifest(own.key())))
                    .filter(each -> each.lsn().equals(restored))
                    .isEmpty()) return true;
        }
        if (!uploaded || source.name().equals(LATEST_STATE)) return false;
        return !source.manifests().stream()
                .allMatch(each ->
                        restorePointInfo(source.cluster(), each.group())
                                .filter(newest -> newest.key().equals(each.key()))
                                .isPresent());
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

    /** Returns the epochs that have any object, in ascending order. */
    public List<Epoch> epochs(String cluster, ShardGroupId group) {
        return directories(BucketLayout.groupPrefix(cluster, group), BucketLayout::decodeEpoch);
    }

    /** Returns the group's manifest with the highest epoch and serial. */
    public Optional<StoredManifest> restorePoint(String cluster, ShardGroupId group) {
        for (Epoch epoch : epochs(cluster, group).reversed()) {
            Optional<StoredManifest> found =
                    firstUsable(
                            newestFirst(
                                    BucketLayout.manifestsPrefix(cluster, group, epoch),
                                    ManifestKey.class),
                            this::usableManifest);
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    private StoredManifest usableManifest(String key) {
        StoredManifest manifest = manifest(key);
        if (onSkipped != null) {
            manifest.files().stream()
                    .filter(ManifestFile::isCatalog)
                    .forEach(catalog -> verify(catalog.object()));
        }
        return manifest;
    }

    /** Returns whether the group has a later manifest, usable or not. */
    public boolean isSuperseded(StoredManifest manifest) {
        return restorePointInfo(manifest.cluster(), manifest.group())
                .filter(newest -> !newest.key().equals(manifest.key()))
                .isPresent();
    }

    /** Returns whether a group has uploaded a checkpoint, usable or not. */
    public boolean hasRestorePoint(String cluster, ShardGroupId group) {
        return restorePointInfo(cluster, group).isPresent();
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
                .or(() -> findIn(restoreSource(cluster), each -> each.group().equals(group)));
    }

    private static Optional<StoredManifest> findIn(
            Optional<EncodedBackup> backup, Predicate<StoredManifest> matches) {
        return backup.flatMap(found -> found.manifests().filter(matches).findFirst());
    }

    /**
     * Reads the manifest with the given key, and its block lists. A lost list stays among the
     * {@link StoredManifest#unreadLists}. It is no error here, because many manifests share it, and
     * a restore can do without it.
     *
     * @throws ObjectStoreException MISSING if the manifest does not exist
     */
    public StoredManifest manifest(String key) {
        StoredManifest stored = read(key, StoredManifest::decode, StoredManifest::key);
        if (stored.unreadLists().isEmpty()) return stored;
        var listed = new ConcurrentLinkedQueue<ManifestBlock>();
        List<ManifestFile> lost = readBlockLists(stored.unreadLists(), listed::addAll);
        return stored.withListedBlocks(listed, lost);
    }

    /**
     * Reads block lists in parallel, and returns those that are missing or corrupt.
     *
     * @param blocks receives the content of each intact list, on several threads
     */
    public List<ManifestFile> readBlockLists(
            List<ManifestFile> lists, Consumer<List<ManifestBlock>> blocks) {
        Set<ManifestFile> lost = ConcurrentHashMap.newKeySet();
        ParallelTransfers.forEach(
                lists,
                list ->
                        ifReadable(() -> Optional.of(blockList(list)))
                                .ifPresentOrElse(blocks, () -> lost.add(list)));
        return lists.stream().filter(lost::contains).toList();
    }

    private List<ManifestBlock> blockList(ManifestFile list) {
        byte[] bytes = download(list.key());
        if (!BlockList.describe(bytes).equals(list.file()))
            throw corrupt(list.key(), "checksum mismatch");
        return ObjectCodec.decodeBlockList(bytes, store.locate(list.key()));
    }

    /**
     * Returns a manifest for a restore. If the manifest or one of its block lists is lost, falls
     * back to the copy in a restore plan or a backup. A sweep keeps a backup's files, but not the
     * objects of its manifests, and an import stores none.
     */
    public StoredManifest manifestOrCopy(String key) {
        StoredManifest stored;
        try {
            stored = manifest(key).withoutReadLists();
        } catch (ObjectStoreException failed) {
            if (!failed.isLostObject()) throw failed;
            return findCopy(key).orElseThrow(() -> failed);
        }
        if (stored.unreadLists().isEmpty()) return stored;
        return findCopy(key).filter(copy -> copy.unreadLists().isEmpty()).orElse(stored);
    }

    /** Returns a copy of a manifest, preferably one that contains all blocks. */
    private Optional<StoredManifest> findCopy(String key) {
        var holders = new ArrayList<Supplier<Optional<EncodedBackup>>>();
        for (String cluster : clusterIds()) {
            holders.add(() -> restoreSource(cluster));
        }
        if (BucketLayout.parse(key).orElse(null) instanceof ManifestKey parsed) {
            for (String name : backupNames(parsed.cluster())) {
                holders.add(() -> encodedBackup(parsed.cluster(), name));
            }
        }
        StoredManifest incomplete = null;
        for (Supplier<Optional<EncodedBackup>> holder : holders) {
            StoredManifest copy =
                    ifReadable(() -> findIn(holder.get(), each -> each.key().equals(key)))
                            .orElse(null);
            if (copy == null) continue;
            if (copy.unreadLists().isEmpty()) return Optional.of(copy);
            incomplete = copy;
        }

        return Optional.ofNullable(incomplete);
    }

    private static <T> Optional<T> ifReadable(Supplier<Optional<T>> read) {
        try {
            return read.get();
        } catch (ObjectStoreException failed) {
            if (!failed.isLostObject()) throw failed;
            return Optional.empty();
        }
    }

    /** Returns the readable images after a version, oldest first. The stream reads them lazily. */
    public Stream<StoredImage> imagesAfter(String cluster, long metaEpoch) {
        String after = BucketLayout.image(cluster, metaEpoch);
        return newestFirst(BucketLayout.imagesPrefix(cluster), ImageKey.class)
                .map(ObjectInfo::key)
                .filter(key -> key.compareTo(after) > 0)
                .toList()
                .reversed()
                .stream()
                .flatMap(this::readableImage);
    }

    /** Returns the readable images that precede one, newest first. Each is read on demand. */
    public Stream<StoredImage> imagesBefore(StoredImage image) {
        return newestFirst(BucketLayout.imagesPrefix(image.cluster()), ImageKey.class)
                .map(ObjectInfo::key)
                .filter(key -> key.compareTo(image.key()) < 0)
                .flatMap(this::readableImage);
    }

    private Stream<StoredImage> readableImage(String key) {
        return ifReadable(() -> Optional.of(read(key, StoredImage::decode, StoredImage::key)))
                .stream();
    }

    public Optional<StoredImage> newestImage(String cluster) {
        return firstUsable(
                newestFirst(BucketLayout.imagesPrefix(cluster), ImageKey.class),
                key -> read(key, StoredImage::decode, StoredImage::key));
    }

    private <T> Optional<T> firstUsable(Stream<ObjectInfo> candidates, Function<String, T> read) {
        for (Iterator<ObjectInfo> each = candidates.iterator(); each.hasNext(); ) {
            String key = each.next().key();
            try {
                return Optional.of(read.apply(key));
            } catch (ObjectStoreException failed) {
                if (onSkipped == null || !failed.isLostObject()) throw failed;
                onSkipped.accept(
                        "the changes that only "
                                + store.locate(key)
                                + " has, because it is corrupt or lacks its catalog");
            }
        }
        return Optional.empty();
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
                        .or(() -> restoreSource(cluster).map(EncodedBackup::image))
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
                store.locate(BucketLayout.clusterPrefix(cluster))
                        + " has checkpoints, but no image or no usable checkpoint"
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

    /** Like {@link #backup}, but leaves the manifests encoded. */
    public Optional<EncodedBackup> encodedBackup(String cluster, String name) {
        return readIfExists(
                BucketLayout.backup(cluster, name), ObjectCodec::splitBackup, EncodedBackup::key);
    }

    /** Returns the manifests of a cluster's backups. The stream decodes one manifest at a time. */
    public Stream<StoredManifest> backupManifests(String cluster) {
        return backupNames(cluster).stream()
                .flatMap(name -> encodedBackup(cluster, name).stream())
                .flatMap(EncodedBackup::manifests);
    }

    /** Returns a cluster, and the clusters that it was restored from. */
    public Set<String> withSources(String cluster) {
        var clusters = new LinkedHashSet<String>();
        Optional<String> next = Optional.of(cluster);
        while (next.isPresent() && clusters.add(next.get()))
            next = restoreSource(next.get()).map(EncodedBackup::cluster);
        return clusters;
    }

    /** Returns the source in a cluster's restore plan, if the cluster was restored. */
    public Optional<EncodedBackup> restoreSource(String cluster) {
        return readIfExists(
                        BucketLayout.restorePlan(cluster),
                        ObjectCodec::splitRestorePlan,
                        plan -> BucketLayout.restorePlan(plan.cluster()))
                .map(ObjectCodec.EncodedPlan::source);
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
        List<ChecksummedRange> ranges = object.ranges();
        int next = 0;
        boolean matches = true;
        var buffer = new byte[Math.clamp(object.bytes(), 1, BUFFER_BYTES)];
        long length = 0;
        try (InputStream in = store.get(object.key(), 0)) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                for (; next < ranges.size(); next++) {
                    ChecksummedRange range = ranges.get(next);
                    long end = range.offset() + range.bytes() - length;
                    int from = Math.clamp(range.offset() - length, 0, read);
                    crc.update(buffer, from, Math.clamp(end, from, read) - from);
                    if (end > read) break;
                    matches &= (int) crc.getValue() == range.crc32();
                    crc.reset();
                }
                length += read;
            }
        } catch (IOException failure) {
            throw unavailable(object.key(), failure);
        }
        if (length != object.bytes()) {
            throw corrupt(object.key(), "it has " + length + " bytes instead of " + object.bytes());
        }
        if (!matches) {
            throw corrupt(object.key(), "checksum mismatch");
        }
    }

    /** Returns the keys that have no object, sorted. It lists each of their directories once. */
    public Set<String> missingKeys(List<String> keys) {
        var missing = new TreeSet<>(keys);
        var listed = new HashSet<String>();
        for (String key : keys) {
            String prefix = key.substring(0, key.lastIndexOf('/') + 1);
            if (listed.add(prefix)) store.scan(prefix, info -> missing.remove(info.key()));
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
        return newestFirst(prefix, kind).findFirst();
    }

    private Stream<ObjectInfo> newestFirst(String prefix, Class<? extends BucketKey> kind) {
        return store.list(prefix).reversed().stream()
                .filter(info ->
                        BucketLayout.parse(info.key()).filter(kind::isInstance).isPresent());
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
        T decoded = decode.apply(download(key), store.locate(key));
        String expected = keyOf.apply(decoded);
        if (!expected.equals(key)) throw corrupt(key, "it was written as " + expected);
        return decoded;
    }

    private byte[] download(String key) {
        try (InputStream in = store.get(key, 0)) {
            return in.readNBytes(OBJECT_BYTES_MAX);
        } catch (IOException failure) {
            throw unavailable(key, failure);
        }
    }

    private ObjectStoreException corrupt(String key, String reason) {
        return ObjectCodec.corrupt(store.locate(key), reason, null);
    }

    private ObjectStoreException unavailable(String key, IOException failure) {
        return new ObjectStoreException(
                StoreFailure.UNAVAILABLE,
                "cannot read "
                        + store.locate(key)
                        + ": "
                        + IoErrors.describe(failure)
                        + "; try again",
                failure);
    }
}
