package io.lynse.coordinator.database;

import io.lynse.coordinator.collection.Catalog;
import io.lynse.coordinator.search.ReadService;
import io.lynse.http.backend.ReadOperations;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionStats;
import io.lynse.model.Deadline;
import io.lynse.model.Ids;
import io.lynse.model.Reading;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;

/** Resolves the collection name and reads through {@link ReadService}. Retries if the collection was replaced. */
final class ClusterReads implements ReadOperations {

    private final Catalog catalog;
    private final ReadService reads;

    ClusterReads(Catalog catalog, ReadService reads) {
        this.catalog = catalog;
        this.reads = reads;
    }

    @Override
    public Rows read(CollectionName name, RowSelection selection, boolean withVectors, boolean withFields, RequestMemory memory, Reading reading, Deadline deadline) {
        return catalog.on(name, collection -> reads.read(collection, selection, withVectors, withFields, memory, reading, deadline));
    }

    @Override
    public boolean hasRow(CollectionName name, Ids id, Reading reading, Deadline deadline) {
        return catalog.on(name, collection -> reads.hasRow(collection, id, reading, deadline));
    }

    @Override
    public CollectionStats stats(CollectionName name, boolean withFieldNames, Reading reading, Deadline deadline) {
        return catalog.on(name, collection -> reads.stats(collection, withFieldNames, reading, deadline));
    }
}
