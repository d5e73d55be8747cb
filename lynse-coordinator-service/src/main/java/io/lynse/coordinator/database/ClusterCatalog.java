package io.lynse.coordinator.database;

import io.lynse.backend.CatalogOperations;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.version.FormatLevel;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Reads the catalog from the cluster metadata, and changes it through {@link CollectionService}.
 */
final class ClusterCatalog implements CatalogOperations {

    private final MetadataAuthority authority;
    private final CatalogLookup catalog;
    private final CollectionService collections;
    private final ReadService reads;

    ClusterCatalog(
            MetadataAuthority authority,
            CatalogLookup catalog,
            CollectionService collections,
            ReadService reads) {
        this.authority = authority;
        this.catalog = catalog;
        this.collections = collections;
        this.reads = reads;
    }

    @Override
    public List<String> listDatabases() {
        return List.copyOf(authority.image().databases());
    }

    @Override
    public boolean databaseExists(String database) {
        return catalog.hasDatabase(database);
    }

    @Override
    public void createDatabase(String database, boolean dropIfExists, Deadline deadline) {
        collections.createDatabase(database, dropIfExists, deadline);
    }

    @Override
    public void dropDatabase(String database, Deadline deadline) {
        boolean _ = collections.dropDatabase(database, deadline);
    }

    /** Returns an empty list for an unknown database, as LynseDB's coordinator does. */
    @Override
    public List<CollectionInfo> listCollections(String database) {
        return authority.image().collectionsOf(database).stream()
                .map(CollectionImage::info)
                .toList();
    }

    @Override
    public boolean collectionExists(CollectionName name) {
        return catalog.find(name).isPresent();
    }

    @Override
    public CollectionInfo openCollection(
            CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline) {
        return collections.open(name, spec, dropIfExists, deadline).info();
    }

    @Override
    public int enabledFormatLevel() {
        return authority.image().formatLevel();
    }

    @Override
    public int shardCount(CollectionName name) {
        return catalog.require(name).table().groups().size();
    }

    @Override
    public int shardsMax() {
        return authority.image().shardsMax();
    }

    @Override
    public IndexParameters indexParameters(CollectionName name) {
        CollectionImage collection = catalog.require(name);
        IndexMode mode = collection.indexMode();
        return mode == null
                ? IndexParameters.NONE
                : OutgoingEntry.indexParameters(collection, mode);
    }

    @Override
    public CollectionInfo describeCollection(CollectionName name) {
        return catalog.require(name).info();
    }

    @Override
    public void dropCollection(CollectionName name, Deadline deadline) {
        boolean _ = collections.drop(name, deadline);
    }

    @Override
    public void switchCollection(CollectionSwitch change, Deadline deadline) {
        collections.loads().switchCollection(change, deadline);
    }

    @Override
    public void abandonLoad(CollectionName hidden, Deadline deadline) {
        collections.loads().abandon(hidden, deadline);
    }

    @Override
    public List<CollectionName> listLoads() {
        return collections.loads().list();
    }

    @Override
    public void updateDescription(CollectionName name, String description, Deadline deadline) {
        catalog.withCollection(
                name,
                collection -> {
                    collections.updateDescription(collection, description, deadline);
                    return true;
                });
    }

    @Override
    public CollectionInfo createCollection(
            CollectionName name, CollectionDefinition definition, Deadline deadline) {
        return collections.create(name, definition, deadline).info();
    }

    @Override
    public SortedMap<String, String> properties(CollectionName name) {
        return catalog.require(name).properties().values();
    }

    @Override
    public void updateProperties(
            CollectionName name, Map<String, String> set, List<String> remove, Deadline deadline) {
        var change = new PropertyChange(CollectionProperties.of(set), remove);
        catalog.withDefinition(
                name,
                collection -> {
                    collections.updateProperties(collection, change, deadline);
                    return true;
                });
    }

    @Override
    public void requirePropertySupport(Deadline deadline) {
        collections.requirePropertySupport(deadline);
    }

    @Override
    public void requireFormatLevel(FormatLevel level, Deadline deadline) {
        collections.requireFormatLevel(level, deadline);
    }

    @Override
    public SortedMap<String, String> listAliases(String database) {
        ClusterImage image = catalog.confirmedImage();
        if (!image.databases().contains(database))
            throw new LynseException(new LynseError.NotFound("database", database));
        return image.aliasesOf(database);
    }

    @Override
    public void changeAliases(AliasChange change, Deadline deadline) {
        collections.changeAliases(change, deadline);
    }

    @Override
    public void refresh() {
        catalog.refresh();
    }

    @Override
    public CollectionName resolve(CollectionName name) {
        return catalog.resolve(name);
    }

    /**
     * All integer ids are routed the same way, so the result only shows whether binary responses
     * can represent every id.
     */
    @Override
    public IntegerRouting integerRouting(CollectionName name, Deadline deadline) {
        CollectionStats stats =
                catalog.withCollection(
                        name,
                        collection ->
                                reads.stats(collection, false, ReadContext.defaults(), deadline));
        if (stats.rowsEver() == 0) return new IntegerRouting(true, null);
        return new IntegerRouting(true, stats.holdsTextIds() ? "external" : "internal");
    }

    @Override
    public Map<String, Object> extraConfig(CollectionName name) {
        CollectionImage collection = catalog.require(name);
        var extra = new HashMap<String, Object>();
        extra.put("next_id", collection.nextId());
        extra.put("bucket_count", collection.table().bucketCount());
        extra.put("bucket_to_group", collection.table().names());
        return extra;
    }
}
