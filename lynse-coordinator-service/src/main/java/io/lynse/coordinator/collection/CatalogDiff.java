package io.lynse.coordinator.collection;

import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Computes the changes that make a primary's catalog match the cluster metadata.
 *
 * <p>An {@linkplain UnknownShards unknown shard} is kept. If the metadata has no drop records, such
 * a shard also shows that absence does not imply a drop, so the group receives no repairs.
 *
 * <p>An {@linkplain IncompleteShards incomplete shard} is neither created nor opened, and the group
 * keeps its old shards of that collection.
 */
final class CatalogDiff {

    private CatalogDiff() {}

    sealed interface Comparison {
        /**
         * The comparison succeeded.
         *
         * @param repairs the changes to apply, in order; empty if the catalog already matches
         */
        record Differs(List<CatalogRepair> repairs) implements Comparison {}

        /**
         * The group has collections that are newer than the metadata.
         *
         * @param unknown collection ids that the metadata has not allocated to the group, in
         *     ascending order
         */
        record MetadataIsOlder(List<CollectionId> unknown) implements Comparison {}
    }

    /**
     * Compares a group's catalog with the metadata.
     *
     * @param image must be read after the listing, so that a concurrently created collection is
     *     never mistaken for a dropped one
     */
    static Comparison between(ClusterImage image, ShardGroupId group, GroupCatalog actual) {
        List<CollectionInfo> unknown = UnknownShards.in(image, group, actual);
        List<CatalogRepair> closures = closures(image, group, actual, unknown);
        if (!closures.isEmpty()) return new Comparison.Differs(closures);
        if (!unknown.isEmpty() && !image.recordsDrops())
            return new Comparison.MetadataIsOlder(
                    unknown.stream().map(CollectionInfo::id).toList());
        var kept = new KeptShards(unknown);
        return new Comparison.Differs(
                repairs(image, group, actual).stream()
                        .filter(repair -> !conflicts(image, repair, kept))
                        .toList());
    }

    /** The ids, names and databases of the unknown shards. */
    private record KeptShards(
            Set<CollectionId> ids, Set<CollectionName> names, Set<String> databases) {
        KeptShards(List<CollectionInfo> shards) {
            this(
                    shards.stream().map(CollectionInfo::id).collect(Collectors.toSet()),
                    shards.stream().map(CollectionInfo::name).collect(Collectors.toSet()),
                    shards.stream()
                            .map(shard -> shard.name().database())
                            .collect(Collectors.toSet()));
        }
    }

    /**
     * Closes the unknown shards that requests can reach, because another collection has their id.
     */
    private static List<CatalogRepair> closures(
            ClusterImage image,
            ShardGroupId group,
            GroupCatalog actual,
            List<CollectionInfo> unknown) {
        if (image.formatLevel() < FormatLevel.RESHARDING.number()) return List.of();
        var closures = new ArrayList<CatalogRepair>();
        for (CollectionInfo shard : unknown) {
            CollectionAccess access = actual.accessOf(shard.id());
            boolean routed =
                    image.collection(shard.id())
                            .filter(other -> other.table().groups().contains(group))
                            .isPresent();
            if (routed && access.acceptsReads())
                closures.add(
                        new CatalogRepair.SetAccess(
                                shard.id(),
                                new CollectionAccess(Mode.RETIRED, Math.max(1, access.version()))));
        }
        return closures;
    }

    /**
     * Returns whether a repair changes an unknown shard, or opens another shard with its name. The
     * unknown shard may have replaced the other one in a switch that the metadata has lost.
     */
    private static boolean conflicts(ClusterImage image, CatalogRepair repair, KeptShards unknown) {
        Predicate<CollectionId> sharesIdOrName =
                id ->
                        unknown.ids().contains(id)
                                || image.collection(id)
                                        .filter(listed ->
                                                unknown.names().contains(listed.name().visible()))
                                        .isPresent();
        return switch (repair) {
            case CatalogRepair.CreateDatabase _ -> false;
            case CatalogRepair.DropDatabase(String database, _) ->
                    unknown.databases().contains(database);
            case CatalogRepair.Drop(var id) -> unknown.ids().contains(id);
            case CatalogRepair.SetAccess(var id, var access) ->
                    access.acceptsReads() ? sharesIdOrName.test(id) : unknown.ids().contains(id);
            case CatalogRepair.Create(var collection) -> sharesIdOrName.test(collection.id());
            case CatalogRepair.SetIndex(var collection) -> unknown.ids().contains(collection.id());
            case CatalogRepair.SetDescription(var collection, _) ->
                    unknown.ids().contains(collection.id());
            case CatalogRepair.DefineVectorField(var id, _) -> sharesIdOrName.test(id);
            case CatalogRepair.RemoveVectors(var id, _) -> sharesIdOrName.test(id);
        };
    }

    private static List<CatalogRepair> repairs(
            ClusterImage image, ShardGroupId group, GroupCatalog actual) {
        var repairs = new ArrayList<CatalogRepair>();
        var stored = new HashMap<CollectionId, CollectionInfo>();
        actual.collections().forEach(info -> stored.put(info.id(), info));
        List<CollectionImage> declared =
                image.collections().values().stream()
                        .filter(collection -> collection.table().groups().contains(group))
                        .toList();
        addDrops(image, group, actual, stored.keySet(), repairs);
        addAccessRepairs(image, actual, stored.keySet(), repairs);
        for (String database : image.databases()) {
            if (!actual.databases().contains(database)) {
                repairs.add(new CatalogRepair.CreateDatabase(database));
            }
        }
        for (CollectionImage collection : declared) {
            CollectionInfo info = stored.get(collection.id());
            if (info == null) {
                if (IncompleteShards.isSwitched(collection)) continue;
                // A missing source tells the resharding that the metadata predates the switch.
                Resharding resharding = collection.resharding();
                if (resharding != null && !resharding.isSwitched()) continue;
                repairs.add(new CatalogRepair.Create(collection));
            } else {
                addUpdates(collection, info, actual, repairs);
            }
            // A restored group can have removed more than the metadata has. That cannot be undone.
            RemovedVectors removed = actual.removedFrom(collection.id());
            RemovedVectors missed = collection.removedVectors().minus(removed);
            if (!missed.isEmpty())
                repairs.add(new CatalogRepair.RemoveVectors(collection.id(), missed));
            List<VectorField> defined =
                    actual.vectorFields().getOrDefault(collection.id(), List.of());
            for (VectorField field : removed.remaining(collection.vectorFields())) {
                if (!defined.contains(field)) {
                    repairs.add(new CatalogRepair.DefineVectorField(collection.id(), field));
                }
            }
        }
        return repairs;
    }

    /** Adds the drops. They must come first, because a new collection may reuse a dropped name. */
    private static void addDrops(
            ClusterImage image,
            ShardGroupId group,
            GroupCatalog actual,
            Set<CollectionId> stored,
            List<CatalogRepair> repairs) {
        Set<CollectionId> known =
                image.collections().values().stream()
                        .flatMap(collection -> collection.generations().stream())
                        .filter(generation -> generation.table().groups().contains(group))
                        .map(Generation::id)
                        .collect(Collectors.toCollection(HashSet::new));
        for (CollectionImage incomplete : IncompleteShards.in(image, group, actual))
            known.addAll(IncompleteShards.oldShards(incomplete, actual));
        stored.stream()
                .filter(id -> !known.contains(id))
                .sorted(Comparator.comparingLong(CollectionId::value))
                .forEach(id -> repairs.add(new CatalogRepair.Drop(id)));
        for (String database : actual.databases()) {
            if (!image.databases().contains(database)) {
                repairs.add(new CatalogRepair.DropDatabase(database, image.nextCollectionId()));
            }
        }
    }

    /**
     * Corrects the access that a restore or a forced promotion has left. Before a switch, only the
     * resharding changes the access of a complete shard.
     */
    private static void addAccessRepairs(
            ClusterImage image,
            GroupCatalog actual,
            Set<CollectionId> stored,
            List<CatalogRepair> repairs) {
        for (CollectionImage collection : image.visibleCollections()) {
            Resharding resharding = collection.resharding();
            long version = resharding == null ? image.metaEpoch() : resharding.version();
            for (Generation generation : collection.generations()) {
                CollectionId id = generation.id();
                var wanted =
                        new CollectionAccess(
                                id.equals(collection.id()) ? Mode.OPEN : Mode.RETIRED, version);
                CollectionAccess access =
                        actual.access().getOrDefault(id, CollectionAccess.INITIAL);
                if (!stored.contains(id) || access.mode() == Mode.RECEIVING) continue;
                if (IncompleteShards.mustClose(collection, id, access)) {
                    // The same version has no effect if the shard was completed after the listing.
                    repairs.add(
                            new CatalogRepair.SetAccess(
                                    id, new CollectionAccess(Mode.RECEIVING, access.version())));
                    continue;
                }
                if (resharding != null && !resharding.isSwitched()) continue;
                if (access.mode() == wanted.mode()) continue;
                // A restored group can be ahead of the image, in a later resharding.
                repairs.add(
                        new CatalogRepair.SetAccess(
                                id,
                                access.allowsChangeTo(wanted)
                                        ? wanted
                                        : new CollectionAccess(wanted.mode(), image.metaEpoch())));
            }
        }
    }

    private static void addUpdates(
            CollectionImage collection,
            CollectionInfo actual,
            GroupCatalog catalog,
            List<CatalogRepair> repairs) {
        if (!catalog.removedFrom(actual.id()).hasMain()
                && !indexMatches(actual, catalog.indexParameters().get(actual.id()), collection)) {
            repairs.add(new CatalogRepair.SetIndex(collection));
        }
        String description = collection.description();
        if (description != null && !description.equals(actual.description())) {
            repairs.add(new CatalogRepair.SetDescription(collection, description));
        }
    }

    private static boolean indexMatches(
            CollectionInfo actual, @Nullable IndexParameters parameters, CollectionImage wanted) {
        IndexMode mode = wanted.indexMode();
        if (!Objects.equals(text(mode), text(actual.indexMode()))) return false;
        return mode == null
                || parameters == null
                || parameters.equals(OutgoingEntry.indexParameters(wanted, mode));
    }

    private static @Nullable String text(@Nullable IndexMode mode) {
        return mode == null ? null : mode.text();
    }

    /** Counts the repairs by type, for logging. */
    static Map<String, Integer> counts(List<CatalogRepair> repairs) {
        var counts = new HashMap<String, Integer>();
        repairs.forEach(repair -> counts.merge(repair.getClass().getSimpleName(), 1, Integer::sum));
        return counts;
    }
}
