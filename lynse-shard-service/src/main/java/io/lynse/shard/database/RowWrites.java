package io.lynse.shard.database;

import io.lynse.backend.WriteOperations;
import io.lynse.engine.Engine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.WriteKind;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult.RowsChanged;
import io.lynse.storage.entry.ApplyResult.RowsWritten;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.RowChangeWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;

/** Turns the row writes of a standalone node into log entries. */
final class RowWrites implements WriteOperations {

    private final Engine engine;
    private final NodeMembership membership;
    private final EngineCatalog catalog;
    private final StandaloneEntries entries;
    private final HybridClock clock;
    private final CollectionLimits limits;

    RowWrites(
            Engine engine,
            NodeMembership membership,
            EngineCatalog catalog,
            StandaloneEntries entries,
            HybridClock clock,
            CollectionLimits limits) {
        this.engine = engine;
        this.membership = membership;
        this.catalog = catalog;
        this.entries = entries;
        this.clock = clock;
        this.limits = limits;
    }

    @Override
    public boolean acceptsSequences(CollectionName name) {
        return membership.finalizedLevel() >= FormatLevel.SCORERS.number()
                || engine.catalog().formatLevel().isAtLeast(FormatLevel.SCORERS);
    }

    @Override
    public Ids write(
            CollectionName name,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        membership.requireStandalone();
        CollectionInfo collection = catalog.describeComplete(name);
        if (batch.count() == 0) return Ids.NONE;
        checkBatch(collection, batch);
        RequestId request =
                key == null
                        ? StandaloneEntries.randomRequestId()
                        : new RequestId(
                                key.writeId(collection.id(), ""), RequestDigest.of(batch, key));
        // A retry changes nothing, so it cannot exceed a limit.
        if (key == null || !engine.isDuplicate(request)) checkLimits(collection, batch);
        BulkMessage rows = Wire.rowsEntry(collection.id(), batch, clock.next(), request);
        return StandaloneEntries.expect(
                        RowsWritten.class,
                        entries.apply(EntryType.WRITE_ROWS, rows, memory, deadline))
                .ids();
    }

    /**
     * Validates a batch early. The same rules run at apply time, but a rejection there is cached
     * and uses up the idempotency key.
     */
    private static void checkBatch(CollectionInfo collection, RowBatch batch) {
        int dimension = collection.dimension();
        int actual = batch.vectors().dimension();
        if (dimension != 0 && dimension != actual) {
            throw new LynseException(
                    LynseError.invalid(
                            "vectors",
                            "Dimension mismatch: expected " + dimension + ", got " + actual));
        }
        BatchRules.check(batch, collection.elementType());
    }

    private void checkLimits(CollectionInfo collection, RowBatch batch) {
        checkLimits(
                collection,
                batch.vectors().dimension(),
                batch.count(),
                batch.kind() == WriteKind.ADD ? null : batch.ids());
    }

    /**
     * Checks that a collection has room for some rows.
     *
     * @param upserted the ids of the rows, or null if all rows are new
     */
    private void checkLimits(
            CollectionInfo collection, int dimension, int count, @Nullable Ids upserted) {
        if (limits.equals(CollectionLimits.NONE)) return;
        CollectionStats stats = engine.stats(collection.id(), false);
        long rowBytes =
                CollectionLimits.rowBytes(
                        dimension, collection.elementType(), engine.vectorFields(collection.id()));
        try {
            limits.check(stats, count, rowBytes);
        } catch (LynseException exceeded) {
            // Rows that an upsert replaces need no capacity. Looking them up is worth the cost only
            // at the limit.
            if (upserted == null) throw exceeded;
            limits.check(stats, newRows(collection.id(), upserted), rowBytes);
        }
    }

    private long newRows(CollectionId collection, Ids ids) {
        return ids.toList().stream().filter(id -> !engine.hasRow(collection, id)).count();
    }

    @Override
    public void setDeleted(
            CollectionName name,
            Ids ids,
            boolean deleted,
            @Nullable IdempotencyKey key,
            Deadline deadline) {
        membership.requireStandalone();
        CollectionId collection = catalog.collectionId(name);
        if (ids.size() == 0) return;
        RequestId request =
                key == null
                        ? StandaloneEntries.randomRequestId()
                        : new RequestId(
                                key.writeId(collection, ""), RequestDigest.of(ids, deleted));
        entries.apply(
                EntryType.MARK_ROWS, Wire.markRows(collection, ids, deleted, request), deadline);
    }

    @Override
    public long change(
            CollectionName name,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        membership.requireStandalone();
        CollectionInfo collection = catalog.describeComplete(name);
        if (change.ids().size() == 0) return 0;
        RowChange prepared =
                RowChangePreparation.prepare(
                        change,
                        collection.dimension(),
                        collection.elementType(),
                        field -> EngineVectorFields.definition(engine, collection.id(), field));
        RequestId request =
                key == null
                        ? StandaloneEntries.randomRequestId()
                        : new RequestId(
                                key.writeId(collection.id(), ""), RequestDigest.of(prepared, key));
        // A retry changes nothing, so it cannot exceed a limit.
        if (key == null || !engine.isDuplicate(request)) checkChangeLimits(collection, prepared);
        memory.countHeap(RowChangePreparation.entryHeapBytes(prepared));
        BulkMessage entry = RowChangeWire.entry(collection.id(), prepared, clock.next(), request);
        return StandaloneEntries.expect(
                        RowsChanged.class,
                        entries.apply(RowChangeWire.type(prepared), entry, memory, deadline))
                .count();
    }

    private void checkChangeLimits(CollectionInfo collection, RowChange change) {
        int dimension = change.insertedDimension();
        if (dimension != 0) {
            Ids ids = change.insertedIds();
            checkLimits(collection, dimension, ids.size(), ids);
        } else if (limits.vectorBytesMax() > 0
                && RowChangePreparation.vectorChanges(change).stream()
                        .anyMatch(row -> !row.set().isEmpty())) {
            limits.checkBytes(
                    engine.stats(collection.id(), false).rows(),
                    CollectionLimits.rowBytes(
                            collection.dimension(),
                            collection.elementType(),
                            engine.vectorFields(collection.id())));
        }
    }
}
