package io.lynse.shard.database;

import io.lynse.backend.FilterOperations;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.collection.CollectionId;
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
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.EntryWire;

import java.util.List;

/** Pages through, counts and deletes the rows of this node that match a filter. */
final class EngineFilters implements FilterOperations {

    private final Engine engine;
    private final NodeMembership membership;
    private final EngineCatalog catalog;
    private final StandaloneEntries entries;

    EngineFilters(
            Engine engine,
            NodeMembership membership,
            EngineCatalog catalog,
            StandaloneEntries entries) {
        this.engine = engine;
        this.membership = membership;
        this.catalog = catalog;
        this.entries = entries;
    }

    @Override
    public RowPage readPage(
            CollectionName name,
            PageRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        membership.checkDirectRead(reading);
        return engine.readPage(catalog.collectionId(name), request, memory, deadline);
    }

    @Override
    public long count(
            CollectionName name,
            RowScope scope,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        membership.checkDirectRead(reading);
        return engine.count(catalog.collectionId(name), scope, memory, deadline);
    }

    @Override
    public long deleteMatching(CollectionName name, Ids ids, Condition where, Deadline deadline) {
        membership.requireStandalone();
        CollectionId collection = catalog.collectionId(name);
        if (ids.size() == 0) return 0;
        return CostlyFilter.writeInParts(
                ids, part -> deleteMatching(collection, part, where, deadline));
    }

    private long deleteMatching(
            CollectionId collection, Ids ids, Condition where, Deadline deadline) {
        var entry =
                EntryWire.deleteMatching(
                        collection, ids, where, StandaloneEntries.randomRequestId());
        return StandaloneEntries.expect(
                        ApplyResult.RowsChanged.class,
                        entries.apply(EntryWire.deleteMatchingType(where), entry, deadline))
                .count();
    }

    @Override
    public List<WholeRow> readWholeRows(
            CollectionName name,
            WholeRowRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        membership.checkDirectRead(reading);
        return engine.readWholeRows(catalog.collectionId(name), request, memory, deadline);
    }
}
