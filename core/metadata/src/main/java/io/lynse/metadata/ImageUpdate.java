package io.lynse.metadata;

import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Applies one record to an image. It holds the parts of the next image while they change. */
final class ImageUpdate {
    /**
     * Exceeds the error of a sender with the wrong time zone, whose retries must keep their group.
     * The value must not change, because every owner must compute the same image.
     */
    private static final Duration LONG_SLICES_DELAY = Duration.ofDays(1);

    private final ClusterImage base;
    private Durability durability;
    private TreePSet<String> databases;
    private CollectionCatalog catalog;
    // The earlier states of the collections that the record has replaced or removed.
    private final List<CollectionImage> superseded = new ArrayList<>();
    private final Map<ShardGroupId, ShardGroupImage> groups;
    private long nextCollectionId;
    private LeaseImage lease;
    private final Map<LeaseImage.Holder, CoordinatorImage> coordinators;
    private @Nullable Topology topology;
    private int formatLevel;
    private DropRecords drops;
    private long labelRoutingFromMillis;
    private long longSlicesFromMillis;
    private @Nullable LogSettings logSettings;

    ImageUpdate(ClusterImage base) {
        this.base = base;
        durability = base.durability();
        databases = (TreePSet<String>) base.databases();
        catalog = base.catalog();
        groups = new LinkedHashMap<>(base.groups());
        nextCollectionId = base.nextCollectionId();
        lease = base.lease();
        coordinators = new LinkedHashMap<>(base.coordinators());
        topology = base.topology();
        formatLevel = base.formatLevel();
        drops = base.drops();
        labelRoutingFromMillis = base.labelRoutingFromMillis();
        longSlicesFromMillis = base.longSlicesFromMillis();
        logSettings = base.logSettings();
    }

    ClusterImage apply(MetadataRecord record) {
        switch (record) {
            case MetadataRecord.DatabaseCreated(String database) ->
                    databases = databases.plus(database);
            case MetadataRecord.DatabaseDropped(String database) -> {
                databases = databases.minus(database);
                catalog.inDatabase(database).forEach(this::remove);
            }
            case MetadataRecord.CollectionDeclared(CollectionImage declared) -> {
                // The switch of a load declares a hidden collection again, with another name.
                base.collection(declared.id()).ifPresent(this::remove);
                put(declared);
                nextCollectionId = Math.max(nextCollectionId, declared.origin().value() + 1);
                nextCollectionId = Math.max(nextCollectionId, declared.id().value() + 1);
            }
            case MetadataRecord.CollectionDropped(CollectionId id) ->
                    base.collection(id).ifPresent(this::remove);
            case MetadataRecord.DimensionFixed(CollectionId id, int dimension) ->
                    change(id, old -> old.withDimension(dimension));
            case MetadataRecord.IndexSet(CollectionId id, var mode, String parameters) ->
                    change(id, old -> old.withIndex(mode, parameters));
            case MetadataRecord.VectorFieldSet(CollectionId id, var field) ->
                    change(id, old -> old.withVectorField(field));
            case MetadataRecord.AliasesChanged(AliasChange change) -> changeAliases(change);
            case MetadataRecord.PropertiesChanged(CollectionId id, var edit) ->
                    change(id, old -> old.withProperties(edit.applyTo(old.properties())));
            case MetadataRecord.FormatLevelRaised(int level, long fromMillis) -> {
                if (formatLevel < FormatLevel.LOG_LAYOUT.number())
                    labelRoutingFromMillis = fromMillis;
                // The replay of an earlier finalization must not start the long slices.
                int longSlices = FormatLevel.LONG_SLICES.number();
                if (formatLevel < longSlices && level >= longSlices)
                    longSlicesFromMillis = fromMillis + LONG_SLICES_DELAY.toMillis();
                formatLevel = level;
            }
            case MetadataRecord.CollectionIdsSkipped(long next) -> nextCollectionId = next;
            case MetadataRecord.DescriptionUpdated(CollectionId id, String text) ->
                    change(id, old -> old.withDescription(text));
            case MetadataRecord.IdsAllocated(CollectionId id, long first, long count) ->
                    change(id, old -> old.withNextId(first + count));
            case MetadataRecord.GroupAdded(ShardGroupImage added) -> groups.put(added.id(), added);
            case MetadataRecord.ReplicasChanged(ShardGroupId group, var replicas) ->
                    change(group, old -> old.withReplicas(replicas));
            case MetadataRecord.MinActiveMembersSet(int minimum) -> {
                setMinimum(minimum);
                changeTopology(old -> old.withReplication(old.replicationFactor(), false));
            }
            case MetadataRecord.ReplicationFactorSet(int factor, int minimum, boolean raises) -> {
                setMinimum(minimum);
                changeTopology(old -> old.withReplication(factor, raises));
            }
            case MetadataRecord.HostChanged(HostImage host) ->
                    changeTopology(old -> old.withHost(host));
            case MetadataRecord.HostForgotten(String name) ->
                    changeTopology(old -> old.withoutHost(name));
            case MetadataRecord.ReplicaPlaced(ShardGroupId group, String uri, long serial) -> {
                change(group, old -> old.withNewReplica(uri));
                changeTopology(old -> old.withNextSerial(serial + 1));
            }
            case MetadataRecord.GroupPlaced(ShardGroupImage placed, long serial) -> {
                groups.put(placed.id(), placed);
                changeTopology(old -> old.withNextSerial(serial + 1));
            }
            case MetadataRecord.GrowthChanged(Growth growth) ->
                    changeTopology(old -> old.withGrowth(growth));
            case MetadataRecord.NodeBound(ShardGroupId group, String uri, NodeId node) ->
                    change(group, old -> old.bound(uri, node));
            case MetadataRecord.PrimaryPromoted(
                            ShardGroupId group,
                            MemberImage primary,
                            var epoch,
                            var others,
                            var floorLsn) ->
                    change(group, old -> old.promoted(primary, epoch, others, floorLsn));
            case MetadataRecord.ReplicaMarked(
                            ShardGroupId group,
                            MemberImage member,
                            var state,
                            var floorLsn) ->
                    change(group, old -> old.marked(member, state, floorLsn));
            case MetadataRecord.LogSettingsSet(var settings, ShardGroupId group, var floorLsn) -> {
                change(group, old -> old.marked(MemberImage.NONE, ReplicaState.STALE, floorLsn));
                logSettings = settings;
            }
            case MetadataRecord.ReshardingChanged(CollectionId origin, var resharding) ->
                    changeResharding(origin, resharding);
            case MetadataRecord.LeaseChanged(LeaseImage next) -> lease = next;
            // A known coordinator keeps its position.
            case MetadataRecord.CoordinatorAnnounced(CoordinatorImage announced) ->
                    coordinators.put(announced.process(), announced);
            case MetadataRecord.CoordinatorRetired(LeaseImage.Holder process) ->
                    coordinators.remove(process);
        }
        if (base.recordsDrops()) drops = drops.with(removedGenerations(), formatLevel);
        return build(base.metaEpoch() + (record.raisesMetaEpoch() ? 1 : 0));
    }

    private Set<CollectionId> removedGenerations() {
        return superseded.stream()
                .flatMap(old -> old.generations().stream())
                .map(Generation::id)
                .filter(id -> catalog.byGeneration(id).isEmpty())
                .collect(Collectors.toSet());
    }

    ClusterImage withFormatLevel(int level) {
        formatLevel = level;
        return build(base.metaEpoch());
    }

    ClusterImage withGrowth(Growth growth) {
        changeTopology(old -> old.withGrowth(growth));
        return build(base.metaEpoch());
    }

    ClusterImage withDrops(DropRecords records) {
        drops = records;
        return build(base.metaEpoch());
    }

    /** Returns the image with another state of a resharding, at the same version. */
    ClusterImage withResharding(CollectionId origin, Resharding resharding) {
        changeResharding(origin, resharding);
        return build(base.metaEpoch());
    }

    private void changeResharding(CollectionId origin, @Nullable Resharding resharding) {
        base.collectionByOrigin(origin).ifPresent(old -> put(old.withResharding(resharding)));
        if (resharding != null)
            nextCollectionId = Math.max(nextCollectionId, resharding.target().id().value() + 1);
    }

    private ClusterImage build(long metaEpoch) {
        return new ClusterImage(
                base.clusterId(),
                metaEpoch,
                base.bucketCount(),
                durability,
                databases,
                catalog,
                groups,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                formatLevel,
                logSettings,
                drops,
                labelRoutingFromMillis,
                longSlicesFromMillis);
    }

    private void put(CollectionImage collection) {
        CollectionImage old = catalog.byName().get(collection.name().toString());
        if (old != null) superseded.add(old);
        catalog = catalog.with(collection);
    }

    private void remove(CollectionImage old) {
        superseded.add(old);
        catalog = catalog.without(old);
    }

    private void change(CollectionId id, UnaryOperator<CollectionImage> change) {
        base.collection(id).map(change).ifPresent(this::put);
    }

    private void change(ShardGroupId id, UnaryOperator<ShardGroupImage> change) {
        groups.computeIfPresent(id, (_, old) -> change.apply(old));
    }

    private void changeAliases(AliasChange change) {
        change.changedCollections(base.aliasesOf(change.database()))
                .forEach((name, aliases) -> {
                    CollectionImage old = base.collection(name);
                    if (old != null) put(old.withAliases(aliases));
                });
    }

    /**
     * Also increments every group's version. A MarkStale or a RetireReplica that was proposed under
     * the old minimum or replication factor is then rejected, and must be decided again.
     */
    private void setMinimum(int minimum) {
        groups.replaceAll((_, group) -> group.withReplicas(group.replicas()));
        durability = new Durability(durability.synchronous(), minimum);
    }

    private void changeTopology(UnaryOperator<Topology> change) {
        if (topology != null) topology = change.apply(topology);
    }
}
