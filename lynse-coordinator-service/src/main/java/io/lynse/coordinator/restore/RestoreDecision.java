package io.lynse.coordinator.restore;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.metadata.RestoredImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Combines an image with checkpoints of different ages, and names what the result lacks.
 *
 * <p>A stored image can predate a switch that some checkpoints include. An open shard of the target
 * may have clients' writes, so the restore completes that switch. The leader then copies only the
 * {@linkplain IncompleteShards incomplete shards} again. This is also right if the switch never
 * happened: a target is opened only when it has every write of the sealed source, and the source
 * accepts no further write before it gets a later version.
 *
 * @param image the stored image with the completed switches
 * @param losses the losses that an operator must accept
 */
public record RestoreDecision(ClusterImage image, List<Loss> losses) {
    public enum Cause {
        /** The image lacks a generation that may have clients' writes. */
        NEWER_THAN_IMAGE,
        /** A checkpoint predates a switch, and the shard cannot be copied again. */
        INCOMPLETE_SHARD,
        NO_CHECKPOINT,
        /** An earlier checkpoint replaces the group's newest one. */
        OLDER_CHECKPOINT
    }

    /** What one group lacks of one collection. */
    public record Loss(CollectionName collection, ShardGroupId group, Cause cause) {
        public String describe() {
            String what =
                    switch (cause) {
                        case NEWER_THAN_IMAGE ->
                                "the writes to collection %s since it was created, resharded or"
                                        + " replaced, because the stored metadata is older";
                        case INCOMPLETE_SHARD ->
                                "rows of any age of collection %s, because the checkpoint lacks its"
                                        + " complete shard. The shard rejects requests until it is"
                                        + " repaired";
                        case NO_CHECKPOINT ->
                                "all data of collection %s, because the group has no checkpoint";
                        case OLDER_CHECKPOINT ->
                                "the writes to collection %s after the group's complete_until,"
                                        + " because its newest checkpoint is not usable";
                    };
            return "shard group " + group + ": " + what.formatted(collection);
        }
    }

    public RestoreDecision {
        losses = List.copyOf(losses);
    }

    /**
     * Decides a restore.
     *
     * @param checkpoints has no entry for a group without a checkpoint
     */
    public static RestoreDecision of(
            ClusterImage stored, Map<ShardGroupId, CheckpointCatalog> checkpoints) {
        Function<ShardGroupId, CheckpointCatalog> catalogs =
                group -> checkpoints.getOrDefault(group, CheckpointCatalog.EMPTY);
        ClusterImage image = stored;
        for (CollectionImage collection : stored.collections().values()) {
            Resharding running = collection.resharding();
            OptionalLong version =
                    running == null ? OptionalLong.empty() : switchVersion(running, catalogs);
            if (version.isPresent())
                image = RestoredImage.withSwitch(image, collection, version.getAsLong());
        }
        RestoreDecision loaded = RestoredLoads.complete(stored, image, catalogs);
        image = loaded.image();
        var losses = new ArrayList<>(loaded.losses());
        for (ShardGroupId group : image.groups().keySet()) {
            losses.addAll(
                    checkpoints.containsKey(group)
                            ? newerThanImage(stored, group, catalogs.apply(group))
                            : ofGroup(image, group, Cause.NO_CHECKPOINT));
        }
        BiFunction<ShardGroupId, CollectionId, CollectionAccess> access =
                (group, id) -> catalogs.apply(group).accessOf(id);
        for (CollectionImage collection : image.collections().values()) {
            if (IncompleteShards.source(collection, access).isPresent()) continue;
            for (ShardGroupId group : IncompleteShards.groups(collection, access))
                losses.add(new Loss(collection.name(), group, Cause.INCOMPLETE_SHARD));
        }
        return new RestoreDecision(image, losses);
    }

    /** Returns the version of a switch that the image lacks, and that no checkpoint disproves. */
    private static OptionalLong switchVersion(
            Resharding running, Function<ShardGroupId, CheckpointCatalog> catalogs) {
        if (running.isSwitched() || running.phase() == Phase.CANCELLING)
            return OptionalLong.empty();
        long newest = running.version();
        for (Generation generation : List.of(running.source(), running.target())) {
            for (ShardGroupId group : generation.table().groups())
                newest =
                        Math.max(newest, catalogs.apply(group).accessOf(generation.id()).version());
        }
        var opened = new CollectionAccess(Mode.OPEN, newest);
        CollectionId target = running.target().id();
        List<CheckpointCatalog> targets =
                running.target().table().groups().stream().map(catalogs).toList();
        return targets.stream().anyMatch(each -> each.accessOf(target).equals(opened))
                        && targets.stream().noneMatch(each -> each.hasDropped(target))
                ? OptionalLong.of(newest)
                : OptionalLong.empty();
    }

    /** Names the shards that have no routing table. A receiving shard has only copies. */
    static List<Loss> newerThanImage(
            ClusterImage image, ShardGroupId group, CheckpointCatalog catalog) {
        return catalog.shards().entrySet().stream()
                .filter(each -> each.getKey().value() >= image.nextCollectionId())
                .filter(each -> IncompleteShards.isFilled(each.getValue().access()))
                .sorted(Comparator.comparingLong(each -> each.getKey().value()))
                .map(each -> new Loss(each.getValue().name(), group, Cause.NEWER_THAN_IMAGE))
                .distinct()
                .toList();
    }

    /**
     * Returns whether a checkpoint has a change that later metadata has decided. If the newest
     * images are lost, whole reshardings can lie between, and the group may have dropped their
     * generations.
     */
    static boolean reflectsLaterMetadata(ClusterImage image, CheckpointCatalog catalog) {
        return catalog.nextCollectionId() > image.nextCollectionId()
                || catalog.shards().values().stream()
                        .anyMatch(shard -> shard.access().version() > image.metaEpoch())
                || image.collections().values().stream()
                        .flatMap(collection -> collection.generations().stream())
                        .anyMatch(generation -> catalog.hasDropped(generation.id()));
    }

    /**
     * Skips the ids that only the checkpoints have used, and records the drop of each such
     * generation that has only copies. The other ones become unknown shards.
     *
     * @param firstNewId the next collection id of the stored image
     */
    static ClusterImage withNewerIds(
            ClusterImage image, long firstNewId, Collection<CheckpointCatalog> checkpoints) {
        if (!image.recordsDrops()) return image;
        long next = image.nextCollectionId();
        var newer = new HashSet<CollectionId>();
        for (CheckpointCatalog catalog : checkpoints) {
            next = Math.max(next, catalog.nextCollectionId());
            catalog.shards().keySet().stream()
                    .filter(id -> id.value() >= firstNewId)
                    .forEach(newer::add);
        }
        newer.removeIf(id ->
                checkpoints.stream()
                        .anyMatch(catalog -> IncompleteShards.isFilled(catalog.accessOf(id))));
        return image.apply(new MetadataRecord.CollectionIdsSkipped(next))
                .withDrops(image.drops().with(newer, image.formatLevel()));
    }

    /** Names every collection that has a shard in the group. */
    static List<Loss> ofGroup(ClusterImage image, ShardGroupId group, Cause cause) {
        return image.visibleCollections().stream()
                .filter(collection -> collection.table().groups().contains(group))
                .map(collection -> new Loss(collection.name(), group, cause))
                .toList();
    }
}
