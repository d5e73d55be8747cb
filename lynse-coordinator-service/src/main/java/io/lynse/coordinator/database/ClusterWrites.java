package io.lynse.coordinator.database;

import io.lynse.backend.WriteOperations;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.write.RowChangeService;
import io.lynse.coordinator.write.RowLimit;
import io.lynse.coordinator.write.WriteService;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.Function;

/**
 * Resolves the collection name and writes through {@link WriteService}. Retries if the collection
 * was replaced.
 */
final class ClusterWrites implements WriteOperations {

    /**
     * Heap bytes per row of a batch, excluding its vector and fields. This covers ids, positions
     * and offsets in the request and in the messages to shard nodes.
     */
    private static final long ROW_BYTES = 128;

    /** Like {@link #ROW_BYTES}, for a batch that contains text ids. */
    private static final long TEXT_ROW_BYTES = 384;

    private final CatalogLookup catalog;
    private final WriteService writes;
    private final RowChangeService changes;
    private final ReadService reads;
    private final RowLimit limit;

    ClusterWrites(
            CatalogLookup catalog,
            WriteService writes,
            RowChangeService changes,
            ReadService reads,
            RowLimit limit) {
        this.limit = limit;
        this.catalog = catalog;
        this.writes = writes;
        this.changes = changes;
        this.reads = reads;
    }

    @Override
    public Ids write(
            CollectionName name,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        memory.countHeap(
                batch.count() * (batch.ids() instanceof Ids.Mixed ? TEXT_ROW_BYTES : ROW_BYTES));
        return catalog.withCollection(
                name,
                batch.vectors().dimension(),
                collection -> {
                    // Only the shards know whether a request with a key is a retry.
                    if (key == null) collection.removedVectors().requireMain();
                    limit.admit(
                            collection,
                            batch.count(),
                            () -> newRows(collection, batch, deadline),
                            deadline);
                    return writes.write(
                            collection,
                            batch,
                            key,
                            memory,
                            () -> lowestFreeId(collection, deadline),
                            deadline);
                });
    }

    @Override
    public long change(
            CollectionName name,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        Ids ids = change.ids();
        memory.countHeap(ids.size() * (ids instanceof Ids.Mixed ? TEXT_ROW_BYTES : ROW_BYTES));
        Function<CollectionImage, Long> request =
                collection -> {
                    if (key == null) collection.removedVectors().requireWritable(change);
                    RowChange prepared =
                            RowChangePreparation.prepare(
                                    change,
                                    collection.dimension(),
                                    collection.elementType(),
                                    field -> catalog.requireVectorField(collection, field));
                    Ids inserted = change.insertedIds();
                    if (inserted.size() > 0) {
                        limit.admit(
                                collection,
                                inserted.size(),
                                () ->
                                        inserted.size()
                                                - reads.countExisting(
                                                        collection, inserted, deadline),
                                deadline);
                    }
                    return changes.change(collection, prepared, key, memory, deadline);
                };
        Vectors main =
                switch (change) {
                    case RowChange.Replace replace -> replace.rows().vectors();
                    case RowChange.Patch _, RowChange.Sequence _ ->
                            RowChangePreparation.vectorChanges(change).stream()
                                    .map(VectorChanges::main)
                                    .filter(Objects::nonNull)
                                    .findFirst()
                                    .orElse(null);
                };
        return main == null
                ? catalog.withCollection(name, request)
                : catalog.withCollection(name, main.dimension(), request);
    }

    @Override
    public boolean acceptsSequences(CollectionName name) {
        return catalog.withCollection(name, changes::acceptsSequences);
    }

    private long newRows(CollectionImage collection, RowBatch batch, Deadline deadline) {
        Ids ids = batch.ids();
        return ids == null
                ? batch.count()
                : ids.size() - reads.countExisting(collection, ids, deadline);
    }

    /**
     * Returns the highest integer id plus one. Saturates at {@code Long.MAX_VALUE}, after which no
     * ids can be generated.
     */
    private long lowestFreeId(CollectionImage collection, Deadline deadline) {
        long highest =
                catalog.withCurrentGeneration(
                                collection,
                                current ->
                                        reads.stats(
                                                current, false, ReadContext.defaults(), deadline))
                        .maxId();
        return highest == Long.MAX_VALUE ? highest : highest + 1;
    }

    @Override
    public void setDeleted(
            CollectionName name,
            Ids ids,
            boolean deleted,
            @Nullable IdempotencyKey key,
            Deadline deadline) {
        catalog.withCollection(
                name,
                collection -> {
                    writes.setTombstones(collection, ids, deleted, key, deadline);
                    return true;
                });
    }
}
