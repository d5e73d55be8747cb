package io.lynse.objectstore.restore;

import io.lynse.error.LynseException;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the state that an empty node or cluster restores. All methods block. */
public final class RestoreSources {
    private static final int OLDER_MANIFESTS_MAX = 100;

    private final ObjectStore store;
    private final BucketReader reader;
    private final boolean lossAccepted;
    private final Set<String> skipped = new LinkedHashSet<>();

    public RestoreSources(ObjectStore store) {
        this(store, false);
    }

    /**
     * @param lossAccepted whether an older image or checkpoint may replace an unusable one, and
     *     whether objects may be lost
     */
    public RestoreSources(ObjectStore store, boolean lossAccepted) {
        this.store = store;
        this.reader = new BucketReader(store, lossAccepted ? skipped::add : null);
        this.lossAccepted = lossAccepted;
    }

    /** Describes the images and checkpoints that {@link #select} has skipped. */
    public List<String> skipped() {
        return List.copyOf(skipped);
    }

    /**
     * Checks that the store has every object of the state, unless the loss is accepted.
     *
     * @throws ObjectStoreException otherwise
     */
    public void requireComplete(StoredBackup state) {
        if (lossAccepted) return;
        List<LostObjects.LostObject> lost =
                state.manifests().stream()
                        .flatMap(each -> LostObjects.find(store, each).stream())
                        .toList();
        if (!lost.isEmpty()) throw LostObjects.refusal(lost);
    }

    /** Returns the message for a restore flag on a node without an object store. */
    public static String noStoreMessage() {
        return "--restore-from-bucket and --restore-from-backup need an object store; set"
                + " storage.s3_bucket (--storage-s3-bucket) or storage.object_store_dir"
                + " (--storage-object-store-dir)";
    }

    /** Returns the message for empty nodes beside a prefix in which these clusters have data. */
    public String usedPrefixMessage(List<StoredCluster> clusters) {
        return "the data directory is empty, but "
                + store.locate("")
                + " already has the data of "
                + describe(clusters)
                + ". To restore that data, start every node with `lynse server"
                + " --restore-from-bucket` (or add the flag to `lynse serve`). To start without it,"
                + " choose another prefix with storage.s3_prefix";
    }

    static String describe(List<StoredCluster> clusters) {
        return clusters.stream()
                .map(each ->
                        "cluster " + each.cluster() + " (last upload " + each.lastUpload() + ")")
                .collect(Collectors.joining(", "));
    }

    /**
     * Returns the state to restore.
     *
     * @param backup empty for the newest state; otherwise {@code NAME}, {@code CLUSTER/NAME}, or
     *     {@code CLUSTER/latest} for the newest state of one cluster
     * @throws ObjectStoreException if the state does not exist, is ambiguous or cannot be read
     */
    public StoredBackup select(String backup, Instant now) {
        if (backup.isEmpty()) return newest(now);
        int slash = backup.indexOf('/');
        String name = backup.substring(slash + 1);
        try {
            BucketLayout.requireBackupName(name);
        } catch (LynseException invalid) {
            throw refused("--restore-from-backup: " + invalid.error().message());
        }
        List<String> all = reader.clusterIds();
        List<String> clusters =
                all.stream()
                        .filter(each -> slash < 0 || each.equals(backup.substring(0, slash)))
                        .toList();
        List<StoredBackup> found =
                clusters.stream()
                        .flatMap(cluster ->
                                reader
                                        .backup(cluster, name)
                                        .or(() ->
                                                slash >= 0 && name.equals(BucketReader.LATEST_STATE)
                                                        ? latestState(cluster, now)
                                                        : Optional.empty())
                                        .stream())
                        .toList();
        if (found.size() == 1) return found.getFirst();
        if (found.isEmpty()) {
            List<String> names =
                    all.stream()
                            .flatMap(cluster ->
                                    reader.backupNames(cluster).stream()
                                            .map(each -> cluster + "/" + each))
                            .toList();
            throw refused(
                    store.locate("")
                            + " has no backup '"
                            + backup
                            + "'; its backups are "
                            + names
                            + ". Check the name, the bucket and the prefix");
        }
        throw refused(
                "several clusters in "
                        + store.locate("")
                        + " have a backup '"
                        + name
                        + "'; pass one of "
                        + found.stream().map(each -> each.cluster() + "/" + name).toList()
                        + " to --restore-from-backup");
    }

    private StoredBackup newest(Instant now) {
        List<StoredCluster> current = reader.currentClusters();
        if (current.size() > 1) throw refused(choices(current));
        return current.stream()
                .findFirst()
                .flatMap(only -> latestState(only.cluster(), now))
                .orElseThrow(() ->
                        refused(
                                store.locate("")
                                        + " has nothing to restore; check the bucket and"
                                        + " the prefix, or remove --restore-from-bucket to"
                                        + " start without data"));
    }

    private Optional<StoredBackup> latestState(String cluster, Instant now) {
        try {
            return reader.latestState(cluster, now);
        } catch (ObjectStoreException failed) {
            if (lossAccepted || failed.failure() != StoreFailure.CORRUPT) throw failed;
            throw new ObjectStoreException(
                    failed.failure(),
                    failed.getMessage()
                            + ". To restore an older state instead, repeat the command with"
                            + " --accept-data-loss",
                    failed);
        }
    }

    private String choices(List<StoredCluster> current) {
        return store.locate("")
                + " has several histories, and cannot show which one is production's and which one"
                + " is a drill's. Nothing was restored. Replace --restore-from-bucket with"
                + " --restore-from-backup CLUSTER/latest: "
                + current.stream().map(RestoreSources::choice).collect(Collectors.joining("; "));
    }

    private static String choice(StoredCluster each) {
        StoredCluster.ClusterOrigin origin = each.origin();
        String history;
        if (origin == null) {
            history = "the original";
        } else if (origin.backup().equals(BucketReader.LATEST_STATE)) {
            history =
                    "restored at %s from the newest state of %s, with later writes of its own; choose it if that restore replaced production"
                            .formatted(origin.restored(), origin.source());
        } else {
            history =
                    "restored at %s from the backup %s of %s, without that cluster's later writes"
                            .formatted(origin.restored(), origin.backup(), origin.source());
        }
        return "`--restore-from-backup %s/latest` restores cluster %s (last upload %s, %s)"
                .formatted(each.cluster(), each.cluster(), each.lastUpload(), history);
    }

    /** Returns whether the store has a later image of the same cluster, usable or not. */
    public boolean isSuperseded(StoredImage image) {
        return store.list(BucketLayout.imagesPrefix(image.cluster())).stream()
                .map(ObjectStore.ObjectInfo::key)
                .anyMatch(key ->
                        key.compareTo(image.key()) > 0 && BucketLayout.parse(key).isPresent());
    }

    /**
     * Returns the group's newest manifest that precedes the given one and meets a condition. Skips
     * a manifest if it, or an object that the condition reads, is corrupt or missing.
     */
    public Optional<StoredManifest> newestBefore(
            StoredManifest newest, Predicate<StoredManifest> condition) {
        List<String> keys =
                store
                        .list(BucketLayout.groupPrefix(newest.cluster(), newest.group()))
                        .reversed()
                        .stream()
                        .map(ObjectStore.ObjectInfo::key)
                        .filter(key -> key.compareTo(newest.key()) < 0)
                        .filter(key -> BucketLayout.parse(key).orElse(null) instanceof ManifestKey)
                        .limit(OLDER_MANIFESTS_MAX)
                        .toList();
        for (String key : keys) {
            try {
                StoredManifest manifest = reader.manifest(key);
                if (condition.test(manifest)) return Optional.of(manifest);
            } catch (ObjectStoreException failed) {
                if (!failed.isLostObject()) throw failed;
            }
        }
        return Optional.empty();
    }

    private static ObjectStoreException refused(String message) {
        return new ObjectStoreException(StoreFailure.MISCONFIGURED, message, null);
    }
}
