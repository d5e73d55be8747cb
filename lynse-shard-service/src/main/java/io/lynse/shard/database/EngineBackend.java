package io.lynse.shard.database;

import io.lynse.backend.Backend;
import io.lynse.engine.Engine;
import io.lynse.model.row.HybridClock;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;

/**
 * Assembles the {@link Backend} of a shard node. Reads go to the engine. On a standalone node,
 * writes and schema changes become log entries. A cluster member rejects them with an error that
 * names its coordinator.
 */
public final class EngineBackend {

    private EngineBackend() {}

    /**
     * Creates the backend for an engine.
     *
     * @param clock supplies the order stamps of new rows; this method advances it past every stored
     *     stamp
     * @param onCheckpoint runs after each checkpoint that a client requests
     */
    public static Backend create(
            Engine engine,
            NodeMembership membership,
            HybridClock clock,
            CollectionLimits limits,
            Runnable onCheckpoint) {
        clock.observe(engine.largestStamp());
        var entries = new StandaloneEntries(new StandaloneWriter(engine, membership));
        var catalog = new EngineCatalog(engine, membership, entries);
        return new Backend(
                catalog,
                new RowWrites(engine, membership, catalog, entries, clock, limits),
                new EngineSearch(engine, membership, catalog),
                new EngineReads(engine, membership, catalog),
                new EngineMaintenance(engine, membership, catalog, entries, onCheckpoint),
                new EngineVectorFields(engine, membership, catalog, entries, limits),
                new EngineText(engine, membership, catalog),
                new EngineBlobs(engine, membership, catalog, entries),
                new EngineFilters(engine, membership, catalog, entries),
                new EngineValues(engine, membership, catalog));
    }
}
