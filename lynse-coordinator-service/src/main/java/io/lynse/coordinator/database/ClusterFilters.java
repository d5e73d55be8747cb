package io.lynse.coordinator.database;

import io.lynse.backend.FilterOperations;
import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.search.PageService;
import io.lynse.coordinator.shardclient.data.MessageMemory;
import io.lynse.coordinator.write.AttachmentWriteService;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.WholeRow;

import java.util.List;

/**
 * Resolves the collection name, and pages through, counts or deletes rows. Retries if the
 * collection was replaced.
 */
record ClusterFilters(CatalogLookup catalog, AttachmentWriteService writes, PageService reads)
        implements FilterOperations {
    @Override
    public RowPage readPage(
            CollectionName name,
            PageRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return catalog.withCollection(
                name, collection -> reads.readPage(collection, request, memory, reading, deadline));
    }

    @Override
    public long count(
            CollectionName name,
            RowScope scope,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return catalog.withCollection(
                name,
                collection -> {
                    int groups = collection.table().groups().size();
                    try (var _ = MessageMemory.ofFilter(scope.where(), groups, memory)) {
                        return reads.count(collection, scope, reading, deadline);
                    }
                });
    }

    @Override
    public long deleteMatching(CollectionName name, Ids ids, Condition where, Deadline deadline) {
        return catalog.withCollection(
                name, collection -> writes.deleteMatching(collection, ids, where, deadline));
    }

    @Override
    public List<WholeRow> readWholeRows(
            CollectionName name,
            WholeRowRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        return catalog.withCollection(
                name,
                collection -> reads.readWholeRows(collection, request, memory, reading, deadline));
    }
}
