package io.lynse.coordinator.collection;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.control.IndexProgress;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.DefinitionRules;
import io.lynse.metadata.Generation;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.wire.MetadataSize;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Creates, changes and drops databases and collections.
 *
 * <p>Each change is committed to the metadata first and then applied to the shard groups. A group
 * that was unavailable is reconciled when it returns. A create that fails partway therefore still
 * completes eventually.
 */
public final class CollectionService {

    private static final Logger log = LoggerFactory.getLogger(CollectionService.class);

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(15);

    /**
     * A dropped name is free as soon as the metadata commits the drop, so the request waits only
     * briefly for unavailable groups.
     */
    private static final Duration DROP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

    /** Bounds the time to notice that a node died during an index build. */
    private static final Duration INDEX_ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

    /** The part of an attempt's timeout that is reserved for the node's response. */
    private static final Duration RESPONSE_MARGIN = Duration.ofMillis(500);

    /** Appended to the error of a drop-and-create request that failed partway. */
    private static final String PARTLY_APPLIED =
            "the operation was partly applied; a retry will first drop whatever exists by then";

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final CatalogLookup catalog;
    private final GroupCalls groups;
    private final SchemaCalls schema;
    private final CollectionLoads loads;
    private final GroupRequests groupRequests;
    private final FormatGate gate;
    private final Function<ClusterImage, Optional<String>> outdatedReason;
    private final Consumer<ClusterImage> requireNodeRoom;
    private final UnknownShardMonitor unknownShards;
    private final FailureReports failureReports;
    private final Supplier<byte[]> writeIds;

    /**
     * Creates the service.
     *
     * @param outdatedReason returns a reason if an image is older than the data in the shard groups
     * @param requireNodeRoom throws if a node has no room for another collection
     * @param writeIds supplies 16 random bytes
     * @param storeImage uploads the cluster image, or is null without an object store
     */
    public CollectionService(
            MetadataAuthority authority,
            LeaderCommands commands,
            CatalogLookup catalog,
            GroupCalls groups,
            SwitchGate switches,
            FailureReports failureReports,
            FormatGate gate,
            Function<ClusterImage, Optional<String>> outdatedReason,
            Consumer<ClusterImage> requireNodeRoom,
            UnknownShardMonitor unknownShards,
            Supplier<byte[]> writeIds,
            @Nullable Consumer<Deadline> storeImage) {
        this.outdatedReason = outdatedReason;
        this.requireNodeRoom = requireNodeRoom;
        this.unknownShards = unknownShards;
        this.failureReports = failureReports;
        this.authority = authority;
        this.commands = commands;
        this.catalog = catalog;
        this.groups = groups;
        this.gate = gate;
        this.schema = new SchemaCalls(groups, failureReports);
        this.writeIds = writeIds;
        this.groupRequests = new GroupRequests(authority, commands);
        this.loads =
                new CollectionLoads(
                        authority, commands, groups, schema, switches, unknownShards, storeImage);
    }

    public CollectionLoads loads() {
        return loads;
    }

    public void createDatabase(String database, boolean dropIfExists, Deadline deadline) {
        boolean dropped = dropIfExists && dropDatabase(database, deadline);
        try {
            LeaseEpoch lease = propose(new Command.CreateDatabase(database), deadline).lease();
            applyCommitted(() ->
                    applyToGroups(
                            allGroups(), OutgoingEntry.createDatabase(database), lease, deadline));
        } catch (LynseException failed) {
            throw dropped || dropIfExists && authority.image().databases().contains(database)
                    ? failed.afterCompletedStep(PARTLY_APPLIED)
                    : failed;
        }
    }

    /** Drops a database and returns whether it existed. */
    public boolean dropDatabase(String database, Deadline deadline) {
        for (CollectionImage collection : authority.image().catalog().inDatabase(database)) {
            unknownShards.requireRemovable(collection, deadline);
        }
        // Read the id limit before proposing. The entry may reach a group much later, when the
        // database has been recreated with new collections. The next reconciliation drops any
        // collection that is created between this read and the proposal.
        long idLimit = authority.image().nextCollectionId();
        LeaderCommands.Result dropped = propose(new Command.DropDatabase(database), deadline);
        if (dropped.records().isEmpty()) return false;
        Deadline within = deadline.atMost(DROP_TIMEOUT);
        var _ =
                groups.inParallel(
                        allGroups(),
                        group -> dropDatabaseOn(group, database, idLimit, dropped.lease(), within));
        return true;
    }

    /** Spares the unknown shards. Returns false if the reconciliation must complete the drop. */
    private boolean dropDatabaseOn(
            ShardGroupId group,
            String database,
            long idLimit,
            LeaseEpoch lease,
            Deadline deadline) {
        try {
            long limit =
                    UnknownShards.dropLimit(
                            unknownShards.check(group, deadline), database, idLimit);
            applyToGroups(
                    List.of(group), OutgoingEntry.dropDatabase(database, limit), lease, deadline);
            if (limit == idLimit) return true;
        } catch (LynseException unavailable) {
            logDelayedDrop(OutgoingEntry.dropDatabase(database, idLimit), unavailable);
        }
        failureReports.reportCatalog(group);
        return false;
    }

    /** Opens or creates a collection. An existing collection keeps its stored settings. */
    public CollectionImage open(
            CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline) {
        if (!dropIfExists) return open(name, spec, deadline);
        spec.requireValid(); // validate before the old collection is dropped
        requireCreatable(name, spec, deadline);
        MetadataSize.requireRoom(
                authority.image(),
                new Command.DropCollection(name),
                new Command.DeclareCollection(name, spec, IndexMode.DEFAULT));
        boolean dropped = drop(name, deadline);
        try {
            return open(name, spec, deadline);
        } catch (LynseException failed) {
            throw dropped || authority.image().collection(name) != null
                    ? failed.afterCompletedStep(PARTLY_APPLIED)
                    : failed;
        }
    }

    private void requireCreatable(CollectionName name, CollectionSpec spec, Deadline deadline) {
        requireShards(spec, deadline);
        requireNodeRoom.accept(authority.image());
        requireName(name, deadline);
        requireCurrentMetadata(deadline);
        unknownShards.requireCreatable(name, spec.shards(), deadline);
        if (authority.image().databases().contains(name.database()))
            groupRequests.await(spec.shards(), deadline);
    }

    private CollectionImage open(CollectionName name, CollectionSpec spec, Deadline deadline) {
        var existing = catalog.find(name);
        if (existing.isPresent()) return checkElementType(existing.get(), spec);
        requireCreatable(name, spec, deadline);
        loads.abandonAllOf(name, deadline);
        LeaseEpoch lease;
        try {
            // As in LynseDB, a collection that is created through a coordinator has an index from
            // the start.
            lease =
                    propose(new Command.DeclareCollection(name, spec, IndexMode.DEFAULT), deadline)
                            .lease();
        } catch (LynseException raced) {
            // Another client created the collection first, so open that one.
            if (raced.error() instanceof LynseError.AlreadyExists) {
                return checkElementType(catalog.require(name), spec);
            }
            throw raced;
        }
        CollectionImage declared = catalog.require(name);
        applyCommitted(() ->
                applyToGroups(
                        declared.table().groups(),
                        OutgoingEntry.create(declared),
                        lease,
                        deadline));
        return declared;
    }

    /** Creates a collection with one command, and with one entry for each of its groups. */
    public CollectionImage create(
            CollectionName name, CollectionDefinition definition, Deadline deadline) {
        // Validate first, so that a rejected request does not raise the format level.
        Optional<LynseError> error =
                DefinitionRules.validationError(
                        GroupRequests.project(
                                authority.confirmedImage(deadline.atMost(PROPOSAL_TIMEOUT)),
                                definition.spec().shards()),
                        name,
                        definition);
        if (error.isPresent()) throw new LynseException(error.get());
        definition.requireIndexesSupportedAt(authority.image().formatLevel());
        requireNodeRoom.accept(authority.image());
        requireName(name, deadline);
        requireCurrentMetadata(deadline);
        gate.requireEverywhere(
                VectorField.formatLevel(definition.vectorFields()),
                deadline.atMost(PROPOSAL_TIMEOUT));
        loads.abandonAllOf(name, deadline);
        CollectionDefinition sized = WidthPolicy.withInitialShards(definition, authority.image());
        unknownShards.requireCreatable(name, sized.spec().shards(), deadline);
        groupRequests.await(sized.spec().shards(), deadline);
        LeaderCommands.Result result = propose(new Command.DefineCollection(name, sized), deadline);
        CollectionImage declared =
                ((MetadataRecord.CollectionDeclared) result.records().getFirst()).collection();
        applyCommitted(() ->
                applyToGroups(
                        declared.table().groups(),
                        OutgoingEntry.createWithFields(declared),
                        result.lease(),
                        deadline));
        return declared;
    }

    /** Changes properties. The shard groups receive only those that remove vectors. */
    public void updateProperties(
            CollectionImage collection, PropertyChange change, Deadline deadline) {
        requirePropertySupport(deadline);
        var removed = RemovedVectors.of(change.set());
        if (!removed.isEmpty()) {
            removed.requireSupportedAt(latestImage(deadline).formatLevel());
            requireFormatLevel(FormatLevel.VECTOR_STORAGE, deadline);
        }
        LeaseEpoch lease =
                propose(new Command.ChangeProperties(collection.id(), change), deadline).lease();
        if (removed.isEmpty()) return;
        applyCommitted(() ->
                applyToGroups(
                        collection.table().groups(),
                        OutgoingEntry.removeVectors(collection.id(), removed),
                        lease,
                        deadline));
    }

    public void requirePropertySupport(Deadline deadline) {
        requireFormatLevel(FormatLevel.ROW_CHANGES, deadline);
    }

    public void requireFormatLevel(FormatLevel level, Deadline deadline) {
        gate.requireEverywhere(level, deadline.atMost(PROPOSAL_TIMEOUT));
    }

    /** An older process cannot decode a name beyond the ASCII rule. */
    private void requireName(CollectionName name, Deadline deadline) {
        if (name.formatLevel() != FormatLevel.VECTORS)
            requireFormatLevel(name.formatLevel(), deadline);
    }

    /** An older metadata owner would ignore the number of shards, and choose other groups. */
    private void requireShards(CollectionSpec spec, Deadline deadline) {
        if (spec.shards() == 0) return;
        Deadline within = deadline.atMost(PROPOSAL_TIMEOUT);
        spec.requireValid(authority.confirmedImage(within).requestableShardsMax());
        gate.requireEverywhere(FormatLevel.ROW_CHANGES, within);
    }

    /**
     * Checks that the metadata is not older than the shard groups.
     *
     * @throws LynseException Conflict if it is older, because the next collection id may already be
     *     in use
     */
    private void requireCurrentMetadata(Deadline deadline) {
        // The local image may lag, so confirm before rejecting.
        if (outdatedReason.apply(authority.image()).isEmpty()) return;
        outdatedReason
                .apply(authority.confirmedImage(deadline))
                .ifPresent(reason -> {
                    throw new LynseException(
                            new LynseError.Conflict("cannot create a collection: " + reason));
                });
    }

    private static CollectionImage checkElementType(CollectionImage existing, CollectionSpec spec) {
        if (existing.elementType() == spec.elementType()) return existing;
        throw new LynseException(
                LynseError.invalid(
                        "dtypes",
                        "Invalid argument: collection "
                                + existing.name().collection()
                                + " stores "
                                + existing.elementType().text()
                                + ", not "
                                + spec.elementType().text()));
    }

    /**
     * Drops a collection and returns whether it existed.
     *
     * @throws LynseException NotFound if the database does not exist
     */
    public boolean drop(CollectionName name, Deadline deadline) {
        var existing = catalog.find(name);
        if (existing.isEmpty()) {
            if (authority.image().collectionByAlias(name).isEmpty()) return false;
            throw new LynseException(AliasChange.nameIsAlias(name));
        }
        unknownShards.requireRemovable(existing.get(), deadline);
        LeaseEpoch lease = propose(new Command.DropCollection(name), deadline).lease();
        for (Generation generation : existing.get().generations()) {
            drop(generation.table().groups(), OutgoingEntry.drop(generation.id()), lease, deadline);
        }
        return true;
    }

    private void drop(
            List<ShardGroupId> targets, OutgoingEntry entry, LeaseEpoch lease, Deadline deadline) {
        try {
            applyToGroups(targets, entry, lease, deadline.atMost(DROP_TIMEOUT));
        } catch (LynseException unavailable) {
            logDelayedDrop(entry, unavailable);
        }
    }

    private static void logDelayedDrop(OutgoingEntry entry, LynseException cause) {
        log.atWarn()
                .addKeyValue("entry", entry.name())
                .addKeyValue("reason", cause.error().message())
                .log(
                        "drop not applied on a shard group; it will be applied when the group is"
                                + " available");
    }

    /** Changes aliases. Only the metadata stores them, so no shard group receives an entry. */
    public void changeAliases(AliasChange change, Deadline deadline) {
        Deadline within = deadline.atMost(PROPOSAL_TIMEOUT);
        // Validate first, so that a mistyped name does not raise the format level.
        ClusterImage image = authority.confirmedImage(within);
        if (!image.databases().contains(change.database())) {
            throw new LynseException(new LynseError.NotFound("database", change.database()));
        }
        Optional<LynseError> error =
                change.validationError(
                        image.aliasesOf(change.database()), name -> image.collection(name) != null);
        if (error.isPresent()) throw new LynseException(error.get());
        gate.requireEverywhere(change.formatLevel(), within);
        LeaderCommands.Result _ = propose(new Command.ChangeAliases(change), deadline);
    }

    public void updateDescription(
            CollectionImage collection, String description, Deadline deadline) {
        LeaseEpoch lease =
                propose(new Command.UpdateDescription(collection.id(), description), deadline)
                        .lease();
        applyCommitted(() ->
                applyToGroups(
                        collection.table().groups(),
                        OutgoingEntry.setDescription(collection.id(), description),
                        lease,
                        deadline));
    }

    /**
     * Sets the index mode on all groups, and waits until every primary has built the index.
     *
     * @param parameters a JSON object
     * @throws LynseException OutcomeUnknown if the deadline passes while the builds continue;
     *     Conflict if a build fails
     */
    public void setIndex(
            CollectionImage collection,
            @Nullable IndexMode mode,
            String parameters,
            Deadline deadline) {
        CollectionImage changed = requestIndex(collection, mode, parameters, deadline);
        if (mode != null && (mode.approximate() || mode.usesCodes())) {
            groups.allOrThrow(
                    changed.table().groups(), group -> awaitIndex(group, changed, true, deadline));
        }
    }

    /**
     * Like {@link #setIndex}, but returns the changed collection without waiting for the builds.
     */
    public CollectionImage requestIndex(
            CollectionImage collection,
            @Nullable IndexMode mode,
            String parameters,
            Deadline deadline) {
        collection.removedVectors().requireIndexable(mode);
        LeaseEpoch lease =
                propose(new Command.SetIndex(collection.id(), mode, parameters), deadline).lease();
        CollectionImage changed = catalog.require(collection.name());
        applyCommitted(() ->
                applyToGroups(
                        changed.table().groups(),
                        OutgoingEntry.setIndex(changed),
                        lease,
                        deadline));
        return changed;
    }

    /** Creates a named vector field. Has no effect if it exists with the same settings. */
    public void createVectorField(
            CollectionImage collection, VectorField field, Deadline deadline) {
        defineVectorField(
                collection, field, new Command.CreateVectorField(collection.id(), field), deadline);
    }

    public void setVectorFieldIndex(
            CollectionImage collection,
            String field,
            IndexMode mode,
            IndexParameters parameters,
            Deadline deadline) {
        // Check first, so that a mistyped name does not raise the format level.
        VectorField existing = catalog.requireVectorField(collection, field).requireIndexable();
        defineVectorField(
                collection,
                existing.withIndex(mode, parameters),
                new Command.SetVectorFieldIndex(collection.id(), field, mode, parameters),
                deadline);
        if (mode.usesCodes()) {
            groups.allOrThrow(
                    collection.table().groups(),
                    group -> awaitIndex(group, collection, false, deadline));
        }
    }

    private void defineVectorField(
            CollectionImage collection, VectorField field, Command command, Deadline deadline) {
        field.parameters().requireSupportedAt(authority.image().formatLevel());
        List<ShardGroupId> targets = collection.table().groups();
        gate.requireForCommands(
                field.formatLevel(), Set.copyOf(targets), deadline.atMost(PROPOSAL_TIMEOUT));
        LeaderCommands.Result result = propose(command, deadline);
        VectorField committed =
                result.image()
                        .collection(collection.id())
                        .flatMap(changed -> changed.vectorField(field.name()))
                        .orElseThrow(() ->
                                new LynseException(
                                        new LynseError.NotFound(
                                                "collection", collection.id().toString())));
        applyCommitted(() ->
                applyToGroups(
                        targets,
                        SchemaCalls.define(collection.id(), committed),
                        result.lease(),
                        deadline));
    }

    private static void applyCommitted(Runnable onGroups) {
        try {
            onGroups.run();
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the change is committed to the metadata and will be applied to the remaining"
                            + " shard groups automatically");
        }
    }

    /**
     * @param main whether the caller set the index of the main vectors. Only that index can be
     *     reported as failed.
     */
    private boolean awaitIndex(
            ShardGroupId group, CollectionImage collection, boolean main, Deadline deadline) {
        while (true) {
            IndexProgress progress =
                    groups.onPrimary(
                            group,
                            INDEX_ATTEMPT_TIMEOUT,
                            deadline,
                            (node, fence, attempt) -> {
                                Duration wait =
                                        Duration.ofNanos(
                                                Math.max(
                                                        0,
                                                        attempt.remainingNanos()
                                                                - RESPONSE_MARGIN.toNanos()));
                                return node.awaitIndex(fence, collection.id(), wait, attempt);
                            });
            if (main && progress.failed()) {
                throw new LynseException(
                        new LynseError.Conflict(
                                "shard group "
                                        + group
                                        + ": the index build failed, so searches remain exact: "
                                        + progress.state()));
            }
            if (!progress.building()) return true;
            if (deadline.remainingNanos() <= 2 * RESPONSE_MARGIN.toNanos()) {
                throw new LynseException(
                        new LynseError.OutcomeUnknown(
                                "shard group "
                                        + group
                                        + ": the index is not built yet ("
                                        + progress.state()
                                        + "); the build continues in the background"));
            }
        }
    }

    /** Compacts the collection on all its groups and returns the total number of rows removed. */
    public long compact(CollectionImage collection, Deadline deadline) {
        return schema.compact(collection, authority::image, writeIds, deadline);
    }

    /**
     * Makes every primary write a checkpoint, so that acknowledged rows are durable in segments as
     * well as in the log. Each primary also stores the cluster image. Copies of the primaries' data
     * directories are then a complete backup.
     *
     * <p>An unavailable group fails the call only if it stores a part of the collection.
     */
    public void checkpoint(CollectionImage collection, Deadline deadline) {
        new ClusterCheckpoint(groups, latestImage(deadline)).run(collection, deadline);
    }

    /** Falls back to the local image, because a checkpoint must work without a metadata quorum. */
    private ClusterImage latestImage(Deadline deadline) {
        try {
            return authority.confirmedImage(deadline.atMost(CONFIRMATION_TIMEOUT));
        } catch (LynseException noQuorum) {
            return authority.image();
        }
    }

    private void applyToGroups(
            List<ShardGroupId> targets, OutgoingEntry entry, LeaseEpoch lease, Deadline deadline) {
        try {
            schema.applyToAll(targets, entry, lease, deadline);
        } catch (LynseException failed) {
            throw commands.translateFailure(failed, lease);
        }
    }

    private LeaderCommands.Result propose(Command command, Deadline deadline) {
        MetadataSize.requireRoom(authority.image(), command);
        return commands.propose(command, deadline.atMost(PROPOSAL_TIMEOUT));
    }

    private List<ShardGroupId> allGroups() {
        return authority.image().openGroupIds();
    }
}
