package io.lynse.shard.grpc.data;

import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.search.ValueOrder;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ValueWire;
import io.lynse.wire.v1.ReadFacetRequest;
import io.lynse.wire.v1.ReadOrderedRequest;

/** Builds the responses to reads of facets and ordered rows. */
public record ValueHandlers(Engine engine, ReadCalls calls) {
    public BulkMessage readFacet(ReadFacetRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        Condition where = request.hasWhere() ? new Condition(request.getWhere()) : null;
        return new BulkMessage(
                ValueWire.facetReply(
                        engine.facet(
                                collection,
                                request.getPath(),
                                where,
                                request.getLimit(),
                                memory,
                                Deadlines.untilCancelled())));
    }

    public BulkMessage readOrdered(ReadOrderedRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        ValueOrder order = Replies.decode("order", () -> ValueWire.order(request));
        Condition where = request.hasWhere() ? new Condition(request.getWhere()) : null;
        return new BulkMessage(
                ValueWire.orderReply(
                        engine.orderBy(
                                collection,
                                order,
                                where,
                                request.getLimit(),
                                memory,
                                Deadlines.untilCancelled())));
    }
}
