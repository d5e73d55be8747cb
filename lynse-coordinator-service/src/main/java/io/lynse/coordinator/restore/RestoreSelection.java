package io.lynse.coordinator.restore;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.restore.RestoreDecision.Cause;
import io.lynse.coordinator.restore.RestoreDecision.Loss;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.ObjectStore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The checkpoints and the image that a new cluster restores.
 *
 * @param losses describes what the restore leaves out
 * @param dropped describes the collections that were dropped after a checkpoint or the image
 */
public record RestoreSelection(
        StoredBackup state, ClusterImage image, List<String> losses, List<String> dropped) {
    /**
     * Reads the catalogs of a state's checkpoints, and applies {@link RestoreDecision}. Blocks.
     *
     * @param skipped describes the unusable objects that the selection of the state has skipped
     */
    public static RestoreSelection read(
            ObjectStore store, StoredBackup selected, List<String> skipped) {
        StoredImage stored = Objects.requireNonNull(selected.image());
        ClusterImage image = decode(store, stored);
        var sources = new RestoreSources(store);
        boolean imageIsSuperseded = !skipped.isEmpty() && sources.isSuperseded(stored);
        var losses = new LinkedHashSet<Loss>();
        var manifests = new ArrayList<StoredManifest>();
        var catalogs = new HashMap<ShardGroupId, CheckpointCatalog>();
        var older = new ArrayList<ShardGroupId>();
        for (StoredManifest newest : selected.manifests()) {
            ShardGroupId group = newest.group();
            StoredManifest manifest = newest;
            CheckpointCatalog catalog = CheckpointCatalog.read(store, newest);
            losses.addAll(RestoreDecision.newerThanImage(image, group, catalog));
            Predicate<CheckpointCatalog> usable =
                    each ->
                            imageIsSuperseded
                                    ? !RestoreDecision.reflectsLaterMetadata(image, each)
                                    : RestoreDecision.newerThanImage(image, group, each).isEmpty();
            boolean fellBack = !skipped.isEmpty() && new BucketReader(store).isSuperseded(newest);
            if (fellBack)
                usable =
                        usable.and(
                                each -> !hasAbandonedTarget(store, stored.cluster(), image, each));
            if (!usable.test(catalog)) {
                manifest =
                        newestUsable(store, newest, usable)
                                .orElseGet(() -> newest.completeAtMostUntil(stored.created()));
                catalog = CheckpointCatalog.read(store, manifest);
            }
            if (fellBack || !manifest.key().equals(newest.key())) older.add(group);
            manifests.add(manifest);
            catalogs.put(group, catalog);
        }
        LateDrops late = LateDrops.of(image, catalogs, earlierDefinitions(store, stored));
        RestoreDecision decision = RestoreDecision.of(late.image(), catalogs);
        losses.addAll(decision.losses());
        for (ShardGroupId group : older)
            losses.addAll(RestoreDecision.ofGroup(decision.image(), group, Cause.OLDER_CHECKPOINT));
        return new RestoreSelection(
                new StoredBackup(
                        selected.cluster(), selected.name(), selected.created(), stored, manifests),
                RestoreDecision.withNewerIds(
                        decision.image(), image.nextCollectionId(), catalogs.values()),
                Stream.of(
                                skipped.stream(),
                                losses.stream().map(Loss::describe),
                                groupsAfterImage(store, selected, image))
                        .flatMap(Function.identity())
                        .toList(),
                Stream.concat(
                                late.notices().stream(),
                                LateDrops.afterImage(decision.image(), catalogs).stream())
                        .toList());
    }

    /** Describes the groups that have uploaded a checkpoint before any stored image listed them. */
    private static Stream<String> groupsAfterImage(
            ObjectStore store, StoredBackup selected, ClusterImage image) {
        if (!selected.name().equals(BucketReader.LATEST_STATE)) return Stream.empty();
        var reader = new BucketReader(store);
        return reader.groups(selected.cluster()).stream()
                .filter(group -> !image.groups().containsKey(group))
                .filter(group -> reader.hasRestorePoint(selected.cluster(), group))
                .map(group ->
                        "the data of shard group "
                                + group
                                + ", which was added after the restored metadata was uploaded");
    }

    /**
     * Returns a lookup that reads the earlier images on demand, newest first, and each only once.
     */
    private static Function<CollectionId, Optional<CollectionImage>> earlierDefinitions(
            ObjectStore store, StoredImage stored) {
        Iterator<StoredImage> images = new BucketReader(store).imagesBefore(stored).iterator();
        var found = new HashMap<CollectionId, CollectionImage>();
        return id -> {
            while (!found.containsKey(id) && images.hasNext()) {
                for (CollectionImage each : decode(store, images.next()).collections().values())
                    found.putIfAbsent(each.id(), each);
            }
            return Optional.ofNullable(found.get(id));
        };
    }

    private static Optional<StoredManifest> newestUsable(
            ObjectStore store, StoredManifest unusable, Predicate<CheckpointCatalog> usable) {
        return new RestoreSources(store)
                .newestBefore(unusable, each -> usable.test(CheckpointCatalog.read(store, each)));
    }

    /**
     * Returns whether a shard looks complete, but is open from a switch that was abandoned and
     * repeated. After a resharding has ended, only the earlier images have the version of its
     * switch.
     */
    private static boolean hasAbandonedTarget(
            ObjectStore store, String cluster, ClusterImage image, CheckpointCatalog catalog) {
        for (CollectionImage collection : image.collections().values()) {
            Resharding running = collection.resharding();
            CollectionId id = running == null ? collection.id() : running.source().id();
            CollectionAccess access = catalog.accessOf(id);
            if (id.value() <= collection.origin().value() || !access.acceptsWrites()) continue;
            Optional<CollectionImage> switched =
                    new BucketReader(store)
                            .imagesAfter(cluster, access.version())
                            .flatMap(each -> decode(store, each).collection(id).stream())
                            .findFirst();
            if (switched.isPresent() && IncompleteShards.isIncomplete(switched.get(), access))
                return true;
        }
        return false;
    }

    private static ClusterImage decode(ObjectStore store, StoredImage stored) {
        try {
            return ImageWire.fromBytes(stored.content());
        } catch (IllegalArgumentException invalid) {
            throw new ConfigException(
                    "the object "
                            + store.locate(stored.key())
                            + " is corrupt ("
                            + invalid.getMessage()
                            + "); restore a backup");
        }
    }
}
