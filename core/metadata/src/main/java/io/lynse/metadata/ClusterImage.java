package io.lynse.metadata;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * An immutable version of the cluster metadata. {@link #apply} returns the next one.
 *
 * @param metaEpoch the version that orders the images of a cluster; every record increments it,
 *     except those about coordinators and the lease
 * @param bucketCount the number of buckets of new collections
 * @param durability the conditions for acknowledging a write
 * @param databases the database names, sorted
 * @param catalog the collections
 * @param groups the shard groups in configuration order, which is also the order in which buckets
 *     are assigned
 * @param nextCollectionId the next free collection id; ids are never reused, so rows of a dropped
 *     collection cannot reappear
 * @param lease the coordinator lease
 * @param coordinators the coordinators, in order of first announcement
 * @param topology the hosts of a cluster of equal nodes, or null in other layouts
 * @param formatLevel the format level that all processes were confirmed to support. The first use
 *     of a feature and the finalization of an upgrade raise it.
 * @param logSettings null until they are recorded. An owner of release 0.2.0 drops them, so no
 *     {@link Decision} may depend on them.
 * @param drops empty unless the image {@linkplain #recordsDrops records drops}
 * @param labelRoutingFromMillis the event time, in Unix time, from which Loki entries are routed by
 *     their labels; 0 if all are. It applies from {@link FormatLevel#LOG_LAYOUT} on, and then never
 *     changes.
 * @param longSlicesFromMillis the event time, in Unix time, from which the Loki entries of a host
 *     use long time slices; 0 if all do. It applies from {@link FormatLevel#LONG_SLICES} on, and
 *     then never changes.
 */
public record ClusterImage(
        String clusterId,
        long metaEpoch,
        int bucketCount,
        Durability durability,
        NavigableSet<String> databases,
        CollectionCatalog catalog,
        Map<ShardGroupId, ShardGroupImage> groups,
        long nextCollectionId,
        LeaseImage lease,
        Map<LeaseImage.Holder, CoordinatorImage> coordinators,
        @Nullable Topology topology,
        int formatLevel,
        @Nullable LogSettings logSettings,
        DropRecords drops,
        long labelRoutingFromMillis,
        long longSlicesFromMillis) {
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
        if (!(databases instanceof TreePSet)) databases = TreePSet.from(databases);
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
                CollectionCatalog.of(collections.values()),
                groups,
                nextCollectionId,
                lease,
                coordinators,
                topology,
                FormatLevel.VECTORS.number(),
                null,
                DropRecords.NONE,
                0,
                0);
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
        groups.forEach((id, group) ->
                staleGroups.put(
                        id,
                        new ShardGroupImage(
                                id,
                                group.primary(),
                                group.epoch(),
                                group.version() + RECOVERY_GAP,
                                group.replicas().stream()
                                        .map(replica ->
                                                new ReplicaImage(
                                                        replica.member(), ReplicaState.STALE))
                                        .toList(),
                                group.floorLsn())));
        var recoveredCollections =
                CollectionCatalog.of(
                        collections().values().stream().map(ReshardingRules::recovered).toList());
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
                recoveredCollections,
                staleGroups,
                nextCollectionId + RECOVERY_GAP,
                vacantLease,
                Map.of(),
                topology == null
                        ? null
                        : topology.withNextSerial(topology.nextSerial() + RECOVERY_GAP),
                formatLevel,
                logSettings,
                drops,
                labelRoutingFromMillis,
                longSlicesFromMillis);
    }

    /** Returns this first image of a cluster with another format level. */
    public ClusterImage withFormatLevel(int level) {
        return new ImageUpdate(this).withFormatLevel(level);
    }

    /** Returns this first image of equal nodes, for a cluster whose groups follow its nodes. */
    public ClusterImage growing() {
        return new ImageUpdate(this).withGrowth(Growth.from(groups.size()));
    }

    /**
     * Opens the forming groups of an image that may lack the latest changes. Such a group may have
     * been opened since, and may have data, so it must not be formed again.
     *
     * @param fromMillis as in {@link Command.OpenGroups}
     */
    public ClusterImage withAllGroupsOpen(long fromMillis) {
        Growth growth = growth();
        return growth == null || formingGroups().isEmpty()
                ? this
                : new ImageUpdate(this).withGrowth(growth.withOpen(groups.size(), fromMillis));
    }

    /** Returns null unless the cluster adds shard groups as nodes join. */
    public @Nullable Growth growth() {
        return topology == null ? null : topology.growth();
    }

    /** Returns the numbers of open groups that the cluster has had. */
    public GroupCounts groupCounts() {
        Growth growth = growth();
        return growth == null ? GroupCounts.fixed(groups.size()) : growth.counts();
    }

    /** Returns the groups that requests use, which are all except the forming ones. */
    public List<ShardGroupImage> openGroups() {
        return List.copyOf(groups.values()).subList(0, openGroupCount());
    }

    /** Returns the names of the {@link #openGroups}. A group keeps its index. */
    public List<ShardGroupId> openGroupIds() {
        return List.copyOf(groups.keySet()).subList(0, openGroupCount());
    }

    /** Returns the groups that have been added, and that no request uses yet. */
    public List<ShardGroupImage> formingGroups() {
        return List.copyOf(groups.values()).subList(openGroupCount(), groups.size());
    }

    /** Returns the open groups that must not take log events yet. */
    public List<ShardGroupId> unconfirmedGroupIds() {
        Growth growth = growth();
        return growth == null || growth.confirmed() == growth.open()
                ? List.of()
                : openGroupIds().subList(growth.confirmed(), growth.open());
    }

    public boolean isForming(ShardGroupId id) {
        return openGroupCount() < groups.size() && !openGroupIds().contains(id);
    }

    private int openGroupCount() {
        Growth growth = growth();
        return growth == null ? groups.size() : growth.open();
    }

    public LabelRouting labelRouting() {
        return new LabelRouting(
                startNanos(FormatLevel.LOG_LAYOUT, labelRoutingFromMillis),
                startNanos(FormatLevel.LONG_SLICES, longSlicesFromMillis));
    }

    /** Returns the first event time to which the routing rule of a format level applies. */
    private long startNanos(FormatLevel level, long recordedMillis) {
        if (formatLevel < level.number()) return Long.MAX_VALUE;
        return recordedMillis == 0 ? Long.MIN_VALUE : 1_000_000 * recordedMillis;
    }

    /** Returns whether the absence of a generation is no longer taken for its drop. */
    public boolean recordsDrops() {
        return formatLevel >= FormatLevel.DATA_SAFETY.number();
    }

    /**
     * Returns whether a generation that is not listed was dropped. Without drop records, the only
     * evidence is that its id was allocated.
     */
    public boolean isDropped(CollectionId unlisted) {
        return recordsDrops() ? drops.contains(unlisted) : unlisted.value() < nextCollectionId;
    }

    /** Returns the image with other drop records, at the same version. */
    public ClusterImage withDrops(DropRecords records) {
        return new ImageUpdate(this).withDrops(records);
    }

    /** Returns the ids of all listed generations. */
    public Set<CollectionId> generationIds() {
        return collections().values().stream()
                .flatMap(collection -> collection.generations().stream())
                .map(Generation::id)
                .collect(Collectors.toSet());
    }

    /** Returns the collections by full name. The instance changes only with a collection. */
    public NavigableMap<String, CollectionImage> collections() {
        return catalog.byName();
    }

    /** Returns whether another image has the same groups, hosts and cluster-wide settings. */
    public boolean hasSameLayout(ClusterImage other) {
        return clusterId.equals(other.clusterId)
                && groups.equals(other.groups)
                && Objects.equals(topology, other.topology)
                && durability.equals(other.durability)
                && formatLevel == other.formatLevel
                && Objects.equals(logSettings, other.logSettings);
    }

    /** Returns the largest number of shard groups that a new collection can span. */
    public int shardsMax() {
        return Math.min(openGroupCount(), bucketCount);
    }

    /** Like {@link #shardsMax}, but includes the groups that the cluster adds on request. */
    public int requestableShardsMax() {
        if (growth() == null) return shardsMax();
        return Math.min(Math.max(groups.size(), GroupCounts.FIXED_DEFAULT), bucketCount);
    }

    public @Nullable CollectionImage collection(CollectionName name) {
        return collections().get(name.toString());
    }

    public Optional<CollectionImage> collection(CollectionId id) {
        return catalog.byGeneration(id).filter(collection -> collection.id().equals(id));
    }

    /** Returns the collection whose first generation had this id. */
    public Optional<CollectionImage> collectionByOrigin(CollectionId origin) {
        return catalog.byOrigin(origin);
    }

    /** Returns the collection that has this alias. */
    public Optional<CollectionImage> collectionByAlias(CollectionName alias) {
        return catalog.byAlias(alias);
    }

    /** Returns the aliases of a database, each with the name of its collection. */
    public SortedMap<String, String> aliasesOf(String database) {
        return catalog.aliasesOf(database);
    }

    /** Returns the collections of all databases, without the hidden ones. */
    public List<CollectionImage> visibleCollections() {
        return collections().values().stream().filter(each -> !each.name().isHidden()).toList();
    }

    /** Returns the visible collections of a database, sorted by name. */
    public List<CollectionImage> collectionsOf(String database) {
        return catalog.inDatabase(database).stream()
                .filter(collection -> !collection.name().isHidden())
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
        return new ImageUpdate(this).apply(record);
    }

    /** Returns the image after applying the records in order. */
    public ClusterImage applyAll(List<MetadataRecord> records) {
        ClusterImage next = this;
        for (MetadataRecord record : records) next = next.apply(record);
        return next;
    }
}
