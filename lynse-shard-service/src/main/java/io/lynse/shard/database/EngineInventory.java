package io.lynse.shard.database;

import io.lynse.engine.Engine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.inventory.CollectionInventory;
import io.lynse.http.inventory.CollectionOverview;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.BucketLayout;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists the collections of a standalone node, as a cluster with one shard group. */
public final class EngineInventory implements CollectionInventory, IndexInventory {
    private static final String GROUP = BucketLayout.STANDALONE_GROUP.value();

    private final Engine engine;

    public EngineInventory(Engine engine) {
        this.engine = engine;
    }

    @Override
    public List<CollectionOverview> list(Deadline deadline) {
        var overviews = new ArrayList<CollectionOverview>();
        for (CollectionInfo info : engine.catalog().collections()) {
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
    public Map<String, List<IndexSummary>> indexes(CollectionInfo collection, Deadline deadline) {
        return Map.of(GROUP, engine.indexes().describe(collection.generation(), deadline));
    }

    static CollectionPart part(Engine engine, CollectionId id) {
        CollectionStats stats = engine.stats(id, false);
        return engine.indexes().report(id).toPart(stats.rows(), stats.tombstones());
    }
}
