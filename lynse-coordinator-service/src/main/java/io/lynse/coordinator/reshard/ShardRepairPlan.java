package io.lynse.coordinator.reshard;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.CollectionAccess;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * How the incomplete shards of one collection are filled.
 *
 * @param shards the incomplete shards, each with its access during the repair
 * @param sources the generations to copy, in order. If the plan is not lossless, each is one old
 *     shard.
 * @param lossless whether the whole source of the switch still exists
 */
public record ShardRepairPlan(
        Map<GenerationPart, CollectionAccess> shards, List<Generation> sources, boolean lossless) {
    /**
     * Makes the plan.
     *
     * @param collection must be read before the catalogs, because every shard is incomplete before
     *     its switch
     * @param catalogs the catalog of each group of the collection's generations
     */
    public static ShardRepairPlan of(
            CollectionImage collection, Map<ShardGroupId, GroupCatalog> catalogs) {
        BiFunction<ShardGroupId, CollectionId, CollectionAccess> access =
                (group, id) -> Objects.requireNonNull(catalogs.get(group)).accessOf(id);
        var shards = new LinkedHashMap<GenerationPart, CollectionAccess>();
        for (ShardGroupId group : IncompleteShards.groups(collection, access)) {
            shards.put(
                    new GenerationPart(group, collection.id()),
                    IncompleteShards.duringRepair(
                            collection, access.apply(group, collection.id())));
        }
        Optional<Generation> source = IncompleteShards.source(collection, access);
        if (source.isPresent()) return new ShardRepairPlan(shards, List.of(source.get()), true);
        var remaining = new ArrayList<Generation>();
        catalogs.forEach((group, catalog) -> {
            List<CollectionId> old =
                    IncompleteShards.oldShards(collection, catalog).stream()
                            .filter(id -> belongsTo(collection, id, catalog.accessOf(id)))
                            .filter(id ->
                                    IncompleteShards.isUsableSource(
                                            collection, id, catalog.accessOf(id)))
                            .toList();
            if (old.isEmpty()) return;
            remaining.add(
                    new Generation(
                            old.getLast(),
                            BucketTable.striped(List.of(group), collection.table().bucketCount())));
        });
        remaining.sort(Comparator.comparingLong(each -> each.id().value()));
        return new ShardRepairPlan(shards, remaining, false);
    }

    /**
     * Excludes other shards of this name: those of dropped or replaced collections, and of
     * abandoned loads.
     */
    private static boolean belongsTo(
            CollectionImage collection, CollectionId id, CollectionAccess access) {
        return id.equals(collection.origin())
                || collection.generations().stream().anyMatch(each -> each.id().equals(id))
                || (id.value() > collection.origin().value()
                        && access.version() > CollectionAccess.LOADED.version());
    }

    ShardRepairPlan withoutSources() {
        return new ShardRepairPlan(shards, List.of(), false);
    }

    /** Returns the groups of the incomplete shards. */
    public List<String> groups() {
        return shards.keySet().stream().map(part -> part.group().value()).toList();
    }

    /** Returns the groups of the old shards. */
    public List<String> sourceGroups() {
        return sources.stream()
                .flatMap(source -> source.table().groups().stream())
                .map(ShardGroupId::value)
                .sorted()
                .toList();
    }
}
