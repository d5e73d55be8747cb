package io.lynse.metadata.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionCatalog;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.DropRecords;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.lynse.model.version.ProductVersion;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.MetadataBuckets;
import io.lynse.wire.v1.MetadataCollection;
import io.lynse.wire.v1.MetadataCoordinator;
import io.lynse.wire.v1.MetadataGroup;
import io.lynse.wire.v1.MetadataHolder;
import io.lynse.wire.v1.MetadataImage;
import io.lynse.wire.v1.MetadataLease;
import io.lynse.wire.v1.MetadataMember;
import io.lynse.wire.v1.MetadataReplica;
import io.lynse.wire.v1.MetadataReplicaState;
import io.lynse.wire.v1.MetadataVectorField;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;

/**
 * Converts {@link ClusterImage} and its parts to and from protobuf. Decoding throws
 * IllegalArgumentException for a malformed message.
 */
public final class ImageWire {

    /**
     * The first collection of an image that has a format level. Protobuf ignores unknown fields, so
     * an older version would read such an image without its vector fields. The invalid index mode
     * makes that version reject the image, and becomes its error message.
     */
    private static final MetadataCollection FORMAT_MARKER =
            MetadataCollection.newBuilder()
                    .setId(Long.MAX_VALUE)
                    .setDatabase("format")
                    .setCollection("marker")
                    .setElementType(Wire.elementType(ElementType.FLOAT32))
                    .setIndexMode("the metadata has format version 5; upgrade this node")
                    .build();

    private ImageWire() {}

    public static MetadataImage image(ClusterImage image) {
        var out =
                MetadataImage.newBuilder()
                        .setClusterId(image.clusterId())
                        .setMetaEpoch(image.metaEpoch())
                        .setBucketCount(image.bucketCount())
                        .setWriteMirrorReplicas(image.durability().synchronous())
                        .setMinActiveMembers(image.durability().minActiveMembers())
                        .addAllDatabases(image.databases())
                        .setNextCollectionId(image.nextCollectionId())
                        .setLease(lease(image.lease()))
                        .setFormatLevel(image.formatLevel())
                        .setLabelRoutingFromMillis(image.labelRoutingFromMillis())
                        .setLongSlicesFromMillis(image.longSlicesFromMillis());
        if (image.formatLevel() >= FormatLevel.ATTACHMENTS.number())
            out.addCollections(FORMAT_MARKER);
        image.collections()
                .values()
                .forEach(collection -> out.addCollections(collection(collection)));
        image.groups().values().forEach(group -> out.addGroups(group(group)));
        image.coordinators()
                .values()
                .forEach(coordinator -> out.addCoordinators(coordinator(coordinator)));
        image.drops().ids().forEach(id -> out.addDroppedIds(id.value()));
        if (image.topology() != null) out.setTopology(HostWire.topology(image.topology()));
        if (image.logSettings() != null)
            out.setLogSettings(LogSettingsWire.message(image.logSettings()));
        return out.build();
    }

    public static ByteString toBytes(ClusterImage image) {
        return image(image).toByteString();
    }

    /**
     * Decodes a serialized {@link MetadataImage}.
     *
     * @throws IllegalArgumentException if the bytes are not an image
     */
    public static ClusterImage fromBytes(ByteString bytes) {
        try {
            return image(MetadataImage.parseFrom(bytes));
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    public static ClusterImage image(MetadataImage message) {
        if (message.getFormatLevel() > FormatLevel.CURRENT.number()) {
            throw new IllegalArgumentException(
                    "the cluster metadata cannot be read by Lynse "
                            + ProductVersion.number()
                            + "; upgrade this node");
        }
        var collections = new ArrayList<CollectionImage>();
        for (MetadataCollection entry : message.getCollectionsList()) {
            if (entry.getId() == FORMAT_MARKER.getId()) continue;
            collections.add(collection(entry));
        }
        var groups = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        for (MetadataGroup entry : message.getGroupsList()) {
            ShardGroupImage group = group(entry);
            groups.put(group.id(), group);
        }
        var coordinators = new LinkedHashMap<LeaseImage.Holder, CoordinatorImage>();
        for (MetadataCoordinator entry : message.getCoordinatorsList()) {
            CoordinatorImage coordinator = coordinator(entry);
            coordinators.put(coordinator.process(), coordinator);
        }
        return new ClusterImage(
                message.getClusterId(),
                message.getMetaEpoch(),
                message.getBucketCount(),
                new Durability(
                        message.getWriteMirrorReplicas(),
                        Math.max(1, message.getMinActiveMembers())),
                new TreeSet<>(message.getDatabasesList()),
                CollectionCatalog.of(collections),
                groups,
                message.getNextCollectionId(),
                lease(message.getLease()),
                coordinators,
                message.hasTopology() ? HostWire.topology(message.getTopology()) : null,
                message.getFormatLevel(),
                message.hasLogSettings()
                        ? LogSettingsWire.settings(message.getLogSettings())
                        : null,
                new DropRecords(
                        message.getDroppedIdsList().stream().map(CollectionId::new).toList()),
                message.getLabelRoutingFromMillis(),
                message.getLongSlicesFromMillis());
    }

    static MetadataCollection collection(CollectionImage collection) {
        var out =
                MetadataCollection.newBuilder()
                        .setId(collection.id().value())
                        .setDatabase(collection.name().database())
                        .setCollection(collection.name().storedCollection())
                        .setDimension(collection.dimension())
                        .setElementType(Wire.elementType(collection.elementType()))
                        .setIndexParametersJson(collection.indexParameters())
                        .setBuckets(buckets(collection.table()))
                        .setNextId(collection.nextId())
                        .addAllAliases(collection.aliases())
                        .addAllProperties(DefinitionWire.messages(collection.properties()));
        collection
                .vectorFields()
                .forEach(field -> out.addVectorFields(EntryWire.vectorField(field)));
        if (!collection.origin().equals(collection.id()))
            out.setOrigin(collection.origin().value());
        if (collection.resharding() != null)
            out.setResharding(ReshardingWire.message(collection.resharding()));
        if (collection.description() != null) out.setDescription(collection.description());
        if (collection.indexMode() != null) out.setIndexMode(collection.indexMode().text());
        return out.build();
    }

    static CollectionImage collection(MetadataCollection message) {
        return new CollectionImage(
                new CollectionId(message.getId()),
                CollectionName.ofStored(message.getDatabase(), message.getCollection()),
                message.getDimension(),
                Wire.elementType(message.getElementType()),
                message.hasDescription() ? message.getDescription() : null,
                message.hasIndexMode() ? mode(message.getIndexMode()) : null,
                message.getIndexParametersJson(),
                buckets(message.getBuckets()),
                message.getNextId(),
                message.getVectorFieldsList().stream().map(EntryWire::vectorField).toList(),
                message.getAliasesList(),
                DefinitionWire.properties(message.getPropertiesList()),
                new CollectionId(message.getOrigin() == 0 ? message.getId() : message.getOrigin()),
                message.hasResharding()
                        ? ReshardingWire.resharding(message.getResharding())
                        : null);
    }

    static MetadataVectorField vectorField(CollectionId id, VectorField field) {
        return MetadataVectorField.newBuilder()
                .setCollectionId(id.value())
                .setField(EntryWire.vectorField(field))
                .build();
    }

    static IndexMode mode(String text) {
        return IndexMode.parse(text)
                .orElseThrow(() -> new IllegalArgumentException("unknown index mode: " + text));
    }

    /**
     * Encodes a bucket table. Nearly all tables are striped, and those need only the group names
     * and the bucket count.
     */
    static MetadataBuckets buckets(BucketTable table) {
        var out = MetadataBuckets.newBuilder().setCount(table.bucketCount());
        table.groups().forEach(group -> out.addGroups(group.value()));
        if (!table.isStriped()) out.setNumbers(ByteString.copyFrom(table.encodeNumbers()));
        return out.build();
    }

    static BucketTable buckets(MetadataBuckets message) {
        List<ShardGroupId> groups =
                message.getGroupsList().stream().map(ShardGroupId::new).toList();
        if (message.getNumbers().isEmpty()) return BucketTable.striped(groups, message.getCount());
        ByteBuffer numbers = message.getNumbers().asReadOnlyByteBuffer();
        if (numbers.remaining() != message.getCount() * Short.BYTES) {
            throw new IllegalArgumentException(
                    "a table of "
                            + message.getCount()
                            + " buckets cannot have "
                            + numbers.remaining()
                            + " bytes");
        }
        var byBucket = new ArrayList<ShardGroupId>(message.getCount());
        while (numbers.hasRemaining()) {
            short number = numbers.getShort();
            if (number < 0 || number >= groups.size()) {
                throw new IllegalArgumentException("a bucket table has no group " + number);
            }
            byBucket.add(groups.get(number));
        }
        return BucketTable.of(byBucket);
    }

    public static MetadataGroup group(ShardGroupImage group) {
        var out =
                MetadataGroup.newBuilder()
                        .setGroup(group.id().value())
                        .setPrimary(member(group.primary()))
                        .setEpoch(group.epoch().value())
                        .setVersion(group.version())
                        .setFloorLsn(group.floorLsn().value());
        group.replicas().forEach(replica -> out.addReplicas(replica(replica)));
        return out.build();
    }

    public static ShardGroupImage group(MetadataGroup message) {
        return new ShardGroupImage(
                new ShardGroupId(message.getGroup()),
                member(message.getPrimary()),
                new Epoch(message.getEpoch()),
                message.getVersion(),
                message.getReplicasList().stream().map(ImageWire::replica).toList(),
                new Lsn(message.getFloorLsn()));
    }

    static MetadataReplica replica(ReplicaImage replica) {
        return MetadataReplica.newBuilder()
                .setMember(member(replica.member()))
                .setState(state(replica.state()))
                .build();
    }

    static ReplicaImage replica(MetadataReplica message) {
        return new ReplicaImage(member(message.getMember()), state(message.getState()));
    }

    static MetadataMember member(MemberImage member) {
        var out = MetadataMember.newBuilder().setUri(member.uri());
        NodeId node = member.nodeId();
        if (node != null) out.setNodeId(node.value());
        return out.build();
    }

    static MemberImage member(MetadataMember message) {
        return new MemberImage(
                message.getUri(), message.hasNodeId() ? new NodeId(message.getNodeId()) : null);
    }

    static MetadataReplicaState state(ReplicaState state) {
        return switch (state) {
            case ACTIVE -> MetadataReplicaState.ACTIVE;
            case STALE -> MetadataReplicaState.STALE;
            case SYNCING -> MetadataReplicaState.SYNCING;
        };
    }

    static ReplicaState state(MetadataReplicaState message) {
        return switch (message) {
            case ACTIVE -> ReplicaState.ACTIVE;
            case STALE -> ReplicaState.STALE;
            case SYNCING -> ReplicaState.SYNCING;
            case METADATA_REPLICA_STATE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalArgumentException("a replica has no state");
        };
    }

    static MetadataLease lease(LeaseImage lease) {
        var out =
                MetadataLease.newBuilder()
                        .setEpoch(lease.epoch().value())
                        .setRenewals(lease.renewals());
        LeaseImage.Holder holder = lease.holder();
        if (holder != null) out.setHolder(holder(holder));
        return out.build();
    }

    static LeaseImage lease(MetadataLease message) {
        LeaseImage.@Nullable Holder holder =
                message.hasHolder() ? holder(message.getHolder()) : null;
        return new LeaseImage(new LeaseEpoch(message.getEpoch()), holder, message.getRenewals());
    }

    static MetadataCoordinator coordinator(CoordinatorImage coordinator) {
        return MetadataCoordinator.newBuilder()
                .setProcess(holder(coordinator.process()))
                .setUri(coordinator.uri())
                .setAnnouncements(coordinator.announcements())
                .setFormatLevel(coordinator.formatLevel())
                .build();
    }

    static CoordinatorImage coordinator(MetadataCoordinator message) {
        return new CoordinatorImage(
                holder(message.getProcess()),
                message.getUri(),
                message.getAnnouncements(),
                message.getFormatLevel());
    }

    static MetadataHolder holder(LeaseImage.Holder holder) {
        return MetadataHolder.newBuilder()
                .setCoordinator(holder.coordinator())
                .setIncarnation(holder.incarnation())
                .build();
    }

    static LeaseImage.Holder holder(MetadataHolder message) {
        return new LeaseImage.Holder(message.getCoordinator(), message.getIncarnation());
    }
}
