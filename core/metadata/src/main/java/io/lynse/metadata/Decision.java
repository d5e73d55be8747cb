package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The metadata's response to a command. A decision depends only on the image and the command. It
 * uses no clock, randomness or I/O, so every metadata owner reaches the same result.
 */
public sealed interface Decision {

    /**
     * The command is accepted.
     *
     * @param records the records to apply, in order; empty if the command changes nothing
     */
    record Accepted(List<MetadataRecord> records) implements Decision {
        public Accepted {
            records = List.copyOf(records);
        }
    }

    record Rejected(LynseError error) implements Decision {}

    /**
     * The maximum number of shard groups. It is far above practical sizes, and bounds the routing
     * tables, which list every group.
     */
    int GROUPS_MAX = 1024;

    /**
     * The maximum number of replicas per group. The primary waits for each of them before it
     * acknowledges a write.
     */
    int REPLICAS_MAX = 16;

    /**
     * The maximum number of coordinators. It keeps a coordinator that keeps changing its name from
     * filling the image.
     */
    int COORDINATORS_MAX = 64;

    static Decision decide(ClusterImage image, Command command) {
        LeaseEpoch lease = image.lease().epoch();
        if (command instanceof Command.UnderLease(LeaseEpoch commandLease, Command inner)) {
            if (!commandLease.equals(lease)) {
                return rejected(
                        new LynseError.Conflict(
                                "lease "
                                        + commandLease
                                        + " was superseded by lease "
                                        + lease
                                        + ": another coordinator is the leader"));
            }
            return decideUnfenced(image, inner);
        }
        // If no coordinator ever took the lease, there is only one coordinator, and its commands
        // need no fencing.
        if (requiresLease(command) && !lease.equals(LeaseEpoch.NONE)) {
            return rejected(new LynseError.Conflict("only the leading coordinator may do this"));
        }
        return decideUnfenced(image, command);
    }

    /** Returns whether only the leading coordinator may issue the command. */
    private static boolean requiresLease(Command command) {
        return switch (command) {
            case Command.CreateDatabase _,
                    Command.DropDatabase _,
                    Command.DeclareCollection _,
                    Command.DropCollection _,
                    Command.SkipCollectionIds _,
                    Command.SetIndex _,
                    Command.CreateVectorField _,
                    Command.SetVectorFieldIndex _,
                    Command.UpdateDescription _,
                    Command.ChangeAliases _,
                    Command.SwitchCollection _,
                    Command.DefineCollection _,
                    Command.ChangeProperties _,
                    Command.StartResharding _,
                    Command.AdvanceResharding _,
                    Command.FinishResharding _,
                    Command.AddGroup _,
                    Command.AddReplica _,
                    Command.RemoveReplica _,
                    Command.MoveMember _,
                    Command.SetMinActiveMembers _,
                    Command.SetReplicationFactor _,
                    Command.SetLogSettings _,
                    Command.DrainHost _,
                    Command.ForgetHost _,
                    Command.PlaceReplica _,
                    Command.RequestGroups _,
                    Command.PlaceGroup _,
                    Command.OpenGroups _,
                    Command.ConfirmGroups _,
                    Command.RetireReplica _,
                    Command.BindNode _,
                    Command.Promote _,
                    Command.SwitchOver _,
                    Command.ForcePromote _ ->
                    true;
            // These come from primaries or from any coordinator that serves a write, or concern the
            // coordinators and hosts themselves.
            case Command.MarkActive _,
                    Command.MarkStale _,
                    Command.FixDimension _,
                    Command.AllocateIds _,
                    Command.RaiseFormatLevel _,
                    Command.AcquireLease _,
                    Command.RenewLease _,
                    Command.ReleaseLease _,
                    Command.AnnounceCoordinator _,
                    Command.RetireCoordinator _,
                    Command.RegisterHost _,
                    Command.UnderLease _ ->
                    false;
        };
    }

    private static Decision decideUnfenced(ClusterImage image, Command command) {
        return switch (command) {
            case Command.CreateDatabase(String database) ->
                    image.databases().contains(database)
                            ? noChange()
                            : accepted(new MetadataRecord.DatabaseCreated(database));
            case Command.DropDatabase(String database) ->
                    image.databases().contains(database)
                            ? accepted(new MetadataRecord.DatabaseDropped(database))
                            : noChange();
            case Command.DeclareCollection declare -> declare(image, declare);
            case Command.DropCollection(CollectionName name) -> drop(image, name);
            case Command.ChangeAliases(AliasChange change) -> changeAliases(image, change);
            case Command.DefineCollection(var name, var definition) ->
                    DefinitionRules.define(image, name, definition);
            case Command.ChangeProperties(CollectionId id, var change) ->
                    onCollection(
                            image,
                            id,
                            collection ->
                                    DefinitionRules.changeProperties(image, collection, change));
            case Command.StartResharding(CollectionId id, int shards) ->
                    onCollection(
                            image,
                            id,
                            collection -> ReshardingRules.start(image, collection, shards));
            case Command.SwitchCollection(var change) ->
                    onCollection(
                            image,
                            change.loaded(),
                            loaded -> LoadRules.decideSwitch(image, loaded, change));
            case Command.AdvanceResharding advance -> ReshardingRules.advance(image, advance);
            case Command.FinishResharding finish -> ReshardingRules.finish(image, finish);
            case Command.FixDimension(CollectionId id, int dimension) ->
                    onCollection(image, id, collection -> fixDimension(collection, dimension));
            case Command.SetIndex(CollectionId id, var mode, String parameters) ->
                    onIndexes(
                            image,
                            id,
                            _ -> accepted(new MetadataRecord.IndexSet(id, mode, parameters)));
            case Command.CreateVectorField(CollectionId id, var field) ->
                    onIndexes(
                            image,
                            id,
                            collection -> VectorFieldDecisions.create(image, collection, field));
            case Command.SetVectorFieldIndex set ->
                    onIndexes(
                            image,
                            set.collection(),
                            collection -> VectorFieldDecisions.setIndex(collection, set));
            case Command.SkipCollectionIds(long next) ->
                    next <= image.nextCollectionId()
                            ? noChange()
                            : accepted(new MetadataRecord.CollectionIdsSkipped(next));
            case Command.RaiseFormatLevel(int level, long fromMillis) ->
                    level <= image.formatLevel()
                            ? noChange()
                            : accepted(new MetadataRecord.FormatLevelRaised(level, fromMillis));
            case Command.UpdateDescription(CollectionId id, String description) ->
                    onCollection(
                            image,
                            id,
                            _ -> accepted(new MetadataRecord.DescriptionUpdated(id, description)));
            case Command.AllocateIds(CollectionId id, long count, long atLeast) ->
                    onCollection(image, id, collection -> allocate(collection, count, atLeast));
            case Command.AddGroup add -> HostRules.unlessPlaced(image, () -> addGroup(image, add));
            case Command.AddReplica(var group, String uri) ->
                    HostRules.unlessPlaced(image, () -> ReplicaRules.add(image, group, uri));
            case Command.RemoveReplica(var group, String uri) ->
                    ReplicaRules.remove(image, group, uri);
            case Command.MoveMember move ->
                    HostRules.unlessPlaced(image, () -> AddressChangeRules.decide(image, move));
            case Command.SetMinActiveMembers(int minimum) ->
                    MinActiveMembersRules.decide(image, minimum);
            case Command.SetReplicationFactor set -> ReplicationFactorRules.decide(image, set);
            case Command.SetLogSettings set -> setLogSettings(image, set);
            case Command.RegisterHost(HostImage host) -> HostRules.register(image, host);
            case Command.DrainHost(String name, boolean draining) ->
                    HostRules.drain(image, name, draining);
            case Command.ForgetHost(String name) -> HostRules.forget(image, name);
            case Command.PlaceReplica place -> HostRules.place(image, place);
            case Command.RequestGroups(int groups) -> GrowthRules.request(image, groups);
            case Command.PlaceGroup place -> GrowthRules.place(image, place);
            case Command.OpenGroups open -> GrowthRules.open(image, open);
            case Command.ConfirmGroups(int groups) -> GrowthRules.confirm(image, groups);
            case Command.RetireReplica retire -> HostRules.retire(image, retire);
            case Command.BindNode bind -> bind(image, bind);
            case Command.Promote(var group, var candidate, var expected, var seen, var committed) ->
                    PromotionRules.decide(
                            image,
                            group,
                            candidate,
                            expected,
                            seen,
                            committed,
                            PromotionRules.Kind.FAILOVER);
            case Command.SwitchOver(var group, var candidate, var expected, var seen) ->
                    PromotionRules.decide(
                            image,
                            group,
                            candidate,
                            expected,
                            seen,
                            Lsn.NONE,
                            PromotionRules.Kind.PLANNED);
            case Command.ForcePromote(var group, var candidate, var expected, var seen) ->
                    PromotionRules.decide(
                            image,
                            group,
                            candidate,
                            expected,
                            seen,
                            Lsn.NONE,
                            PromotionRules.Kind.FORCED);
            case Command.MarkActive(var group, var member, var epoch, long version) ->
                    mark(image, group, member, epoch, version, ReplicaState.ACTIVE, Lsn.NONE);
            case Command.MarkStale(var group, var member, var epoch, long version, var committed) ->
                    mark(image, group, member, epoch, version, ReplicaState.STALE, committed);
            case Command.AcquireLease(var holder, var seen, long renewals) ->
                    acquire(image.lease(), holder, seen, renewals);
            case Command.RenewLease(var holder, var epoch) ->
                    whileHeld(image.lease(), holder, epoch, image.lease().renewed());
            case Command.ReleaseLease(var holder, var epoch) ->
                    whileHeld(image.lease(), holder, epoch, image.lease().released());
            case Command.AnnounceCoordinator announce -> announce(image, announce);
            case Command.RetireCoordinator(var process, long announcements) ->
                    retire(image.coordinators().get(process), announcements);
            case Command.UnderLease _ ->
                    throw new IllegalArgumentException(
                            "a lease-fenced command cannot wrap another one");
        };
    }

    private static Decision declare(ClusterImage image, Command.DeclareCollection declare) {
        CollectionName name = declare.name();
        if (!image.databases().contains(name.database())) {
            return rejected(new LynseError.NotFound("database", name.database()));
        }
        if (image.collection(name) != null) {
            return rejected(new LynseError.AlreadyExists("collection", name.collection()));
        }
        if (image.collectionByAlias(name).isPresent())
            return rejected(AliasChange.nameIsAlias(name));
        var spec = declare.spec();
        if (spec.validationError().isPresent()) return rejected(spec.validationError().get());
        var tooWide = spec.shardsError(image.shardsMax());
        if (tooWide.isPresent()) return rejected(tooWide.get());
        return accepted(
                new MetadataRecord.CollectionDeclared(
                        new CollectionImage(
                                new CollectionId(image.nextCollectionId()),
                                name,
                                spec.dimension(),
                                spec.elementType(),
                                spec.description(),
                                declare.indexMode(),
                                CollectionImage.NO_PARAMETERS,
                                BucketTable.striped(
                                        GroupLayout.groupsForNewCollection(image, spec.shards()),
                                        image.bucketCount()),
                                0)));
    }

    private static Decision drop(ClusterImage image, CollectionName name) {
        if (!image.databases().contains(name.database())) {
            return rejected(new LynseError.NotFound("database", name.database()));
        }
        if (image.collectionByAlias(name).isPresent())
            return rejected(AliasChange.nameIsAlias(name));
        CollectionImage collection = image.collection(name);
        return collection == null
                ? noChange()
                : accepted(new MetadataRecord.CollectionDropped(collection.id()));
    }

    private static Decision changeAliases(ClusterImage image, AliasChange change) {
        // The level makes an older version refuse the image instead of dropping the aliases.
        if (image.formatLevel() < FormatLevel.ROW_CHANGES.number()) {
            return rejected(
                    new LynseError.Conflict(
                            "aliases require that every node is confirmed to support them"));
        }
        if (!image.databases().contains(change.database())) {
            return rejected(new LynseError.NotFound("database", change.database()));
        }
        var aliases = image.aliasesOf(change.database());
        var error = change.validationError(aliases, name -> image.collection(name) != null);
        if (error.isPresent()) return rejected(error.get());
        return change.applyTo(aliases).equals(aliases)
                ? noChange()
                : accepted(new MetadataRecord.AliasesChanged(change));
    }

    private static Decision fixDimension(CollectionImage collection, int dimension) {
        if (dimension < 1) {
            return rejected(
                    LynseError.invalid("dim", "a dimension must be at least 1: " + dimension));
        }
        if (collection.dimension() == dimension) return noChange();
        if (collection.dimension() != 0) {
            return rejected(
                    LynseError.invalid(
                            "vectors",
                            "Dimension mismatch: expected "
                                    + collection.dimension()
                                    + ", got "
                                    + dimension));
        }
        // The dimension is permanent, so one that no group accepts would make the collection
        // unusable.
        if (dimension > CollectionSpec.DIMENSION_MAX) {
            return rejected(
                    LynseError.invalid(
                            "vectors",
                            "vector dimension must be between 1 and "
                                    + CollectionSpec.DIMENSION_MAX
                                    + ", got "
                                    + dimension));
        }
        return accepted(new MetadataRecord.DimensionFixed(collection.id(), dimension));
    }

    private static Decision allocate(CollectionImage collection, long count, long atLeast) {
        if (count < 1) {
            return rejected(
                    LynseError.invalid("n_vectors", "at least one id must be requested: " + count));
        }
        long first = Math.max(collection.nextId(), atLeast);
        if (first > Long.MAX_VALUE - count) {
            return rejected(
                    new LynseError.Conflict(
                            "collection " + collection.name() + " has no integer ids left"));
        }
        return accepted(new MetadataRecord.IdsAllocated(collection.id(), first, count));
    }

    private static Decision addGroup(ClusterImage image, Command.AddGroup add) {
        var uris = new TreeSet<>(add.replicas());
        if (!uris.add(add.primary()) || uris.size() != add.replicas().size() + 1) {
            return rejected(
                    LynseError.invalid(
                            "replicas",
                            "every member of shard group "
                                    + add.group()
                                    + " must have a distinct address"));
        }
        ShardGroupImage known = image.groups().get(add.group());
        if (known != null) {
            boolean same =
                    known.members().stream()
                            .map(MemberImage::uri)
                            .collect(Collectors.toSet())
                            .equals(uris);
            return same
                    ? noChange()
                    : rejected(new LynseError.AlreadyExists("shard group", add.group().value()));
        }
        if (image.groups().size() >= GROUPS_MAX) {
            return rejected(
                    new LynseError.Conflict(
                            "a cluster can have at most " + GROUPS_MAX + " shard groups"));
        }
        for (ShardGroupImage other : image.groups().values()) {
            for (MemberImage member : other.members()) {
                if (uris.contains(member.uri())) {
                    return rejected(
                            new LynseError.Conflict(
                                    member.uri() + " is a member of shard group " + other.id()));
                }
            }
        }
        // The replicas are empty. Each becomes active when the primary reports that it has caught
        // up.
        return accepted(
                new MetadataRecord.GroupAdded(
                        new ShardGroupImage(
                                add.group(),
                                new MemberImage(add.primary(), null),
                                new Epoch(1),
                                1,
                                add.replicas().stream()
                                        .map(uri ->
                                                new ReplicaImage(
                                                        new MemberImage(uri, null),
                                                        ReplicaState.STALE))
                                        .toList())));
    }

    private static Decision bind(ClusterImage image, Command.BindNode bind) {
        ShardGroupImage group = image.groups().get(bind.group());
        if (group == null) {
            return rejected(new LynseError.NotFound("shard group", bind.group().value()));
        }
        for (ShardGroupImage other : image.groups().values()) {
            for (MemberImage member : other.members()) {
                if (member.is(bind.node()) && !member.uri().equals(bind.uri())) {
                    // A copied data directory. Two nodes with the same id would count as one
                    // member.
                    return rejected(
                            new LynseError.Conflict(
                                    "node "
                                            + bind.node()
                                            + " at "
                                            + bind.uri()
                                            + " is the node of "
                                            + member.uri()
                                            + ", or a copy of it: restore each node's own address"
                                            + " or disk, or stop the copy and start it with"
                                            + " --adopt-copy"));
                }
            }
        }
        for (MemberImage member : group.members()) {
            if (!member.uri().equals(bind.uri())) continue;
            if (member.is(bind.node())) return noChange();
            // If a replica's disk was wiped or swapped, the new node starts as stale, whatever data
            // it claims to have.
            if (!member.bound() || !member.equals(group.primary())) {
                return accepted(
                        new MetadataRecord.NodeBound(bind.group(), bind.uri(), bind.node()));
            }
            return rejected(
                    new LynseError.Conflict(
                            "shard group "
                                    + bind.group()
                                    + " expects the primary "
                                    + member
                                    + ", not node "
                                    + bind.node()));
        }
        return rejected(new LynseError.NotFound("member", bind.uri()));
    }

    private static Decision mark(
            ClusterImage image,
            ShardGroupId id,
            MemberImage member,
            Epoch epoch,
            long version,
            ReplicaState state,
            Lsn committed) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null) return rejected(new LynseError.NotFound("shard group", id.value()));
        if (!group.epoch().equals(epoch)) {
            return rejected(new LynseError.StaleEpoch(epoch, group.epoch()));
        }
        if (group.version() != version) {
            return rejected(
                    new LynseError.Conflict(
                            "shard group "
                                    + id
                                    + " is at version "
                                    + group.version()
                                    + ", not "
                                    + version));
        }
        if (state == ReplicaState.ACTIVE && !image.durability().synchronous()) {
            return rejected(
                    new LynseError.Conflict(
                            "write_mirror_replicas is false, so no replica of shard group "
                                    + id
                                    + " can be marked active"));
        }
        boolean known =
                group.replicas().stream().anyMatch(replica -> replica.member().equals(member));
        if (state == ReplicaState.ACTIVE && (!known || !member.bound())) {
            return rejected(
                    new LynseError.Conflict(member + " is not a replica of shard group " + id));
        }
        return accepted(
                new MetadataRecord.ReplicaMarked(
                        id, member, state, group.floorLsnAfter(committed)));
    }

    private static Decision setLogSettings(ClusterImage image, Command.SetLogSettings set) {
        Decision asMark =
                mark(
                        image,
                        set.group(),
                        MemberImage.NONE,
                        set.epoch(),
                        set.version(),
                        ReplicaState.STALE,
                        Lsn.NONE);
        if (asMark instanceof Rejected) return asMark;
        return accepted(
                new MetadataRecord.LogSettingsSet(
                        set.settings(),
                        set.group(),
                        image.group(set.group()).floorLsnAfter(Lsn.NONE)));
    }

    private static Decision acquire(
            LeaseImage lease, LeaseImage.Holder holder, LeaseEpoch seen, long renewals) {
        if (!lease.epoch().equals(seen) || lease.renewals() != renewals) {
            return rejected(
                    new LynseError.Conflict(
                            "the lease is at epoch "
                                    + lease.epoch()
                                    + " and "
                                    + lease.renewals()
                                    + " renewals, not at "
                                    + seen
                                    + " and "
                                    + renewals));
        }
        return accepted(new MetadataRecord.LeaseChanged(lease.takenBy(holder)));
    }

    private static Decision whileHeld(
            LeaseImage lease, LeaseImage.Holder holder, LeaseEpoch epoch, LeaseImage next) {
        if (!lease.isHeld(holder, epoch)) {
            String state = lease.holder() == null ? "not held" : "held by " + lease.holder();
            return rejected(
                    new LynseError.Conflict(
                            "the lease is " + state + " in epoch " + lease.epoch()));
        }
        return accepted(new MetadataRecord.LeaseChanged(next));
    }

    private static Decision announce(ClusterImage image, Command.AnnounceCoordinator announce) {
        CoordinatorImage known = image.coordinators().get(announce.process());
        if (known == null && image.coordinators().size() >= COORDINATORS_MAX) {
            return rejected(
                    new LynseError.Conflict(
                            "the cluster already has the maximum of "
                                    + COORDINATORS_MAX
                                    + " coordinators"));
        }
        long before = known == null ? 0 : known.announcements();
        return accepted(
                new MetadataRecord.CoordinatorAnnounced(
                        new CoordinatorImage(
                                announce.process(),
                                announce.uri(),
                                before + 1,
                                announce.formatLevel())));
    }

    private static Decision retire(@Nullable CoordinatorImage known, long announcements) {
        if (known == null) return noChange();
        if (known.announcements() != announcements) {
            return rejected(
                    new LynseError.Conflict(
                            "coordinator "
                                    + known.process()
                                    + " has announced itself "
                                    + known.announcements()
                                    + " times, not "
                                    + announcements));
        }
        return accepted(new MetadataRecord.CoordinatorRetired(known.process()));
    }

    private static Decision onCollection(
            ClusterImage image, CollectionId id, Function<CollectionImage, Decision> decide) {
        return image.collection(id)
                .map(decide)
                .orElseGet(() -> rejected(new LynseError.NotFound("collection", id.toString())));
    }

    private static Decision onIndexes(
            ClusterImage image, CollectionId id, Function<CollectionImage, Decision> decide) {
        return onCollection(
                image,
                id,
                collection ->
                        ReshardingRules.unlessCopying(collection, () -> decide.apply(collection)));
    }

    static Decision accepted(MetadataRecord record) {
        return new Accepted(List.of(record));
    }

    static Decision noChange() {
        return new Accepted(List.of());
    }

    static Decision rejected(LynseError error) {
        return new Rejected(error);
    }
}
