package io.lynse.metadata;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A metadata change that has been accepted. Applying a record never fails, so every replica of the
 * image reaches the same state.
 */
public sealed interface MetadataRecord {

    record DatabaseCreated(String database) implements MetadataRecord {}

    /** A database was dropped together with its collections. */
    record DatabaseDropped(String database) implements MetadataRecord {}

    record CollectionDeclared(CollectionImage collection) implements MetadataRecord {}

    record CollectionDropped(CollectionId collection) implements MetadataRecord {}

    /** A resharding started, changed its phase or ended. */
    record ReshardingChanged(CollectionId origin, @Nullable Resharding resharding)
            implements MetadataRecord {}

    record DimensionFixed(CollectionId collection, int dimension) implements MetadataRecord {}

    record IndexSet(CollectionId collection, @Nullable IndexMode mode, String parameters)
            implements MetadataRecord {}

    record DescriptionUpdated(CollectionId collection, String description)
            implements MetadataRecord {}

    /** The ids from {@code first} to {@code first + count - 1} were allocated. */
    record IdsAllocated(CollectionId collection, long first, long count)
            implements MetadataRecord {}

    /** A shard group was added. It gets buckets only in collections that are created later. */
    record GroupAdded(ShardGroupImage group) implements MetadataRecord {}

    /**
     * The replicas of a group changed.
     *
     * @param replicas the complete new list of replicas
     */
    record ReplicasChanged(ShardGroupId group, List<ReplicaImage> replicas)
            implements MetadataRecord {
        public ReplicasChanged {
            replicas = List.copyOf(replicas);
        }
    }

    record MinActiveMembersSet(int minActiveMembers) implements MetadataRecord {}

    /**
     * The replication factor changed. The minimum is in the same record, so that no image has a
     * minimum above the factor.
     *
     * @param raisesMinimum the new {@link Topology#raisesMinimum}
     */
    record ReplicationFactorSet(int replicationFactor, int minActiveMembers, boolean raisesMinimum)
            implements MetadataRecord {}

    /** A named vector field was created, or its index changed. */
    record VectorFieldSet(CollectionId collection, VectorField field) implements MetadataRecord {}

    record PropertiesChanged(CollectionId collection, PropertyChange change)
            implements MetadataRecord {}

    record FormatLevelRaised(int level, long labelRoutingFromMillis) implements MetadataRecord {
        public FormatLevelRaised(int level) {
            this(level, 0);
        }
    }

    record CollectionIdsSkipped(long next) implements MetadataRecord {}

    /** All actions are in one record, so that no image has only some of them. */
    record AliasesChanged(AliasChange change) implements MetadataRecord {}

    /** Also increments the group's version, as {@link Command.SetLogSettings} explains. */
    record LogSettingsSet(LogSettings settings, ShardGroupId group, Lsn floorLsn)
            implements MetadataRecord {}

    /** A host was added or updated. */
    record HostChanged(HostImage host) implements MetadataRecord {}

    record HostForgotten(String name) implements MetadataRecord {}

    /**
     * A stale replica was added and its serial was allocated. Both are one record, because a host
     * deletes a member that is missing from an image in which its serial is allocated.
     */
    record ReplicaPlaced(ShardGroupId group, String uri, long serial) implements MetadataRecord {}

    /**
     * A forming group was added or replaced.
     *
     * @param serial the serial of its only member, which the record allocates
     */
    record GroupPlaced(ShardGroupImage group, long serial) implements MetadataRecord {}

    record GrowthChanged(Growth growth) implements MetadataRecord {}

    record NodeBound(ShardGroupId group, String uri, NodeId node) implements MetadataRecord {}

    /**
     * A member was promoted.
     *
     * @param others the other members with their new states, including the old primary
     * @param floorLsn the group's new {@link ShardGroupImage#floorLsn}
     */
    record PrimaryPromoted(
            ShardGroupId group,
            MemberImage primary,
            Epoch epoch,
            List<ReplicaImage> others,
            Lsn floorLsn)
            implements MetadataRecord {
        public PrimaryPromoted {
            others = List.copyOf(others);
        }
    }

    /**
     * A replica's state was set. This increments the group's version even if the state is
     * unchanged.
     *
     * @param floorLsn the group's new {@link ShardGroupImage#floorLsn}
     */
    record ReplicaMarked(ShardGroupId group, MemberImage member, ReplicaState state, Lsn floorLsn)
            implements MetadataRecord {}

    record LeaseChanged(LeaseImage lease) implements MetadataRecord {}

    record CoordinatorAnnounced(CoordinatorImage coordinator) implements MetadataRecord {}

    record CoordinatorRetired(LeaseImage.Holder process) implements MetadataRecord {}

    /**
     * Returns whether this record increments the meta epoch. Lease and coordinator records do not:
     * they arrive every second and affect only leadership.
     */
    default boolean raisesMetaEpoch() {
        return switch (this) {
            case LeaseChanged _, CoordinatorAnnounced _, CoordinatorRetired _ -> false;
            case DatabaseCreated _,
                    DatabaseDropped _,
                    CollectionDeclared _,
                    CollectionDropped _,
                    ReshardingChanged _,
                    DimensionFixed _,
                    IndexSet _,
                    VectorFieldSet _,
                    AliasesChanged _,
                    PropertiesChanged _,
                    FormatLevelRaised _,
                    CollectionIdsSkipped _,
                    LogSettingsSet _,
                    DescriptionUpdated _,
                    IdsAllocated _,
                    GroupAdded _,
                    ReplicasChanged _,
                    MinActiveMembersSet _,
                    ReplicationFactorSet _,
                    HostChanged _,
                    HostForgotten _,
                    ReplicaPlaced _,
                    GroupPlaced _,
                    GrowthChanged _,
                    NodeBound _,
                    PrimaryPromoted _,
                    ReplicaMarked _ ->
                    true;
        };
    }
}
