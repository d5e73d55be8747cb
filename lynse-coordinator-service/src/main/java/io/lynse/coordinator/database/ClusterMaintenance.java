package io.lynse.coordinator.database;

import io.lynse.backend.MaintenanceOperations;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.search.ReadService;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.List;

/** Runs index and storage operations on every shard group of a collection. */
final class ClusterMaintenance implements MaintenanceOperations {

    private static final JsonMapper JSON = JsonMapper.shared();

    private final MetadataAuthority authority;
    private final CatalogLookup catalog;
    private final CollectionService collections;
    private final ReadService reads;

    ClusterMaintenance(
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
    public void setIndex(
            CollectionName name,
            @Nullable IndexMode mode,
            IndexParameters parameters,
            Deadline deadline) {
        catalog.withCollection(
                name,
                collection -> {
                    // Individual groups may be empty, but the collection as a whole must have rows.
                    if (mode != null
                            && mode.approximate()
                            && reads.stats(collection, false, ReadContext.defaults(), deadline)
                                            .rows()
                                    == 0) {
                        throw new LynseException(new LynseError.EmptyCollection(name.collection()));
                    }
                    collections.setIndex(collection, mode, supportedJson(parameters), deadline);
                    return true;
                });
    }

    @Override
    public void requestIndex(
            CollectionName name, IndexMode mode, IndexParameters parameters, Deadline deadline) {
        catalog.withCollection(
                name,
                collection ->
                        collections.requestIndex(
                                collection, mode, supportedJson(parameters), deadline));
    }

    private String supportedJson(IndexParameters parameters) {
        parameters.requireSupportedAt(authority.image().formatLevel());
        return JSON.writeValueAsString(parameters.byName());
    }

    @Override
    public long compact(CollectionName name, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> collections.compact(collection, deadline));
    }

    /**
     * Every acknowledged write is already in an fsynced log, so only a checkpoint requires work.
     */
    @Override
    public void persist(CollectionName name, Durability durability, Deadline deadline) {
        catalog.withCollection(
                name,
                collection -> {
                    if (durability == Durability.CHECKPOINT) {
                        collections.checkpoint(collection, deadline);
                    }
                    return true;
                });
    }

    @Override
    public StoragePath storagePath(CollectionName name, Deadline deadline) {
        return catalog.withCollection(name, collection -> storagePath(collection, deadline));
    }

    private StoragePath storagePath(CollectionImage collection, Deadline deadline) {
        List<CollectionStats> stats =
                reads.statsPerGroup(collection, false, ReadContext.defaults(), deadline);
        var paths = new ArrayList<GroupPath>();
        for (int i = 0; i < stats.size(); i++) {
            ShardGroupId group = collection.table().groups().get(i);
            paths.add(
                    new GroupPath(
                            group.value(),
                            authority.image().group(group).primary().uri(),
                            stats.get(i).path()));
        }
        return new StoragePath(null, paths);
    }
}
