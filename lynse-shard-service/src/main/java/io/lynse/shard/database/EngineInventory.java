package io.lynse.shard.database;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.backend.status.DefinitionSizes;
import io.lynse.engine.Engine;
import io.lynse.engine.catalog.Catalog;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.maintenance.compaction.CollectionSurvey;
import io.lynse.maintenance.compaction.CollectionSurvey.LastChange;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.BucketLayout;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Lists the collections of a standalone node, as a cluster with one shard group. */
public final class EngineInventory
        implements CollectionInventory, IndexInventory, CollectionSurvey {
    private static final String GROUP = BucketLayout.STANDALONE_GROUP.value();

    private final Engine engine;

    public EngineInventory(Engine engine) {
        this.engine = engine;
    }

    @Override
    public List<CollectionInfo> collections() {
        return engine.catalog().collections();
    }

    @Override
    public Map<CollectionName, Long> definitionBytes() {
        Catalog catalog = engine.catalog();
        var sizes = new HashMap<CollectionName, Long>();
        for (CollectionInfo info : catalog.generations()) {
            sizes.put(
                    info.name(),
                    DefinitionSizes.ofCollection(
                            info.name(),
                            info.description(),
                            catalog.properties(info.id()).values(),
                            catalog.vectorFields(info.id())));
        }
        for (String database : catalog.databases()) {
            catalog.aliases(database)
                    .forEach((alias, collection) ->
                            sizes.merge(
                                    new CollectionName(database, collection),
                                    DefinitionSizes.ofName(alias),
                                    Long::sum));
        }
        return sizes;
    }

    @Override
    public List<CollectionOverview> describe(List<CollectionInfo> collections, Deadline deadline) {
        var overviews = new ArrayList<CollectionOverview>();
        for (CollectionInfo info : collections) {
            var parts = new HashMap<String, CollectionPart>();
            try {
                parts.put(GROUP, part(engine, info.id()));
            } catch (LynseException failed) {
                // The collection was dropped after the catalog was read.
                if (failed.error() instanceof LynseError.NotFound) continue;
                if (!(failed.error() instanceof LynseError.Unavailable)) throw failed;
            }
            overviews.add(new CollectionOverview(info, List.of(GROUP), parts));
        }
        return overviews;
    }

    @Override
    public List<CollectionInfo> unready(List<CollectionInfo> collections, Deadline deadline) {
        return collections.stream()
                .filter(info -> ifAvailable(() -> part(engine, info.id()).isUnready()).orElse(true))
                .toList();
    }

    @Override
    public Map<CollectionName, Long> storedBytes(
            List<CollectionInfo> collections, Deadline deadline) {
        var sizes = new HashMap<CollectionName, Long>();
        for (CollectionInfo info : collections)
            engine.storedBytes(info.id()).ifPresent(bytes -> sizes.put(info.name(), bytes));
        return sizes;
    }

    @Override
    public List<CollectionInfo> withDeletedRows(
            List<CollectionInfo> collections, Deadline deadline) {
        return collections.stream()
                .filter(info ->
                        ifAvailable(() -> engine.stats(info.id(), false).tombstones() > 0)
                                .orElse(false))
                .toList();
    }

    @Override
    public Map<CollectionId, List<LastChange>> lastChanges(
            List<CollectionInfo> collections, Deadline deadline) {
        var changes = new HashMap<CollectionId, List<LastChange>>();
        for (CollectionInfo info : collections) {
            ifAvailable(() -> new LastChange(Epoch.NONE, engine.changedLsn(info.id())))
                    .ifPresent(change -> changes.put(info.id(), List.of(change)));
        }
        return changes;
    }

    private static <T> Optional<T> ifAvailable(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (LynseException droppedOrUnavailable) {
            return Optional.empty();
        }
    }

    @Override
    public Map<String, List<IndexSummary>> indexes(CollectionInfo collection, Deadline deadline) {
        return Map.of(GROUP, engine.indexes().describe(collection.generation(), deadline));
    }

    static CollectionPart part(Engine engine, CollectionId id) {
        CollectionStats stats = engine.stats(id, false);
        return engine.indexes().report(id).toPart(stats.rows(), stats.tombstones());
    }
}
