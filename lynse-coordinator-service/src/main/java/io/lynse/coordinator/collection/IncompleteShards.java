package io.lynse.coordinator.collection;

import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Decides whether a shard has lost the rows that it received before a switch.
 *
 * <p>A collection's first generation starts empty, so each earlier state of a shard is complete up
 * to its time. A later generation receives rows of any age. If a group returns to a state from
 * before the switch, its shard is incomplete, and must not be opened or created empty.
 */
public final class IncompleteShards {
    private IncompleteShards() {}

    /** Returns whether the collection's current generation has replaced another one. */
    public static boolean isSwitched(CollectionImage collection) {
        return !collection.id().equals(collection.origin());
    }

    /** Returns whether a shard of the current generation with this access is incomplete. */
    public static boolean isIncomplete(CollectionImage collection, CollectionAccess access) {
        if (!isSwitched(collection)) return false;
        if (!isFilled(access)) return true;
        if (collection.isLoaded()) return access.equals(CollectionAccess.INITIAL);
        // An abandoned switch leaves the target open, without the source's later writes.
        Resharding resharding = collection.resharding();
        return resharding != null
                && resharding.isSwitched()
                && !access.equals(CollectionAccess.INITIAL)
                && access.version() < resharding.version();
    }

    /** Returns whether a generation that precedes the current one has rows of this collection. */
    public static boolean isUsableSource(
            CollectionImage collection, CollectionId id, CollectionAccess access) {
        return !collection.isLoaded()
                && isFilled(access)
                && (id.value() >= collection.origin().value() || access.version() > 0);
    }

    /** Returns whether a shard would serve requests, or become a source, although it lacks rows. */
    public static boolean mustClose(
            CollectionImage collection, CollectionId id, CollectionAccess access) {
        if (!isFilled(access)) return false;
        return id.equals(collection.id())
                ? isIncomplete(collection, access)
                : !collection.isLoaded() && !isUsableSource(collection, id, access);
    }

    /** Returns the groups whose shards of the current generation are incomplete. */
    public static List<ShardGroupId> groups(
            CollectionImage collection,
            BiFunction<ShardGroupId, CollectionId, CollectionAccess> access) {
        return collection.table().groups().stream()
                .filter(group -> isIncomplete(collection, access.apply(group, collection.id())))
                .toList();
    }

    /** Returns the collections of which a group has an incomplete shard. */
    public static List<CollectionImage> in(
            ClusterImage image, ShardGroupId group, GroupCatalog catalog) {
        return image.catalog().switched().stream()
                .filter(collection -> collection.table().groups().contains(group))
                .filter(collection -> isIncomplete(collection, catalog.accessOf(collection.id())))
                .toList();
    }

    /** Returns the generation from which an incomplete shard can be copied again without a loss. */
    public static Optional<Generation> source(
            CollectionImage collection,
            BiFunction<ShardGroupId, CollectionId, CollectionAccess> access) {
        Resharding resharding = collection.resharding();
        if (resharding == null || !resharding.isSwitched()) return Optional.empty();
        Generation source = resharding.source();
        return source.table().groups().stream()
                        .allMatch(group ->
                                isUsableSource(
                                        collection, source.id(), access.apply(group, source.id())))
                ? Optional.of(source)
                : Optional.empty();
    }

    /** Returns a group's earlier generations with the collection's name, oldest first. */
    public static List<CollectionId> oldShards(CollectionImage collection, GroupCatalog catalog) {
        return catalog.collections().stream()
                .filter(info -> info.name().equals(collection.name()))
                .map(CollectionInfo::id)
                .filter(id -> id.value() < collection.id().value())
                .filter(id -> isFilled(catalog.accessOf(id)))
                .sorted(Comparator.comparingLong(CollectionId::value))
                .toList();
    }

    /**
     * Returns the access of an incomplete shard during its repair. The next version opens the
     * shard, so a delayed repair can never close or overwrite a shard that accepts clients' writes.
     */
    public static CollectionAccess duringRepair(
            CollectionImage collection, CollectionAccess access) {
        if (collection.isLoaded()) return new CollectionAccess(Mode.RECEIVING, access.version());
        Resharding resharding = collection.resharding();
        long beforeSwitch =
                resharding != null && resharding.isSwitched() ? resharding.version() - 1 : 1;
        return new CollectionAccess(Mode.RECEIVING, Math.max(beforeSwitch, access.version()));
    }

    /** Returns whether a shard exists, and is not still receiving its rows. */
    public static boolean isFilled(CollectionAccess access) {
        return !access.equals(CollectionAccess.MISSING) && access.mode() != Mode.RECEIVING;
    }
}
