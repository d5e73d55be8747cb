package io.lynse.metadata;

import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.FormatLevel;
import io.lynse.model.LogSettings;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * An immutable snapshot of the cluster metadata. {@link #apply} returns the next one.
 *
 * @param metaEpoch the version that orders the images of a cluster; every record increments it,
 *     except those about coordinators and the lease
 * @param bucketCount the number of buckets of new collections
 * @param durability the conditions for acknowledging a write
 * @param databases the database names, sorted
 * @param collections the collections by full name
 * @param groups the shard groups in configuration order, which is also the order in which buckets
 *     are assigned
 * @param nextCollectionId the next free collection id; ids are never reused, so rows of a dropped
 *     collection cannot reappear
 * @param lease the coordinator lease
 * @param coordinators the coordinators, in order of first announcement
 * @param topology the hosts of a cluster of equal nodes, or null in other layouts
 * @param formatLevel the format level that all processes were confirmed to support; 0 until the
 *     first use of a feature of {@link FormatLevel#ATTACHMENTS}
 * @param logSettings null until they are recorded. An owner of release 0.2.0 drops them, so no
 *     {@link Decision} may depend on them.
 */
public record ClusterImage(
        String clusterId,
        long metaEpoch,
        int bucketCount,
        Durability durability,
        NavigableSet<String> databases,
        NavigableMap<String, CollectionImage> collections,
        Map<ShardGroupId, ShardGroupImage> groups,
        long nextCollectionId,
        LeaseImage lease,
        Map<LeaseImage.Holder, CoordinatorImage> coordinators,
        @Nullable Topology topology,
        int formatLevel,
        @Nullable LogSettings logSettings) {
    /**
     * Recovery advances counters by this amount. It exceeds any distance between the lost history
     * and the surviving image.
     */
    static final long RECOVERY_GAP = 1_000_000;

    public ClusterImage {
        if (groups.isEmpty()) {
            throw new IllegalArgumentException("a cluster must have at least one shard group");
        }
        if (bucketCount < 1) {
            throw new IllegalArgumentException("bucket_count must be at least 1: " + bucketCount);
        }
        databases = Collections.unmodifiableNavigableSet(new TreeSet<>(databases));
        collections = Collections.unmodifiableNavigableMap(new TreeMap<>(collections));
        groups = Collections.unmodifiableMap(new LinkedHashMap<>(groups));
        coordinators = Collections.unmodifiableMap(new LinkedHashMap<>(coordinators));
    }

    /** Creates an image without a confirmed format level. */
    public ClusterImage(
            String clusterId,
            long metaEpoch,
            int bucketCount,
            Durability durability,
            NavigableSet<String> databases,
            NavigableMap<String, CollectionImage> collections,
            Map<ShardGroupId, ShardGroupImage> groups,
            long nextCollectionId,
            LeaseImage lease,
            Map<LeaseImage.Holder, CoordinatorImage> coordinators,
            @Nullable Topology topology) {
        this(
                clusterId,
                metaEpoch,
                bucketCount,
                durability,
                databases,
                collections,
                groups,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                FormatLevel.VECTORS,
                null);
    }

    /** Creates an image without a topology. */
    public ClusterImage(
            String clusterId,
            long metaEpoch,
            int bucketCount,
            Durability durability,
            NavigableSet<String> databases,
            NavigableMap<String, CollectionImage> collections,
            Map<ShardGroupId, ShardGroupImage> groups,
            long nextCollectionId,
            LeaseImage lease,
            Map<LeaseImage.Holder, CoordinatorImage> coordinators) {
        this(
                clusterId,
                metaEpoch,
                bucketCount,
                durability,
                databases,
                collections,
                groups,
                nextCollectionId,
                lease,
                coordinators,
                null);
    }

    /**
     * Returns the image of a new, empty cluster of equal nodes. The groups are spread evenly over
     * the ingest hosts. The result does not depend on the order of {@code hosts}.
     *
     * @throws IllegalArgumentException if a count is out of range, two hosts have the same name, or
     *     no host has the ingest role
     */
    public static ClusterImage initial(
            String clusterId,
            int bucketCount,
            int groups,
            int replicationFactor,
            List<String> seeds,
            List<HostImage> hosts) {
        Topology topology = Topology.of(replicationFactor, seeds, GroupLayout.FIRST_SERIAL, hosts);
        List<ShardGroupImage> placed = GroupLayout.initialGroups(topology, groups);
        int groupSize = placed.getFirst().members().size();
        return initial(
                clusterId,
                bucketCount,
                new Durability(true, Math.min(2, groupSize)),
                placed,
                topology.withNextSerial(GroupLayout.FIRST_SERIAL + (long) groups * groupSize));
    }

    /** Returns the image of a new, empty cluster. */
    public static ClusterImage initial(
            String clusterId,
            int bucketCount,
            Durability durability,
            List<ShardGroupImage> groups) {
        return initial(clusterId, bucketCount, durability, groups, null);
    }

    private static ClusterImage initial(
            String clusterId,
            int bucketCount,
            Durability durability,
            List<ShardGroupImage> groups,
            @Nullable Topology topology) {
        var byName = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        groups.forEach(group -> byName.put(group.id(), group));
        return new ClusterImage(
                clusterId,
                1,
                bucketCount,
                durability,
                new TreeSet<>(),
                new TreeMap<>(),
                byName,
                1,
                LeaseImage.NONE,
                Map.of(),
                topology);
    }

    /**
     * Returns this image as the start of a new history, after the metadata was lost. The image may
     * lack the latest changes. Its counters therefore skip ahead, so that no value is reused, and
     * all replicas are marked stale.
     */
    public ClusterImage recovered() {
        var staleGroups = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        groups.forEach(
                (id, group) ->
                        staleGroups.put(
                                id,
                                new ShardGroupImage(
                                        id,
                                        group.primary(),
                                        group.epoch(),
                                        group.version() + RECOVERY_GAP,
                                        group.replicas().stream()
                                                .map(
                                                        replica ->
                                                                new ReplicaImage(
                                                                        replica.member(),
                                                                        ReplicaState.STALE))
                                                .toList(),
                                        group.floorLsn())));
        // If no coordinator ever took the lease, the recovered cluster needs none either.
        var vacantLease =
                lease.epoch().equals(LeaseEpoch.NONE)
                        ? LeaseImage.NONE
                        : new LeaseImage(
                                new LeaseEpoch(lease.epoch().value() + RECOVERY_GAP), null, 0);
        return new ClusterImage(
                clusterId,
                metaEpoch + RECOVERY_GAP,
                bucketCount,
                durability,
                databases,
                collections,
                staleGroups,
                nextCollectionId + RECOVERY_GAP,
                vacantLease,
                Map.of(),
                topology == null
                        ? null
                        : topology.withNextSerial(topology.nextSerial() + RECOVERY_GAP),
                formatLevel,
                logSettings);
    }

    public @Nullable CollectionImage collection(CollectionName name) {
        return collections.get(name.toString());
    }

    public Optional<CollectionImage> collection(CollectionId id) {
        return collections.values().stream()
                .filter(collection -> collection.id().equals(id))
                .findFirst();
    }

    /** Returns the collections of a database, sorted by name. */
    public List<CollectionImage> collectionsOf(String database) {
        return collections.values().stream()
                .filter(collection -> collection.name().database().equals(database))
                .toList();
    }

    /**
     * Returns a shard group.
     *
     * @throws IllegalArgumentException if the group does not exist, which means that a bucket table
     *     is inconsistent
     */
    public ShardGroupImage group(ShardGroupId id) {
        ShardGroupImage group = groups.get(id);
        if (group == null) throw new IllegalArgumentException("no shard group " + id);
        return group;
    }

    /**
     * Returns the image after applying a record. This never fails, because the record has already
     * been validated.
     */
    public ClusterImage apply(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.DatabaseCreated(String database) ->
                    withDatabases(changed(databases, set -> set.add(database)), collections);
            case MetadataRecord.DatabaseDropped(String database) -> {
                var remaining = new TreeMap<>(collections);
                remaining
                        .values()
                        .removeIf(collection -> collection.name().database().equals(database));
                yield withDatabases(changed(databases, set -> set.remove(database)), remaining);
            }
            case MetadataRecord.CollectionDeclared(CollectionImage declared) -> {
                var extended = new TreeMap<>(collections);
                extended.put(declared.name().toString(), declared);
                yield new ClusterImage(
                        clusterId,
                        metaEpoch + 1,
                        bucketCount,
                        durability,
                        databases,
                        extended,
                        groups,
                        Math.max(nextCollectionId, declared.id().value() + 1),
                        lease,
                        coordinators,
                        topology,
                        formatLevel,
                        logSettings);
            }
            case MetadataRecord.CollectionDropped(CollectionId id) -> {
                var remaining = new TreeMap<>(collections);
                remaining.values().removeIf(collection -> collection.id().equals(id));
                yield withDatabases(databases, remaining);
            }
            case MetadataRecord.DimensionFixed(CollectionId id, int dimension) ->
                    with(id, old -> old.withDimension(dimension));
            case MetadataRecord.IndexSet(CollectionId id, var mode, String parameters) ->
                    with(id, old -> old.withIndex(mode, parameters));
            case MetadataRecord.VectorFieldSet(CollectionId id, var field) ->
                    with(id, old -> old.withVectorField(field));
            case MetadataRecord.FormatLevelRaised(int level) ->
                    new ClusterImage(
                            clusterId,
                            metaEpoch + 1,
                            bucketCount,
                            durability,
                            databases,
                            collections,
                            groups,
                            nextCollectionId,
                            lease,
                            coordinators,
                            topology,
                            level,
                            logSettings);
            case MetadataRecord.DescriptionUpdated(CollectionId id, String text) ->
                    with(id, old -> old.withDescription(text));
            case MetadataRecord.IdsAllocated(CollectionId id, long first, long count) ->
                    with(id, old -> old.withNextId(first + count));
            case MetadataRecord.GroupAdded(ShardGroupImage added) -> {
                var extended = new LinkedHashMap<>(groups);
                extended.put(added.id(), added);
                yield withGroups(extended);
            }
            case MetadataRecord.ReplicasChanged(ShardGroupId group, var replicas) ->
                    with(group, old -> old.withReplicas(replicas));
            case MetadataRecord.MinActiveMembersSet(int minimum) -> {
                // Increment every group's version, so that a MarkStale proposed under the old
                // minimum is rejected and must be decided again.
                var bumped = new LinkedHashMap<>(groups);
                bumped.replaceAll((_, group) -> group.withReplicas(group.replicas()));
                yield new ClusterImage(
                        clusterId,
                        metaEpoch + 1,
                        bucketCount,
                        new Durability(durability.synchronous(), minimum),
                        databases,
                        collections,
                        bumped,
                        nextCollectionId,
                        lease,
                        coordinators,
                        topology,
                        formatLevel,
                        logSettings);
            }
            case MetadataRecord.HostChanged(HostImage host) ->
                    withTopology(groups, old -> old.withHost(host));
            case MetadataRecord.HostForgotten(String name) ->
                    withTopology(groups, old -> old.withoutHost(name));
            case MetadataRecord.ReplicaPlaced(ShardGroupId group, String uri, long serial) -> {
                var changed = new LinkedHashMap<>(groups);
                changed.computeIfPresent(group, (_, old) -> old.withNewReplica(uri));
                yield withTopology(changed, old -> old.withNextSerial(serial + 1));
            }
            case MetadataRecord.NodeBound(ShardGroupId group, String uri, NodeId node) ->
                    with(group, old -> old.bound(uri, node));
            case MetadataRecord.PrimaryPromoted(
                            ShardGroupId group,
                            MemberImage primary,
                            var epoch,
                            var others,
                            var floorLsn) ->
                    with(group, old -> old.promoted(primary, epoch, others, floorLsn));
            case MetadataRecord.ReplicaMarked(
                            ShardGroupId group,
                            MemberImage member,
                            var state,
                            var floorLsn) ->
                    with(group, old -> old.marked(member, state, floorLsn));
            case MetadataRecord.LogSettingsSet(var settings, ShardGroupId group, var floorLsn) ->
                    with(group, old -> old.marked(MemberImage.NONE, ReplicaState.STALE, floorLsn))
                            .withLogSettings(settings);
            case MetadataRecord.LeaseChanged(LeaseImage next) -> with(next, coordinators);
            case MetadataRecord.CoordinatorAnnounced(CoordinatorImage announced) -> {
                var extended = new LinkedHashMap<>(coordinators);
                // A known coordinator keeps its position.
                extended.put(announced.process(), announced);
                yield with(lease, extended);
            }
            case MetadataRecord.CoordinatorRetired(LeaseImage.Holder process) -> {
                var remaining = new LinkedHashMap<>(coordinators);
                remaining.remove(process);
                yield with(lease, remaining);
            }
        };
    }

    private ClusterImage with(CollectionId id, UnaryOperator<CollectionImage> change) {
        var changed = new TreeMap<>(collections);
        changed.replaceAll(
                (_, collection) ->
                        collection.id().equals(id) ? change.apply(collection) : collection);
        return withDatabases(databases, changed);
    }

    private ClusterImage with(ShardGroupId id, UnaryOperator<ShardGroupImage> change) {
        var changed = new LinkedHashMap<>(groups);
        changed.computeIfPresent(id, (_, group) -> change.apply(group));
        return withGroups(changed);
    }

    private ClusterImage withLogSettings(LogSettings settings) {
        return new ClusterImage(
                clusterId,
                metaEpoch,
                bucketCount,
                durability,
                databases,
                collections,
                groups,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                formatLevel,
                settings);
    }

    private ClusterImage withGroups(Map<ShardGroupId, ShardGroupImage> changed) {
        return new ClusterImage(
                clusterId,
                metaEpoch + 1,
                bucketCount,
                durability,
                databases,
                collections,
                changed,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                formatLevel,
                logSettings);
    }

    private ClusterImage withTopology(
            Map<ShardGroupId, ShardGroupImage> nextGroups, UnaryOperator<Topology> change) {
        return new ClusterImage(
                clusterId,
                metaEpoch + 1,
                bucketCount,
                durability,
                databases,
                collections,
                nextGroups,
                nextCollectionId,
                lease,
                coordinators,
                topology == null ? null : change.apply(topology),
                formatLevel,
                logSettings);
    }

    private ClusterImage withDatabases(
            NavigableSet<String> names, NavigableMap<String, CollectionImage> declared) {
        return new ClusterImage(
                clusterId,
                metaEpoch + 1,
                bucketCount,
                durability,
                names,
                declared,
                groups,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                formatLevel,
                logSettings);
    }

    private ClusterImage with(LeaseImage next, Map<LeaseImage.Holder, CoordinatorImage> present) {
        return new ClusterImage(
                clusterId,
                metaEpoch,
                bucketCount,
                durability,
                databases,
                collections,
                groups,
                nextCollectionId,
                next,
                present,
                topology,
                formatLevel,
                logSettings);
    }

    private static NavigableSet<String> changed(
            NavigableSet<String> set, java.util.function.Consumer<NavigableSet<String>> change) {
        var copy = new TreeSet<>(set);
        change.accept(copy);
        return copy;
    }
}
