package io.lynse.shard.database;

import io.lynse.backend.MaintenanceOperations;
import io.lynse.engine.Engine;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.shard.entry.IndexBuildWaiter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult.RowsCompacted;
import io.lynse.wire.IndexWire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Runs index and storage operations on this node. */
final class EngineMaintenance implements MaintenanceOperations {

    private final Engine engine;
    private final NodeMembership membership;
    private final EngineCatalog catalog;
    private final StandaloneEntries entries;
    private final Runnable onCheckpoint;

    EngineMaintenance(
            Engine engine,
            NodeMembership membership,
            EngineCatalog catalog,
            StandaloneEntries entries,
            Runnable onCheckpoint) {
        this.engine = engine;
        this.membership = membership;
        this.catalog = catalog;
        this.entries = entries;
        this.onCheckpoint = onCheckpoint;
    }

    /**
     * Records the index setting in the log and waits for the background build. Searches are exact
     * until the build completes.
     *
     * @throws LynseException OutcomeUnknown if the build is still running at the deadline, or
     *     Conflict if this node cannot build the index
     */
    @Override
    public void setIndex(
            CollectionName name,
            @Nullable IndexMode mode,
            IndexParameters parameters,
            Deadline deadline) {
        membership.requireStandalone();
        CollectionId collection = catalog.collectionId(name);
        var setting = IndexSetting.newBuilder();
        if (mode != null) {
            if (mode.approximate() && engine.stats(collection, false).rows() == 0) {
                throw new LynseException(new LynseError.EmptyCollection(name.collection()));
            }
            setting = setting(mode, parameters);
        }
        store(collection, setting, deadline);
        IndexState state =
                IndexBuildWaiter.await(engine.indexes().built(collection), deadline)
                        .orElseThrow(() ->
                                new LynseException(
                                        new LynseError.OutcomeUnknown(
                                                "the index "
                                                        + (mode == null ? "" : mode.text() + " ")
                                                        + "is not built yet ("
                                                        + engine.indexes().state(collection).text()
                                                        + "); the build continues in the"
                                                        + " background")));
        IndexState.Problem problem = state.problem();
        if (state.phase() == IndexState.Phase.FAILED && problem != null) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "index not built; searches remain exact: " + problem.text()));
        }
    }

    @Override
    public void requestIndex(
            CollectionName name, IndexMode mode, IndexParameters parameters, Deadline deadline) {
        membership.requireStandalone();
        store(catalog.collectionId(name), setting(mode, parameters).setEvenIfEmpty(true), deadline);
    }

    private IndexSetting.Builder setting(IndexMode mode, IndexParameters parameters) {
        parameters.requireSupportedAt(catalog.enabledFormatLevel());
        return IndexSetting.newBuilder()
                .setMode(mode.text())
                .setParameters(IndexWire.message(parameters));
    }

    private void store(CollectionId collection, IndexSetting.Builder setting, Deadline deadline) {
        entries.apply(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(collection.value())
                        .setIndex(setting)
                        .build(),
                deadline);
    }

    @Override
    public long compact(CollectionName name, Deadline deadline) {
        membership.requireStandalone();
        Compact compact =
                Compact.newBuilder().setCollectionId(catalog.collectionId(name).value()).build();
        return StandaloneEntries.expect(
                        RowsCompacted.class, entries.apply(EntryType.COMPACT, compact, deadline))
                .removed();
    }

    /** Acknowledged writes are already fsynced in the log, so only a checkpoint has work to do. */
    @Override
    public void persist(CollectionName name, Durability durability, Deadline deadline) {
        catalog.describeCollection(name);
        if (durability != Durability.CHECKPOINT) return;
        engine.checkpoint();
        onCheckpoint.run();
    }

    @Override
    public StoragePath storagePath(CollectionName name, Deadline deadline) {
        return new StoragePath(engine.stats(catalog.collectionId(name), false).path(), List.of());
    }
}
