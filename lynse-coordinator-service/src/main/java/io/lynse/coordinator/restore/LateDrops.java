package io.lynse.coordinator.restore;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.RestoredImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Keeps the collections that were dropped after a checkpoint. The writes that made such a
 * collection obsolete, such as the copy to its successor, may be missing from the restore.
 *
 * @param image the image with the kept collections
 * @param notices one line for each such collection, with its outcome
 */
record LateDrops(ClusterImage image, List<String> notices) {
    LateDrops {
        notices = List.copyOf(notices);
    }

    /**
     * Decides each late drop.
     *
     * @param definitions returns the last stored definition of the collection whose current
     *     generation had an id
     */
    static LateDrops of(
            ClusterImage stored,
            Map<ShardGroupId, CheckpointCatalog> checkpoints,
            Function<CollectionId, Optional<CollectionImage>> definitions) {
        ClusterImage image = stored;
        var notices = new LinkedHashMap<CollectionName, String>();
        for (var shard : droppedShards(stored, checkpoints).entrySet()) {
            CollectionId id = shard.getKey();
            CollectionName name = shard.getValue();
            if (notices.containsKey(name)) continue;
            CollectionImage definition = definitions.apply(id).orElse(null);
            boolean hidden = definition != null && definition.name().isHidden();
            // An abandoned load has only copies.
            if (hidden && !showsLoadSwitch(id, checkpoints)) continue;
            String outcome;
            if (hasStoredSuccessor(image, name, checkpoints)) {
                outcome =
                        "It stays dropped, because a checkpoint has a newer collection of that"
                                + " name";
            } else if (definition != null && !hidden && isWhole(definition, checkpoints)) {
                image = RestoredImage.withCollection(image, definition);
                outcome = "It is restored without its aliases. Drop it again if it is obsolete";
            } else if (image.recordsDrops() && image.collection(name) == null) {
                image = image.withDrops(image.drops().without(filledShards(name, checkpoints)));
                outcome =
                        "It cannot be restored whole. Its shards are kept, and reported as"
                                + " shard_unknown";
            } else {
                outcome = "It stays dropped, because it cannot be restored whole";
            }
            notices.put(name, "collection " + name + " was dropped after a checkpoint. " + outcome);
        }
        return new LateDrops(image, List.copyOf(notices.values()));
    }

    /** Names the listed collections that a checkpoint has dropped, because the image is older. */
    static List<String> afterImage(
            ClusterImage image, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        return image.visibleCollections().stream()
                .filter(each -> !IncompleteShards.isSwitched(each))
                .filter(each ->
                        checkpoints.values().stream()
                                .anyMatch(catalog -> catalog.hasDropped(each.id())))
                .map(each ->
                        "collection "
                                + each.name()
                                + " was dropped after the stored metadata. Its requests"
                                + " fail until you drop it again")
                .toList();
    }

    /** Returns the dropped generations that a checkpoint still serves, newest first. */
    private static Map<CollectionId, CollectionName> droppedShards(
            ClusterImage image, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        var dropped =
                new TreeMap<CollectionId, CollectionName>(
                        Comparator.comparingLong(CollectionId::value).reversed());
        Set<CollectionId> listed = image.generationIds();
        for (CheckpointCatalog catalog : checkpoints.values()) {
            catalog.shards()
                    .forEach((id, shard) -> {
                        if (listed.contains(id)
                                || !image.isDropped(id)
                                || !shard.access().acceptsReads()) return;
                        // The other generations of a listed collection belong to a
                        // resharding or a load.
                        CollectionImage current = image.collection(shard.name());
                        if (current == null
                                || (!IncompleteShards.isSwitched(current)
                                        && current.id().value() > id.value()))
                            dropped.put(id, shard.name());
                    });
        }
        return dropped;
    }

    private static boolean showsLoadSwitch(
            CollectionId id, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        return checkpoints.values().stream()
                .anyMatch(catalog ->
                        catalog.accessOf(id).version() > CollectionAccess.LOADED.version());
    }

    /** Returns all filled generations of a name. Checkpoints can be on either side of a switch. */
    private static Set<CollectionId> filledShards(
            CollectionName name, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        return checkpoints.values().stream()
                .flatMap(catalog -> catalog.shards().entrySet().stream())
                .filter(shard -> shard.getValue().name().equals(name))
                .filter(shard -> IncompleteShards.isFilled(shard.getValue().access()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static boolean hasStoredSuccessor(
            ClusterImage image,
            CollectionName name,
            Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        return image.collections().values().stream()
                .filter(each -> each.name().visible().equals(name))
                .flatMap(each -> each.generations().stream())
                .anyMatch(generation ->
                        checkpoints.values().stream()
                                .anyMatch(
                                        catalog -> catalog.shards().containsKey(generation.id())));
    }

    /** Returns whether each shard has every write before its checkpoint. */
    private static boolean isWhole(
            CollectionImage collection, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        for (ShardGroupId group : collection.table().groups()) {
            CheckpointCatalog catalog = checkpoints.getOrDefault(group, CheckpointCatalog.EMPTY);
            CollectionAccess access = catalog.accessOf(collection.id());
            if (IncompleteShards.isIncomplete(collection, access)
                    || (catalog.wasCreated().test(collection.id()) && !access.acceptsWrites()))
                return false;
        }
        return true;
    }
}
