package io.lynse.metadata.wire;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.wire.AliasWire;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.MetadataCommand;

/**
 * Converts {@link Command} to and from protobuf. Decoding throws IllegalArgumentException for a
 * malformed message.
 */
public final class CommandWire {

    private CommandWire() {}

    public static MetadataCommand command(Command command) {
        var out = MetadataCommand.newBuilder();
        if (command instanceof Command.UnderLease(LeaseEpoch lease, Command inner)) {
            return fill(out.setUnderLease(lease.value()), inner).build();
        }
        return fill(out, command).build();
    }

    public static Command command(MetadataCommand message) {
        Command unfenced = decodeUnfenced(message);
        return message.hasUnderLease()
                ? new Command.UnderLease(new LeaseEpoch(message.getUnderLease()), unfenced)
                : unfenced;
    }

    private static MetadataCommand.Builder fill(MetadataCommand.Builder out, Command command) {
        switch (command) {
            case Command.CreateDatabase(var database) -> out.setCreateDatabase(database);
            case Command.DropDatabase(var database) -> out.setDropDatabase(database);
            case Command.DeclareCollection declare -> out.setDeclareCollection(declare(declare));
            case Command.DropCollection(var name) ->
                    out.getDropCollectionBuilder()
                            .setDatabase(name.database())
                            .setCollection(name.storedCollection());
            case Command.FixDimension(var id, int dimension) ->
                    out.getFixDimensionBuilder()
                            .setCollectionId(id.value())
                            .setDimension(dimension);
            case Command.SetIndex(var id, var mode, var parameters) -> {
                var set =
                        out.getSetIndexBuilder()
                                .setCollectionId(id.value())
                                .setParametersJson(parameters);
                if (mode != null) set.setMode(mode.text());
            }
            case Command.CreateVectorField(var id, var field) ->
                    out.setCreateVectorField(ImageWire.vectorField(id, field));
            case Command.SetVectorFieldIndex(var id, var field, var mode, var parameters) ->
                    out.getSetVectorFieldIndexBuilder()
                            .setCollectionId(id.value())
                            .setField(field)
                            .setMode(mode.text())
                            .setParameters(IndexWire.message(parameters));
            case Command.SwitchCollection(var change) ->
                    out.setSwitchCollection(DefinitionWire.message(change));
            case Command.ChangeAliases(var change) ->
                    out.setChangeAliases(AliasWire.message(change));
            case Command.DefineCollection(var name, var definition) ->
                    out.setDefineCollection(DefinitionWire.message(name, definition));
            case Command.ChangeProperties(var id, var change) ->
                    out.setChangeProperties(DefinitionWire.message(id, change));
            case Command.StartResharding(var id, int shards) ->
                    out.getStartReshardingBuilder().setCollectionId(id.value()).setShards(shards);
            case Command.AdvanceResharding(var origin, long version, var next) ->
                    out.getAdvanceReshardingBuilder()
                            .setOrigin(origin.value())
                            .setVersion(version)
                            .setNext(ReshardingWire.phase(next));
            case Command.FinishResharding(var origin, long version) ->
                    out.getFinishReshardingBuilder().setOrigin(origin.value()).setVersion(version);
            case Command.SkipCollectionIds(long next) -> out.setSkipCollectionIds(next);
            case Command.RaiseFormatLevel(int level, long fromMillis) ->
                    out.setRaiseFormatLevel(level).setLabelRoutingFromMillis(fromMillis);
            case Command.UpdateDescription(var id, var text) ->
                    out.getUpdateDescriptionBuilder()
                            .setCollectionId(id.value())
                            .setDescription(text);
            case Command.AllocateIds(var id, long count, long atLeast) ->
                    out.getAllocateIdsBuilder()
                            .setCollectionId(id.value())
                            .setCount(count)
                            .setAtLeast(atLeast);
            case Command.AddGroup(var group, var primary, var replicas) ->
                    out.getAddGroupBuilder()
                            .setGroup(group.value())
                            .setPrimary(primary)
                            .addAllReplicas(replicas);
            case Command.AddReplica(var group, var uri) ->
                    out.getAddReplicaBuilder().setGroup(group.value()).setUri(uri);
            case Command.RemoveReplica(var group, var uri) ->
                    out.getRemoveReplicaBuilder().setGroup(group.value()).setUri(uri);
            case Command.MoveMember(var group, var member, var uri, var expected, var seen) ->
                    out.getMoveMemberBuilder()
                            .setMember(promote(group, member, expected, seen))
                            .setUri(uri);
            case Command.SetMinActiveMembers(int minimum) -> out.setSetMinActiveMembers(minimum);
            case Command.SetLogSettings(var settings, var group, var epoch, long version) ->
                    out.setMarkStale(mark(group, MemberImage.NONE, epoch, version))
                            .setLogSettings(LogSettingsWire.message(settings));
            case Command.RegisterHost(var host) -> out.setRegisterHost(HostWire.host(host));
            case Command.DrainHost(var name, boolean draining) ->
                    out.getDrainHostBuilder().setName(name).setDraining(draining);
            case Command.ForgetHost(var name) -> out.setForgetHost(name);
            case Command.PlaceReplica(var group, var host, long version) ->
                    out.getPlaceReplicaBuilder()
                            .setGroup(group.value())
                            .setHost(host)
                            .setVersion(version);
            case Command.RequestGroups(int groups) -> out.setRequestGroups(groups);
            case Command.PlaceGroup(var group, var host, long version) ->
                    out.getPlaceGroupBuilder()
                            .setGroup(group.value())
                            .setHost(host)
                            .setVersion(version);
            case Command.OpenGroups(int groups, long fromMillis) ->
                    out.getOpenGroupsBuilder().setGroups(groups).setFromMillis(fromMillis);
            case Command.ConfirmGroups(int groups) -> out.setConfirmGroups(groups);
            case Command.SetReplicationFactor(int expected, int factor) ->
                    out.getSetReplicationFactorBuilder()
                            .setExpected(expected)
                            .setReplicationFactor(factor);
            case Command.RetireReplica(var group, var uri, long version) ->
                    out.getRetireReplicaBuilder()
                            .setGroup(group.value())
                            .setUri(uri)
                            .setVersion(version);
            case Command.BindNode(var group, var uri, var node) ->
                    out.getBindNodeBuilder()
                            .setGroup(group.value())
                            .setUri(uri)
                            .setNodeId(node.value());
            case Command.Promote(var group, var candidate, var expected, var seen, var committed) ->
                    out.setPromote(
                            promote(group, candidate, expected, seen).toBuilder()
                                    .setCommittedLsn(committed.value()));
            case Command.SwitchOver(var group, var candidate, var expected, var seen) ->
                    out.setSwitchOver(promote(group, candidate, expected, seen));
            case Command.ForcePromote(var group, var candidate, var expected, var seen) ->
                    out.setForcePromote(promote(group, candidate, expected, seen));
            case Command.MarkActive(var group, var member, var epoch, long version) ->
                    out.setMarkActive(mark(group, member, epoch, version));
            case Command.MarkStale(var group, var member, var epoch, long version, var committed) ->
                    out.setMarkStale(
                            mark(group, member, epoch, version).toBuilder()
                                    .setCommittedLsn(committed.value()));
            case Command.AcquireLease(var holder, var seen, long renewals) ->
                    out.getAcquireLeaseBuilder()
                            .setHolder(ImageWire.holder(holder))
                            .setSeenEpoch(seen.value())
                            .setRenewalsSeen(renewals);
            case Command.RenewLease(var holder, var epoch) ->
                    out.getRenewLeaseBuilder()
                            .setHolder(ImageWire.holder(holder))
                            .setEpoch(epoch.value());
            case Command.ReleaseLease(var holder, var epoch) ->
                    out.getReleaseLeaseBuilder()
                            .setHolder(ImageWire.holder(holder))
                            .setEpoch(epoch.value());
            case Command.AnnounceCoordinator(var process, var uri, int formatLevel) ->
                    out.getAnnounceCoordinatorBuilder()
                            .setFormatLevel(formatLevel)
                            .setProcess(ImageWire.holder(process))
                            .setUri(uri);
            case Command.RetireCoordinator(var process, long announcements) ->
                    out.getRetireCoordinatorBuilder()
                            .setProcess(ImageWire.holder(process))
                            .setAnnouncements(announcements);
            case Command.UnderLease _ ->
                    throw new IllegalArgumentException(
                            "a lease-fenced command cannot wrap another one");
        }
        return out;
    }

    private static Command decodeUnfenced(MetadataCommand message) {
        return switch (message.getKindCase()) {
            case CREATE_DATABASE -> new Command.CreateDatabase(message.getCreateDatabase());
            case DROP_DATABASE -> new Command.DropDatabase(message.getDropDatabase());
            case DECLARE_COLLECTION -> declare(message.getDeclareCollection());
            case DROP_COLLECTION ->
                    new Command.DropCollection(
                            CollectionName.ofStored(
                                    message.getDropCollection().getDatabase(),
                                    message.getDropCollection().getCollection()));
            case FIX_DIMENSION ->
                    new Command.FixDimension(
                            new CollectionId(message.getFixDimension().getCollectionId()),
                            message.getFixDimension().getDimension());
            case SET_INDEX -> {
                var set = message.getSetIndex();
                yield new Command.SetIndex(
                        new CollectionId(set.getCollectionId()),
                        set.hasMode() ? ImageWire.mode(set.getMode()) : null,
                        set.getParametersJson());
            }
            case CREATE_VECTOR_FIELD ->
                    new Command.CreateVectorField(
                            new CollectionId(message.getCreateVectorField().getCollectionId()),
                            EntryWire.vectorField(message.getCreateVectorField().getField()));
            case SET_VECTOR_FIELD_INDEX -> {
                var set = message.getSetVectorFieldIndex();
                IndexMode mode = ImageWire.mode(set.getMode());
                yield new Command.SetVectorFieldIndex(
                        new CollectionId(set.getCollectionId()),
                        set.getField(),
                        mode,
                        IndexWire.parameters(mode, set.getParameters()));
            }
            case SWITCH_COLLECTION ->
                    new Command.SwitchCollection(
                            DefinitionWire.collectionSwitch(message.getSwitchCollection()));
            case CHANGE_ALIASES ->
                    new Command.ChangeAliases(AliasWire.change(message.getChangeAliases()));
            case DEFINE_COLLECTION ->
                    new Command.DefineCollection(
                            DefinitionWire.name(message.getDefineCollection()),
                            DefinitionWire.definition(message.getDefineCollection()));
            case CHANGE_PROPERTIES ->
                    new Command.ChangeProperties(
                            new CollectionId(message.getChangeProperties().getCollectionId()),
                            DefinitionWire.change(message.getChangeProperties()));
            case START_RESHARDING ->
                    new Command.StartResharding(
                            new CollectionId(message.getStartResharding().getCollectionId()),
                            message.getStartResharding().getShards());
            case ADVANCE_RESHARDING -> {
                var advance = message.getAdvanceResharding();
                yield new Command.AdvanceResharding(
                        new CollectionId(advance.getOrigin()),
                        advance.getVersion(),
                        ReshardingWire.phase(advance.getNext()));
            }
            case FINISH_RESHARDING ->
                    new Command.FinishResharding(
                            new CollectionId(message.getFinishResharding().getOrigin()),
                            message.getFinishResharding().getVersion());
            case SKIP_COLLECTION_IDS ->
                    new Command.SkipCollectionIds(message.getSkipCollectionIds());
            case RAISE_FORMAT_LEVEL ->
                    new Command.RaiseFormatLevel(
                            message.getRaiseFormatLevel(), message.getLabelRoutingFromMillis());
            case UPDATE_DESCRIPTION ->
                    new Command.UpdateDescription(
                            new CollectionId(message.getUpdateDescription().getCollectionId()),
                            message.getUpdateDescription().getDescription());
            case ALLOCATE_IDS -> {
                var allocate = message.getAllocateIds();
                yield new Command.AllocateIds(
                        new CollectionId(allocate.getCollectionId()),
                        allocate.getCount(),
                        allocate.getAtLeast());
            }
            case ADD_GROUP ->
                    new Command.AddGroup(
                            new ShardGroupId(message.getAddGroup().getGroup()),
                            message.getAddGroup().getPrimary(),
                            message.getAddGroup().getReplicasList());
            case ADD_REPLICA ->
                    new Command.AddReplica(
                            new ShardGroupId(message.getAddReplica().getGroup()),
                            message.getAddReplica().getUri());
            case REMOVE_REPLICA ->
                    new Command.RemoveReplica(
                            new ShardGroupId(message.getRemoveReplica().getGroup()),
                            message.getRemoveReplica().getUri());
            case MOVE_MEMBER ->
                    decodePromotion(
                            message.getMoveMember().getMember(),
                            (group, member, expected, seen) ->
                                    new Command.MoveMember(
                                            group,
                                            member,
                                            message.getMoveMember().getUri(),
                                            expected,
                                            seen));
            case SET_MIN_ACTIVE_MEMBERS ->
                    new Command.SetMinActiveMembers(message.getSetMinActiveMembers());
            case REGISTER_HOST ->
                    new Command.RegisterHost(HostWire.host(message.getRegisterHost()));
            case DRAIN_HOST ->
                    new Command.DrainHost(
                            message.getDrainHost().getName(), message.getDrainHost().getDraining());
            case FORGET_HOST -> new Command.ForgetHost(message.getForgetHost());
            case PLACE_REPLICA -> {
                var place = message.getPlaceReplica();
                yield new Command.PlaceReplica(
                        new ShardGroupId(place.getGroup()), place.getHost(), place.getVersion());
            }
            case REQUEST_GROUPS -> new Command.RequestGroups(message.getRequestGroups());
            case PLACE_GROUP -> {
                var place = message.getPlaceGroup();
                yield new Command.PlaceGroup(
                        new ShardGroupId(place.getGroup()), place.getHost(), place.getVersion());
            }
            case OPEN_GROUPS ->
                    new Command.OpenGroups(
                            message.getOpenGroups().getGroups(),
                            message.getOpenGroups().getFromMillis());
            case CONFIRM_GROUPS -> new Command.ConfirmGroups(message.getConfirmGroups());
            case SET_REPLICATION_FACTOR -> {
                var set = message.getSetReplicationFactor();
                yield new Command.SetReplicationFactor(
                        set.getExpected(), set.getReplicationFactor());
            }
            case RETIRE_REPLICA -> {
                var retire = message.getRetireReplica();
                yield new Command.RetireReplica(
                        new ShardGroupId(retire.getGroup()), retire.getUri(), retire.getVersion());
            }
            case BIND_NODE -> {
                var bind = message.getBindNode();
                yield new Command.BindNode(
                        new ShardGroupId(bind.getGroup()),
                        bind.getUri(),
                        new NodeId(bind.getNodeId()));
            }
            case PROMOTE ->
                    decodePromotion(
                            message.getPromote(),
                            (group, candidate, expected, seen) ->
                                    new Command.Promote(
                                            group,
                                            candidate,
                                            expected,
                                            seen,
                                            new Lsn(message.getPromote().getCommittedLsn())));
            case SWITCH_OVER -> decodePromotion(message.getSwitchOver(), Command.SwitchOver::new);
            case FORCE_PROMOTE ->
                    decodePromotion(message.getForcePromote(), Command.ForcePromote::new);
            case MARK_ACTIVE -> decodeMark(message.getMarkActive(), Command.MarkActive::new);
            case MARK_STALE ->
                    decodeMark(
                            message.getMarkStale(),
                            (group, member, epoch, version) ->
                                    message.hasLogSettings()
                                            ? new Command.SetLogSettings(
                                                    LogSettingsWire.settings(
                                                            message.getLogSettings()),
                                                    group,
                                                    epoch,
                                                    version)
                                            : new Command.MarkStale(
                                                    group,
                                                    member,
                                                    epoch,
                                                    version,
                                                    new Lsn(
                                                            message.getMarkStale()
                                                                    .getCommittedLsn())));
            case ACQUIRE_LEASE -> {
                var acquire = message.getAcquireLease();
                yield new Command.AcquireLease(
                        ImageWire.holder(acquire.getHolder()),
                        new LeaseEpoch(acquire.getSeenEpoch()),
                        acquire.getRenewalsSeen());
            }
            case RENEW_LEASE ->
                    new Command.RenewLease(
                            ImageWire.holder(message.getRenewLease().getHolder()),
                            new LeaseEpoch(message.getRenewLease().getEpoch()));
            case RELEASE_LEASE ->
                    new Command.ReleaseLease(
                            ImageWire.holder(message.getReleaseLease().getHolder()),
                            new LeaseEpoch(message.getReleaseLease().getEpoch()));
            case ANNOUNCE_COORDINATOR ->
                    new Command.AnnounceCoordinator(
                            ImageWire.holder(message.getAnnounceCoordinator().getProcess()),
                            message.getAnnounceCoordinator().getUri(),
                            message.getAnnounceCoordinator().getFormatLevel());
            case RETIRE_COORDINATOR ->
                    new Command.RetireCoordinator(
                            ImageWire.holder(message.getRetireCoordinator().getProcess()),
                            message.getRetireCoordinator().getAnnouncements());
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "unknown metadata command type; the sender may run a newer version");
        };
    }

    private static MetadataCommand.DeclareCollection declare(Command.DeclareCollection declare) {
        CollectionSpec spec = declare.spec();
        var out =
                MetadataCommand.DeclareCollection.newBuilder()
                        .setDatabase(declare.name().database())
                        .setCollection(declare.name().storedCollection())
                        .setDimension(spec.dimension())
                        .setShards(spec.shards())
                        .setElementType(Wire.elementType(spec.elementType()));
        if (spec.description() != null) out.setDescription(spec.description());
        if (declare.indexMode() != null) out.setIndexMode(declare.indexMode().text());
        return out.build();
    }

    private static Command declare(MetadataCommand.DeclareCollection message) {
        return new Command.DeclareCollection(
                CollectionName.ofStored(message.getDatabase(), message.getCollection()),
                new CollectionSpec(
                        message.getDimension(),
                        Wire.elementType(message.getElementType()),
                        message.hasDescription() ? message.getDescription() : null,
                        message.getShards()),
                message.hasIndexMode() ? ImageWire.mode(message.getIndexMode()) : null);
    }

    private static MetadataCommand.Promote promote(
            ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen) {
        return MetadataCommand.Promote.newBuilder()
                .setGroup(group.value())
                .setCandidate(ImageWire.member(candidate))
                .setExpectedEpoch(expected.value())
                .setSeenEpoch(seen.value())
                .build();
    }

    private interface PromotionFactory {
        Command of(ShardGroupId group, MemberImage candidate, Epoch expected, Epoch seen);
    }

    private static Command decodePromotion(
            MetadataCommand.Promote message, PromotionFactory factory) {
        return factory.of(
                new ShardGroupId(message.getGroup()),
                ImageWire.member(message.getCandidate()),
                new Epoch(message.getExpectedEpoch()),
                new Epoch(message.getSeenEpoch()));
    }

    private static MetadataCommand.Mark mark(
            ShardGroupId group, MemberImage member, Epoch epoch, long version) {
        return MetadataCommand.Mark.newBuilder()
                .setGroup(group.value())
                .setMember(ImageWire.member(member))
                .setEpoch(epoch.value())
                .setVersion(version)
                .build();
    }

    private interface MarkFactory {
        Command of(ShardGroupId group, MemberImage member, Epoch epoch, long version);
    }

    private static Command decodeMark(MetadataCommand.Mark message, MarkFactory factory) {
        return factory.of(
                new ShardGroupId(message.getGroup()),
                ImageWire.member(message.getMember()),
                new Epoch(message.getEpoch()),
                message.getVersion());
    }
}
