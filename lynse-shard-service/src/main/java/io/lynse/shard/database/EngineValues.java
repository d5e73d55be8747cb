package io.lynse.shard.database;

import io.lynse.backend.ValueOperations;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.shard.membership.NodeMembership;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Counts and orders the rows of this node by their values. */
record EngineValues(Engine engine, NodeMembership membership, EngineCatalog catalog)
        implements ValueOperations {
    @Override
    public List<ValueCount> facet(
            CollectionName name,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        membership.checkDirectRead(reading);
        return engine.facet(catalog.collectionId(name), path, where, limit, memory, deadline);
    }

    @Override
    public List<OrderedId> orderBy(
            CollectionName name,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        membership.checkDirectRead(reading);
        return engine.orderBy(catalog.collectionId(name), order, where, limit, memory, deadline);
    }
}
