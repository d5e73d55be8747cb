package io.lynse.shard.database;

import io.lynse.backend.CatalogOperations;
import io.lynse.engine.Engine;
import io.lynse.engine.catalog.Catalog;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult.CollectionChanged;
import io.lynse.wire.AliasWire;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EndLoad;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.UpdateCollection;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads the engine's catalog, and changes it by appending log entries. */
final class EngineCatalog implements CatalogOperations {

    private static final String DROPPED_NOT_RECREATED =
            "the existing one was dropped, but its replacement has not been created";

    /** A standalone node is a single shard. */
    private static final int SHARDS = 1;

    private final Engine engine;
    private final NodeMembership membership;
    private final StandaloneEntries entries;

    EngineCatalog(Engine engine, NodeMembership membership, StandaloneEntries entries) {
        this.engine = engine;
        this.membership = membership;
        this.entries = entries;
    }

    @Override
    public List<String> listDatabases() {
        return engine.catalog().databases();
    }

    @Override
    public boolean databaseExists(String database) {
        return engine.catalog().hasDatabase(database);
    }

    @Override
    public void createDatabase(String database, boolean dropIfExists, Deadline deadline) {
        boolean replaced = databaseExists(database);
        if (replaced && !dropIfExists) return;
        if (replaced) dropDatabase(database, deadline);
        try {
            entries.apply(
                    EntryType.CREATE_DATABASE,
                    CreateDatabase.newBuilder().setDatabase(database).build(),
                    deadline);
        } catch (LynseException failed) {
            throw replaced ? failed.afterCompletedStep(DROPPED_NOT_RECREATED) : failed;
        }
    }

    @Override
    public void dropDatabase(String database, Deadline deadline) {
        membership.requireStandalone();
        if (!databaseExists(database)) return;
        entries.apply(
                EntryType.DROP_DATABASE,
                DropDatabase.newBuilder().setDatabase(database).build(),
                deadline);
    }

    @Override
    public List<CollectionInfo> listCollections(String database) {
        Catalog catalog = engine.catalog();
        requireDatabase(catalog, database);
        return catalog.collections(database);
    }

    @Override
    public boolean collectionExists(CollectionName name) {
        Catalog catalog = engine.catalog();
        requireDatabase(catalog, name.database());
        return catalog.find(name).isPresent();
    }

    @Override
    public CollectionInfo openCollection(
            CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline) {
        Catalog catalog = engine.catalog();
        CollectionInfo existing = catalog.find(name).orElse(null);
        if (existing == null || dropIfExists) membership.requireStandalone();
        requireDatabase(catalog, name.database());
        if (existing == null || dropIfExists) engine.nodeCapacity().requireRoomForCollection();
        if (existing != null) {
            if (!dropIfExists) return requireSameElementType(existing, spec);
            spec.requireValid(SHARDS); // validate before the old collection is dropped
            dropCollection(name, deadline);
        }
        try {
            return createOrOpen(name, spec, deadline);
        } catch (LynseException failed) {
            throw existing != null ? failed.afterCompletedStep(DROPPED_NOT_RECREATED) : failed;
        }
    }

    private CollectionInfo createOrOpen(
            CollectionName name, CollectionSpec spec, Deadline deadline) {
        if (spec.shards() > 0) spec.requireValid(SHARDS);
        var create =
                CreateCollection.newBuilder()
                        .setDatabase(name.database())
                        .setCollection(name.storedCollection())
                        .setDimension(spec.dimension())
                        .setElementType(Wire.elementType(spec.elementType()));
        if (spec.description() != null) create.setDescription(spec.description());
        try {
            return StandaloneEntries.expect(
                            CollectionChanged.class,
                            entries.apply(
                                    EntryWire.createCollectionType(name), create.build(), deadline))
                    .info();
        } catch (LynseException raced) {
            // Another client created the collection first, so open that one.
            if (raced.error() instanceof LynseError.AlreadyExists) {
                return requireSameElementType(describeCollection(name), spec);
            }
            throw raced;
        }
    }

    private static CollectionInfo requireSameElementType(
            CollectionInfo existing, CollectionSpec spec) {
        if (existing.elementType() == spec.elementType()) return existing;
        throw new LynseException(
                LynseError.invalid(
                        "dtypes",
                        "Invalid argument: collection vector dtype "
                                + existing.elementType().text()
                                + " does not match requested dtype "
                                + spec.elementType().text()));
    }

    @Override
    public int enabledFormatLevel() {
        // A restored node has no marker for the level that its data uses.
        return Math.max(membership.finalizedLevel(), engine.catalog().formatLevel().number());
    }

    @Override
    public void requirePropertySupport(Deadline deadline) {}

    @Override
    public void requireFormatLevel(FormatLevel level, Deadline deadline) {}

    @Override
    public int shardCount(CollectionName name) {
        return 0;
    }

    @Override
    public int shardsMax() {
        return 0;
    }

    @Override
    public void refresh() {}

    @Override
    public IndexParameters indexParameters(CollectionName name) {
        return engine.catalog().indexParameters(describeCollection(name).id());
    }

    @Override
    public CollectionInfo describeCollection(CollectionName name) {
        return describe(engine.catalog(), name);
    }

    private static CollectionInfo describe(Catalog catalog, CollectionName name) {
        requireDatabase(catalog, name.database());
        return catalog.find(name)
                .orElseThrow(() ->
                        new LynseException(
                                new LynseError.NotFound("collection", name.collection())));
    }

    @Override
    public void dropCollection(CollectionName name, Deadline deadline) {
        membership.requireStandalone();
        Catalog catalog = engine.catalog();
        requireDatabase(catalog, name.database());
        CollectionInfo existing = catalog.find(name).orElse(null);
        if (existing == null) {
            if (catalog.findByAlias(name).isEmpty()) return;
            throw new LynseException(AliasChange.nameIsAlias(name));
        }
        entries.apply(
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(existing.id().value()).build(),
                deadline);
    }

    @Override
    public void switchCollection(CollectionSwitch change, Deadline deadline) {
        membership.requireStandalone();
        entries.apply(EntryType.SWITCH_COLLECTION, DefinitionWire.message(change), deadline);
    }

    @Override
    public void abandonLoad(CollectionName hidden, Deadline deadline) {
        membership.requireStandalone();
        CollectionInfo loaded = engine.catalog().find(hidden).orElse(null);
        if (loaded == null) return;
        entries.apply(
                EntryType.ABANDON_LOAD,
                EndLoad.newBuilder().setCollectionId(loaded.id().value()).build(),
                deadline);
    }

    @Override
    public List<CollectionName> listLoads() {
        return engine.catalog().generations().stream()
                .map(CollectionInfo::name)
                .filter(CollectionName::isHidden)
                .toList();
    }

    @Override
    public void updateDescription(CollectionName name, String description, Deadline deadline) {
        membership.requireStandalone();
        var update =
                UpdateCollection.newBuilder()
                        .setCollectionId(collectionId(name).value())
                        .setDescription(description);
        entries.apply(EntryType.UPDATE_COLLECTION, update.build(), deadline);
    }

    @Override
    public CollectionInfo createCollection(
            CollectionName name, CollectionDefinition definition, Deadline deadline) {
        membership.requireStandalone();
        definition.spec().requireValid(SHARDS);
        definition.requireIndexesSupportedAt(enabledFormatLevel());
        // Even a rejected entry would stay in the log, and make an older version refuse the data.
        requireUnused(name);
        engine.nodeCapacity().requireRoomForCollection();
        try {
            return StandaloneEntries.expect(
                            CollectionChanged.class,
                            entries.apply(
                                    EntryWire.defineCollectionType(name, definition.vectorFields()),
                                    DefinitionWire.message(name, definition),
                                    deadline))
                    .info();
        } catch (LynseException failed) {
            if (!failed.error().equals(AliasChange.nameIsAlias(name))) throw failed;
            throw new LynseException(
                    new LynseError.AlreadyExists("alias", name.collection()), failed);
        }
    }

    private void requireUnused(CollectionName name) {
        if (collectionExists(name))
            throw new LynseException(new LynseError.AlreadyExists("collection", name.collection()));
        if (engine.catalog().findByAlias(name).isPresent())
            throw new LynseException(new LynseError.AlreadyExists("alias", name.collection()));
    }

    @Override
    public SortedMap<String, String> properties(CollectionName name) {
        Catalog catalog = engine.catalog();
        return catalog.properties(describe(catalog, name).id()).values();
    }

    @Override
    public void updateProperties(
            CollectionName name, Map<String, String> set, List<String> remove, Deadline deadline) {
        membership.requireStandalone();
        var change = new PropertyChange(CollectionProperties.of(set), remove);
        Catalog catalog = engine.catalog();
        CollectionId id = describe(catalog, name).id();
        if (change.applyTo(catalog.properties(id)).equals(catalog.properties(id))) return;
        var removed = RemovedVectors.of(change.set());
        removed.requireSupportedAt(enabledFormatLevel());
        entries.apply(
                removed.isEmpty() ? EntryType.CHANGE_PROPERTIES : EntryType.REMOVE_VECTORS,
                DefinitionWire.message(id, change),
                deadline);
    }

    @Override
    public SortedMap<String, String> listAliases(String database) {
        Catalog catalog = engine.catalog();
        requireDatabase(catalog, database);
        return catalog.aliases(database);
    }

    @Override
    public void changeAliases(AliasChange change, Deadline deadline) {
        membership.requireStandalone();
        Catalog catalog = engine.catalog();
        requireDatabase(catalog, change.database());
        // Even a rejected entry would stay in the log, and make an older version refuse the data.
        var error =
                change.validationError(
                        catalog.aliases(change.database()), name -> catalog.find(name).isPresent());
        if (error.isPresent()) throw new LynseException(error.get());
        entries.apply(EntryWire.changeAliasesType(change), AliasWire.message(change), deadline);
    }

    @Override
    public CollectionName resolve(CollectionName name) {
        Catalog catalog = engine.catalog();
        if (catalog.find(name).isPresent()) return name;
        return catalog.findByAlias(name).map(CollectionInfo::name).orElse(name);
    }

    /**
     * A shard node omits {@code integer_id_routing}, because clients use it to detect a cluster.
     */
    @Override
    public IntegerRouting integerRouting(CollectionName name, Deadline deadline) {
        return IntegerRouting.ABSENT;
    }

    @Override
    public Map<String, Object> extraConfig(CollectionName name) {
        return Map.of();
    }

    CollectionId collectionId(CollectionName name) {
        return describeComplete(name).id();
    }

    /** Returns a collection whose contents may be read and written. */
    CollectionInfo describeComplete(CollectionName name) {
        Catalog catalog = engine.catalog();
        CollectionInfo info = describe(catalog, name);
        catalog.properties(info.id()).requireComplete(name);
        return info;
    }

    private static void requireDatabase(Catalog catalog, String database) {
        if (!catalog.hasDatabase(database)) {
            throw new LynseException(new LynseError.NotFound("database", database));
        }
    }
}
