package io.lynse.coordinator.collection;

import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;

import java.util.Comparator;
import java.util.List;

/**
 * Finds the shards that the metadata neither lists nor has dropped, for example after the owners
 * were restored from a backup. Such a shard may have acknowledged rows, so only an operator deletes
 * it.
 */
final class UnknownShards {
    private UnknownShards() {}

    /**
     * Returns a group's unknown shards in the order of their ids.
     *
     * @param image must be confirmed after the listing, or a new collection can appear unknown
     */
    static List<CollectionInfo> in(ClusterImage image, ShardGroupId group, GroupCatalog catalog) {

        // The repair of an incomplete shard needs these shards, even without a drop record.
        List<CollectionId> oldShards =
                IncompleteShards.in(image, group, catalog).stream()
                        .flatMap(each -> IncompleteShards.oldShards(each, catalog).stream())
                        .toList();
        return catalog.collections().stream()
                .filter(shard ->
                        image.catalog()
                                .byGeneration(shard.id())
                                .map(listed -> !belongsTo(listed, group, shard))
                                .orElseGet(() ->
                                        !image.isDropped(shard.id())
                                                && !oldShards.contains(shard.id())))
                .sorted(Comparator.comparingLong(shard -> shard.id().value()))
                .toList();
    }

    private static boolean belongsTo(
            CollectionImage collection, ShardGroupId group, CollectionInfo shard) {
        return shard.name().visible().equals(collection.name().visible())
                && collection.generations().stream()
                        .filter(generation -> generation.id().equals(shard.id()))
                        .anyMatch(generation -> generation.table().groups().contains(group));
    }

    /** Lowers the id limit of a database's drop, so that the drop spares the unknown shards. */
    static long dropLimit(List<CollectionInfo> unknown, String database, long idLimit) {
        return unknown.stream()
                .filter(shard -> shard.name().database().equals(database))
                .mapToLong(shard -> shard.id().value())
                .reduce(idLimit, Math::min);
    }
}
