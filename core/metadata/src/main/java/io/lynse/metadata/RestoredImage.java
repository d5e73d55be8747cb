package io.lynse.metadata;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds the first image of a cluster that takes over the data of another cluster. */
public final class RestoredImage {
    private RestoredImage() {}

    /**
     * Returns the catalog and the groups of {@code source} on the nodes of {@code fresh}. Counters
     * skip ahead, because the source image may lack the latest changes. Each epoch exceeds that of
     * the group's checkpoint, so that no new log entry is mistaken for a restored one.
     *
     * @param fresh the first image that the new cluster would have without a restore
     * @param checkpointEpochs the epoch of each group's checkpoint; the other groups start empty
     * @throws IllegalArgumentException if {@code fresh} has configured groups with other names
     */
    public static ClusterImage of(
            String clusterId,
            ClusterImage fresh,
            ClusterImage source,
            Map<ShardGroupId, Epoch> checkpointEpochs) {
        List<ShardGroupId> ids = List.copyOf(source.groups().keySet());
        Topology topology = fresh.topology();
        List<ShardGroupImage> placed;
        if (topology != null) {
            placed = GroupLayout.initialGroups(topology, ids);
            topology =
                    topology.withNextSerial(
                                    GroupLayout.FIRST_SERIAL
                                            + (long) ids.size()
                                                    * placed.getFirst().members().size())
                            .withGrowth(restoredGrowth(source));
        } else if (fresh.groups().keySet().equals(source.groups().keySet())) {
            placed = ids.stream().map(fresh::group).toList();
        } else {
            throw new IllegalArgumentException(
                    "the stored cluster has the shard groups "
                            + ids
                            + ", but --cluster-config lists "
                            + fresh.groups().keySet()
                            + "; list the same group names");
        }
        var groups = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        for (ShardGroupImage group : placed) {
            Epoch checkpoint = checkpointEpochs.get(group.id());
            MemberImage primary =
                    checkpoint == null
                            ? group.primary()
                            : new MemberImage(
                                    group.primary().uri(), ShardGroupImage.AWAITING_RESTORE);
            Epoch epoch =
                    PromotionRules.nextEpoch(
                            source.group(group.id()), checkpoint == null ? Epoch.NONE : checkpoint);
            groups.put(
                    group.id(),
                    new ShardGroupImage(group.id(), primary, epoch, 1, group.replicas()));
        }
        var collections =
                CollectionCatalog.of(
                        source.collections().values().stream()
                                .map(RestoredImage::withoutReusedIds)
                                .toList());
        ClusterImage raised = source.recovered();
        return new ClusterImage(
                clusterId,
                raised.metaEpoch(),
                source.bucketCount(),
                fresh.durability(),
                source.databases(),
                collections,
                groups,
                raised.nextCollectionId(),
                raised.lease(),
                Map.of(),
                topology,
                source.formatLevel(),
                source.logSettings() == null ? null : source.logSettings().restored(),
                source.drops(),
                source.labelRoutingFromMillis(),
                source.longSlicesFromMillis());
    }

    /** No coordinator of the new cluster has an earlier image, so every open group is confirmed. */
    private static @Nullable Growth restoredGrowth(ClusterImage source) {
        Growth growth = source.growth();
        return growth == null ? null : growth.withConfirmed(growth.open());
    }

    /** Returns the image with a switch that only the checkpoints show. */
    public static ClusterImage withSwitch(
            ClusterImage image, CollectionImage collection, long version) {
        return new ImageUpdate(image)
                .withResharding(
                        collection.origin(),
                        collection.requireResharding().in(Resharding.Phase.SWITCHED, version));
    }

    /** Undoes a drop. The collection replaces any collection or alias that has taken its name. */
    public static ClusterImage withCollection(ClusterImage image, CollectionImage dropped) {
        CollectionName name = dropped.name();
        ClusterImage next = image.apply(new MetadataRecord.DatabaseCreated(name.database()));
        var candidates = new ArrayList<>(image.catalog().hidden());
        if (image.collection(name) instanceof CollectionImage successor)
            candidates.addFirst(successor);
        for (CollectionImage other : candidates) {
            if (other.name().visible().equals(name))
                next = next.apply(new MetadataRecord.CollectionDropped(other.id()));
        }
        CollectionImage aliased = image.collectionByAlias(name).orElse(null);
        if (aliased != null) {
            var aliases = new ArrayList<>(aliased.aliases());
            aliases.remove(name.collection());
            next = next.apply(new MetadataRecord.CollectionDeclared(aliased.withAliases(aliases)));
        }
        next =
                next.apply(
                        new MetadataRecord.CollectionDeclared(
                                dropped.withResharding(null).withAliases(List.of())));
        return next.withDrops(next.drops().without(Set.of(dropped.id())));
    }

    /** Skips ids that clients may have received for rows that the restore does not contain. */
    private static CollectionImage withoutReusedIds(CollectionImage collection) {
        long next = collection.nextId();
        return next == 0 || next > Long.MAX_VALUE - ClusterImage.RECOVERY_GAP
                ? collection
                : collection.withNextId(next + ClusterImage.RECOVERY_GAP);
    }
}
