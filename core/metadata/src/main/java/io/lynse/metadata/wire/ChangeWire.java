package io.lynse.metadata.wire;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.wire.AliasWire;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.v1.MetadataChange;
import io.lynse.wire.v1.MetadataChanges;

import java.util.List;

/**
 * Converts {@link MetadataRecord} to and from protobuf. Decoding throws IllegalArgumentException
 * for a malformed message.
 */
public final class ChangeWire {

    private ChangeWire() {}

    public static MetadataChanges changes(List<MetadataRecord> records) {
        var out = MetadataChanges.newBuilder();
        records.forEach(record -> out.addChanges(change(record)));
        return out.build();
    }

    public static List<MetadataRecord> records(MetadataChanges message) {
        return message.getChangesList().stream().map(ChangeWire::record).toList();
    }

    private static MetadataChange change(MetadataRecord record) {
        var out = MetadataChange.newBuilder();
        switch (record) {
            case MetadataRecord.DatabaseCreated(var database) -> out.setDatabaseCreated(database);
            case MetadataRecord.DatabaseDropped(var database) -> out.setDatabaseDropped(database);
            case MetadataRecord.CollectionDeclared(var collection) ->
                    out.setCollectionDeclared(ImageWire.collection(collection));
            case MetadataRecord.CollectionDropped(var id) -> out.setCollectionDropped(id.value());
            case MetadataRecord.DimensionFixed(var id, int dimension) ->
                    out.getDimensionFixedBuilder()
                            .setCollectionId(id.value())
                            .setDimension(dimension);
            case MetadataRecord.IndexSet(var id, var mode, var parameters) -> {
                var set =
                        out.getIndexSetBuilder()
                                .setCollectionId(id.value())
                                .setParametersJson(parameters);
                if (mode != null) set.setMode(mode.text());
            }
            case MetadataRecord.VectorFieldSet(var id, var field) ->
                    out.setVectorFieldSet(ImageWire.vectorField(id, field));
            case MetadataRecord.AliasesChanged(var change) ->
                    out.setAliasesChanged(AliasWire.message(change));
            case MetadataRecord.PropertiesChanged(var id, var change) ->
                    out.setPropertiesChanged(DefinitionWire.message(id, change));
            case MetadataRecord.ReshardingChanged(var origin, var resharding) -> {
                var changed = out.getReshardingChangedBuilder().setOrigin(origin.value());
                if (resharding != null) changed.setResharding(ReshardingWire.message(resharding));
            }
            case MetadataRecord.CollectionIdsSkipped(long next) ->
                    out.setCollectionIdsSkipped(next);
            case MetadataRecord.FormatLevelRaised(int level, long fromMillis) ->
                    out.setFormatLevelRaised(level).setLabelRoutingFromMillis(fromMillis);
            case MetadataRecord.DescriptionUpdated(var id, var text) ->
                    out.getDescriptionUpdatedBuilder()
                            .setCollectionId(id.value())
                            .setDescription(text);
            case MetadataRecord.IdsAllocated(var id, long first, long count) ->
                    out.getIdsAllocatedBuilder()
                            .setCollectionId(id.value())
                            .setFirst(first)
                            .setCount(count);
            case MetadataRecord.GroupAdded(var group) -> out.setGroupAdded(ImageWire.group(group));
            case MetadataRecord.ReplicasChanged(var group, var replicas) -> {
                var changed = out.getReplicasChangedBuilder().setGroup(group.value());
                replicas.forEach(replica -> changed.addReplicas(ImageWire.replica(replica)));
            }
            case MetadataRecord.MinActiveMembersSet(int minimum) ->
                    out.setMinActiveMembersSet(minimum);
            case MetadataRecord.ReplicationFactorSet(int factor, int minimum, boolean raises) ->
                    out.getReplicationFactorSetBuilder()
                            .setReplicationFactor(factor)
                            .setMinActiveMembers(minimum)
                            .setRaisesMinimum(raises);
            case MetadataRecord.LogSettingsSet(var settings, var group, var floorLsn) ->
                    out.mergeFrom(
                                    change(
                                            new MetadataRecord.ReplicaMarked(
                                                    group,
                                                    MemberImage.NONE,
                                                    ReplicaState.STALE,
                                                    floorLsn)))
                            .setLogSettings(LogSettingsWire.message(settings));
            case MetadataRecord.HostChanged(var host) -> out.setHostChanged(HostWire.host(host));
            case MetadataRecord.HostForgotten(var name) -> out.setHostForgotten(name);
            case MetadataRecord.ReplicaPlaced(var group, var uri, long serial) ->
                    out.getReplicaPlacedBuilder()
                            .setGroup(group.value())
                            .setUri(uri)
                            .setSerial(serial);
            case MetadataRecord.GroupPlaced(var group, long serial) ->
                    out.getGroupPlacedBuilder().setGroup(ImageWire.group(group)).setSerial(serial);
            case MetadataRecord.GrowthChanged(var growth) ->
                    out.setGrowthChanged(HostWire.growth(growth));
            case MetadataRecord.NodeBound(var group, var uri, var node) ->
                    out.getNodeBoundBuilder()
                            .setGroup(group.value())
                            .setUri(uri)
                            .setNodeId(node.value());
            case MetadataRecord.PrimaryPromoted(
                            var group,
                            var primary,
                            var epoch,
                            var others,
                            var floorLsn) -> {
                var promoted =
                        out.getPrimaryPromotedBuilder()
                                .setGroup(group.value())
                                .setPrimary(ImageWire.member(primary))
                                .setEpoch(epoch.value());
                promoted.setFloorLsn(floorLsn.value());
                others.forEach(replica -> promoted.addOthers(ImageWire.replica(replica)));
            }
            case MetadataRecord.ReplicaMarked(var group, var member, var state, var floorLsn) ->
                    out.getReplicaMarkedBuilder()
                            .setGroup(group.value())
                            .setMember(ImageWire.member(member))
                            .setState(ImageWire.state(state))
                            .setFloorLsn(floorLsn.value());
            case MetadataRecord.LeaseChanged(var lease) ->
                    out.setLeaseChanged(ImageWire.lease(lease));
            case MetadataRecord.CoordinatorAnnounced(var coordinator) ->
                    out.setCoordinatorAnnounced(ImageWire.coordinator(coordinator));
            case MetadataRecord.CoordinatorRetired(var process) ->
                    out.setCoordinatorRetired(ImageWire.holder(process));
        }
        return out.build();
    }

    private static MetadataRecord record(MetadataChange message) {
        return switch (message.getKindCase()) {
            case DATABASE_CREATED ->
                    new MetadataRecord.DatabaseCreated(message.getDatabaseCreated());
            case DATABASE_DROPPED ->
                    new MetadataRecord.DatabaseDropped(message.getDatabaseDropped());
            case COLLECTION_DECLARED ->
                    new MetadataRecord.CollectionDeclared(
                            ImageWire.collection(message.getCollectionDeclared()));
            case COLLECTION_DROPPED ->
                    new MetadataRecord.CollectionDropped(
                            new CollectionId(message.getCollectionDropped()));
            case DIMENSION_FIXED ->
                    new MetadataRecord.DimensionFixed(
                            new CollectionId(message.getDimensionFixed().getCollectionId()),
                            message.getDimensionFixed().getDimension());
            case INDEX_SET -> {
                var set = message.getIndexSet();
                yield new MetadataRecord.IndexSet(
                        new CollectionId(set.getCollectionId()),
                        set.hasMode() ? ImageWire.mode(set.getMode()) : null,
                        set.getParametersJson());
            }
            case VECTOR_FIELD_SET ->
                    new MetadataRecord.VectorFieldSet(
                            new CollectionId(message.getVectorFieldSet().getCollectionId()),
                            EntryWire.vectorField(message.getVectorFieldSet().getField()));
            case ALIASES_CHANGED ->
                    new MetadataRecord.AliasesChanged(
                            AliasWire.change(message.getAliasesChanged()));
            case PROPERTIES_CHANGED ->
                    new MetadataRecord.PropertiesChanged(
                            new CollectionId(message.getPropertiesChanged().getCollectionId()),
                            DefinitionWire.change(message.getPropertiesChanged()));
            case RESHARDING_CHANGED -> {
                var changed = message.getReshardingChanged();
                yield new MetadataRecord.ReshardingChanged(
                        new CollectionId(changed.getOrigin()),
                        changed.hasResharding()
                                ? ReshardingWire.resharding(changed.getResharding())
                                : null);
            }
            case COLLECTION_IDS_SKIPPED ->
                    new MetadataRecord.CollectionIdsSkipped(message.getCollectionIdsSkipped());
            case FORMAT_LEVEL_RAISED ->
                    new MetadataRecord.FormatLevelRaised(
                            message.getFormatLevelRaised(), message.getLabelRoutingFromMillis());
            case DESCRIPTION_UPDATED ->
                    new MetadataRecord.DescriptionUpdated(
                            new CollectionId(message.getDescriptionUpdated().getCollectionId()),
                            message.getDescriptionUpdated().getDescription());
            case IDS_ALLOCATED -> {
                var ids = message.getIdsAllocated();
                yield new MetadataRecord.IdsAllocated(
                        new CollectionId(ids.getCollectionId()), ids.getFirst(), ids.getCount());
            }
            case GROUP_ADDED ->
                    new MetadataRecord.GroupAdded(ImageWire.group(message.getGroupAdded()));
            case REPLICAS_CHANGED ->
                    new MetadataRecord.ReplicasChanged(
                            new ShardGroupId(message.getReplicasChanged().getGroup()),
                            message.getReplicasChanged().getReplicasList().stream()
                                    .map(ImageWire::replica)
                                    .toList());
            case MIN_ACTIVE_MEMBERS_SET ->
                    new MetadataRecord.MinActiveMembersSet(message.getMinActiveMembersSet());
            case REPLICATION_FACTOR_SET -> {
                var set = message.getReplicationFactorSet();
                yield new MetadataRecord.ReplicationFactorSet(
                        set.getReplicationFactor(),
                        set.getMinActiveMembers(),
                        set.getRaisesMinimum());
            }
            case HOST_CHANGED ->
                    new MetadataRecord.HostChanged(HostWire.host(message.getHostChanged()));
            case HOST_FORGOTTEN -> new MetadataRecord.HostForgotten(message.getHostForgotten());
            case REPLICA_PLACED -> {
                var placed = message.getReplicaPlaced();
                yield new MetadataRecord.ReplicaPlaced(
                        new ShardGroupId(placed.getGroup()), placed.getUri(), placed.getSerial());
            }
            case GROUP_PLACED ->
                    new MetadataRecord.GroupPlaced(
                            ImageWire.group(message.getGroupPlaced().getGroup()),
                            message.getGroupPlaced().getSerial());
            case GROWTH_CHANGED ->
                    new MetadataRecord.GrowthChanged(HostWire.growth(message.getGrowthChanged()));
            case NODE_BOUND -> {
                var bound = message.getNodeBound();
                yield new MetadataRecord.NodeBound(
                        new ShardGroupId(bound.getGroup()),
                        bound.getUri(),
                        new NodeId(bound.getNodeId()));
            }
            case PRIMARY_PROMOTED -> {
                var promoted = message.getPrimaryPromoted();
                yield new MetadataRecord.PrimaryPromoted(
                        new ShardGroupId(promoted.getGroup()),
                        ImageWire.member(promoted.getPrimary()),
                        new Epoch(promoted.getEpoch()),
                        promoted.getOthersList().stream().map(ImageWire::replica).toList(),
                        new Lsn(promoted.getFloorLsn()));
            }
            case REPLICA_MARKED -> {
                var marked = message.getReplicaMarked();
                if (message.hasLogSettings()) {
                    yield new MetadataRecord.LogSettingsSet(
                            LogSettingsWire.settings(message.getLogSettings()),
                            new ShardGroupId(marked.getGroup()),
                            new Lsn(marked.getFloorLsn()));
                }
                yield new MetadataRecord.ReplicaMarked(
                        new ShardGroupId(marked.getGroup()),
                        ImageWire.member(marked.getMember()),
                        ImageWire.state(marked.getState()),
                        new Lsn(marked.getFloorLsn()));
            }
            case LEASE_CHANGED ->
                    new MetadataRecord.LeaseChanged(ImageWire.lease(message.getLeaseChanged()));
            case COORDINATOR_ANNOUNCED ->
                    new MetadataRecord.CoordinatorAnnounced(
                            ImageWire.coordinator(message.getCoordinatorAnnounced()));
            case COORDINATOR_RETIRED ->
                    new MetadataRecord.CoordinatorRetired(
                            ImageWire.holder(message.getCoordinatorRetired()));
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "unknown metadata change type; the sender may run a newer version");
        };
    }
}
