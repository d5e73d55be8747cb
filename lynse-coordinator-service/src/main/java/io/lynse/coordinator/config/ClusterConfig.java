package io.lynse.coordinator.config;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The contents of {@code cluster.json}. They seed the metadata when the cluster is formed; after
 * that, the metadata is authoritative. Process settings are null if the file does not set them.
 *
 * @param databases the databases to create when the cluster is formed
 * @param owners the metadata owners; if empty, they are inferred from the primaries
 * @param hostLayout describes a cluster of equal nodes, which has no file and no configured groups;
 *     null in other layouts
 */
public record ClusterConfig(
        int bucketCount,
        Durability durability,
        List<Group> groups,
        List<String> databases,
        List<NodeAddress> owners,
        @Nullable Path statePath,
        @Nullable String apiKey,
        @Nullable String shardApiKey,
        @Nullable String coordinatorId,
        @Nullable String coordinatorUri,
        @Nullable Duration coordinatorLease,
        @Nullable Integer jsonLimitMb,
        @Nullable Integer payloadLimitMb,
        @Nullable HostLayout hostLayout) {

    public static final int DEFAULT_BUCKET_COUNT = 4096;

    /**
     * Used when there is no file. The coordinator then reads an existing cluster from its metadata
     * owners.
     */
    public static final ClusterConfig NONE =
            new ClusterConfig(
                    DEFAULT_BUCKET_COUNT,
                    Durability.DEFAULT,
                    List.of(),
                    List.of(),
                    List.of(),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);

    /**
     * Each bucket costs two bytes per collection in memory, and one group name per collection in
     * the state file.
     */
    public static final int BUCKET_COUNT_MAX = 1 << 20;

    public record Group(
            String name, NodeAddress primary, long primaryEpoch, List<Replica> replicas) {
        public Group {
            replicas = List.copyOf(replicas);
            if (name.isBlank()) {
                throw new IllegalArgumentException("a shard group name must not be blank");
            }
            if (primaryEpoch < 1) {
                throw new IllegalArgumentException(
                        "primary_epoch must be at least 1: " + primaryEpoch);
            }
        }
    }

    /**
     * A configured replica.
     *
     * @param state the requested state; a replica becomes active only when it has caught up with
     *     its primary
     */
    public record Replica(NodeAddress address, ReplicaState state) {}

    public ClusterConfig {
        groups = List.copyOf(groups);
        databases = List.copyOf(databases);
        owners = List.copyOf(owners);
        if (bucketCount < 1 || bucketCount > BUCKET_COUNT_MAX) {
            throw new IllegalArgumentException(
                    "bucket_count must be at least 1 and at most "
                            + BUCKET_COUNT_MAX
                            + ": "
                            + bucketCount);
        }
        for (Group group : groups) {
            int members = 1 + group.replicas().size();
            if (members < durability.minActiveMembers()) {
                throw new IllegalArgumentException(
                        "min_active_members is "
                                + durability.minActiveMembers()
                                + ", but shard group "
                                + group.name()
                                + " has "
                                + members
                                + (members == 1 ? " member" : " members")
                                + ": it could never accept a write");
            }
        }
        checkUnique(groups);
        checkOwners(owners);
        if (Stream.concat(nodes(groups), owners.stream())
                        .map(NodeAddress::secure)
                        .distinct()
                        .count()
                > 1) {
            throw new IllegalArgumentException(
                    "some nodes have http:// and some https:// addresses: use TLS on all nodes of a"
                            + " cluster, or on none");
        }
    }

    /** Returns the configuration of a cluster of equal nodes. */
    public static ClusterConfig of(HostLayout layout) {
        return new ClusterConfig(
                DEFAULT_BUCKET_COUNT,
                Durability.DEFAULT,
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                layout);
    }

    /** Returns whether this configuration has neither shard groups nor hosts. */
    public boolean isNone() {
        return groups.isEmpty() && hostLayout == null;
    }

    /**
     * Returns the default metadata owners: the first three primaries, or only the first if there
     * are fewer than three groups.
     */
    public List<NodeAddress> inferredOwners() {
        return groups.stream().limit(groups.size() >= 3 ? 3 : 1).map(Group::primary).toList();
    }

    /** Returns all configured nodes, group by group. For equal nodes, returns host URIs. */
    public List<NodeAddress> nodes() {
        return hostLayout != null ? hostLayout.nodes() : nodes(groups).toList();
    }

    private static Stream<NodeAddress> nodes(List<Group> groups) {
        return groups.stream()
                .flatMap(group ->
                        Stream.concat(
                                Stream.of(group.primary()),
                                group.replicas().stream().map(Replica::address)));
    }

    /**
     * Validates a list of metadata owners. An even number tolerates no more failures than one owner
     * fewer, and is reserved as the sign of an incomplete owner change.
     *
     * @throws IllegalArgumentException if the number of owners is even, or an owner is listed twice
     */
    public static void checkOwners(List<NodeAddress> owners) {
        int count = owners.size();
        if (count == 2) {
            throw new IllegalArgumentException(
                    "two metadata owners are not supported: a quorum would need both, so losing"
                        + " either one would block all metadata changes; specify one, or at least"
                        + " three");
        }
        if (count > 0 && count % 2 == 0) {
            throw new IllegalArgumentException(
                    count
                            + " metadata owners are not supported: an even number needs a larger"
                            + " quorum than "
                            + (count - 1)
                            + " but tolerates the same number of failures ("
                            + (count / 2 - 1)
                            + "); specify "
                            + (count - 1)
                            + " or "
                            + (count + 1));
        }
        if (new HashSet<>(owners).size() < owners.size()) {
            throw new IllegalArgumentException("a metadata owner is listed twice: " + owners);
        }
    }

    /**
     * Returns the initial metadata. Replicas have no data yet, so they start stale regardless of
     * their configured state.
     */
    public ClusterImage firstImage(String clusterId) {
        if (hostLayout instanceof HostLayout.NewCluster layout) {
            int count = layout.groups() == 0 ? GroupCounts.FIXED_DEFAULT : layout.groups();
            return firstImage(clusterId, layout, count);
        }
        if (hostLayout != null) {
            throw new IllegalStateException(
                    "cluster " + hostLayout.clusterId() + " already exists");
        }
        ClusterImage image =
                ClusterImage.initial(
                        clusterId,
                        bucketCount,
                        durability,
                        groups.stream().map(ClusterConfig::image).toList());
        for (String database : new TreeSet<>(databases)) {
            image = image.apply(new MetadataRecord.DatabaseCreated(database));
        }
        return image;
    }

    /**
     * Like {@link #firstImage(String)}, for an empty cluster whose nodes support a format level.
     * The groups follow the nodes only if that level allows it.
     */
    public ClusterImage firstImage(String clusterId, int formatLevel) {
        if (hostLayout instanceof HostLayout.NewCluster layout
                && layout.groups() == 0
                && formatLevel >= FormatLevel.GROWING_GROUPS.number()) {
            long ingest = layout.hosts().stream().filter(host -> host.has(HostRole.INGEST)).count();
            return firstImage(clusterId, layout, Math.clamp(ingest, 1, GroupCounts.GROWN_MAX))
                    .growing()
                    .withFormatLevel(formatLevel);
        }
        return firstImage(clusterId).withFormatLevel(formatLevel);
    }

    private ClusterImage firstImage(String clusterId, HostLayout.NewCluster layout, int count) {
        return ClusterImage.initial(
                clusterId,
                bucketCount,
                count,
                layout.replicationFactor(),
                layout.seeds(),
                layout.hosts());
    }

    private static ShardGroupImage image(Group group) {
        return new ShardGroupImage(
                new ShardGroupId(group.name()),
                new MemberImage(group.primary().uri(), null),
                new Epoch(group.primaryEpoch()),
                1,
                group.replicas().stream()
                        .map(replica ->
                                new ReplicaImage(
                                        new MemberImage(replica.address().uri(), null),
                                        ReplicaState.STALE))
                        .toList());
    }

    private static void checkUnique(List<Group> groups) {
        var names = new HashSet<String>();
        Map<NodeAddress, String> roles = new HashMap<>();
        for (Group group : groups) {
            if (!names.add(group.name())) {
                throw new IllegalArgumentException(
                        "two shard groups have the name '" + group.name() + "'");
            }
            claim(roles, group.primary(), "the primary of " + group.name());
            for (Replica replica : group.replicas()) {
                claim(roles, replica.address(), "a replica of " + group.name());
            }
        }
    }

    private static void claim(Map<NodeAddress, String> roles, NodeAddress address, String role) {
        String other = roles.putIfAbsent(address, role);
        if (other != null) {
            throw new IllegalArgumentException(
                    address
                            + " is both "
                            + other
                            + " and "
                            + role
                            + ": every member needs a unique address");
        }
    }

    /** Omits the API keys. */
    @Override
    public String toString() {
        return "ClusterConfig[groups=" + groups + ", bucketCount=" + bucketCount + "]";
    }
}
