package io.lynse.coordinator.database;

import io.lynse.backend.ReadOperations;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.search.ReadService;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Rows;

import java.util.List;

/**
 * Resolves the collection name and reads through {@link ReadService}. Retries if the collection was
 * replaced.
 */
final class ClusterReads implements ReadOperations {

    private final CatalogLookup catalog;
    private final ReadService reads;

    ClusterReads(CatalogLookup catalog, ReadService reads) {
        this.catalog = catalog;
        this.reads = reads;
    }

    @Override
    public Rows read(
            CollectionName name,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return catalog.withCollection(
                name,
                collection ->
                        reads.read(
                                collection,
                                selection,
                                withVectors,
                                withFields,
                                memory,
                                reading,
                                deadline));
    }

    @Override
    public boolean hasRow(CollectionName name, Ids id, ReadContext reading, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> reads.hasRow(collection, id, reading, deadline));
    }

    @Override
    public List<String> fieldNames(
            CollectionName name, RequestMemory memory, ReadContext reading, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> reads.fieldNames(collection, memory, reading, deadline));
    }

    @Override
    public CollectionStats stats(
            CollectionName name, boolean withFieldNames, ReadContext reading, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> reads.stats(collection, withFieldNames, reading, deadline));
    }

    @Override
    public CollectionPart indexProgress(CollectionName name, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> reads.indexProgress(collection, deadline));
    }
}
