package io.lynse.coordinator.shardclient.data;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.ChunkedDownload;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.wire.ValueWire;
import io.lynse.wire.v1.ReadFacetReply;
import io.lynse.wire.v1.ReadOrderedReply;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads facets and ordered rows from one member. The member must support {@link
 * io.lynse.model.version.FormatLevel#ROW_CHANGES}. Calls block and fail like those of {@code
 * ShardClient}, and charge their response to the given memory.
 */
public final class ValueClient {
    /** One result as a message and as a record, without the characters of a string. */
    private static final long RESULT_BYTES = 128;

    /** A string can double when it is decoded. */
    private static final long STRING_EXPANSION = 2;

    private final NodeCalls calls;

    public ValueClient(NodeCalls calls) {
        this.calls = calls;
    }

    public List<ValueCount> facet(
            ReadFence fence,
            CollectionId collection,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(where, memory)) {
            var request =
                    ValueWire.facetRequest(collection, path, where, limit)
                            .setFence(fence.toMessage())
                            .build();
            return calls.call(
                    CallErrors.Kind.READ,
                    () -> {
                        ByteBuffer bytes =
                                ChunkedDownload.readAll(
                                        calls.stub(deadline).readFacet(request), memory);
                        memory.countHeap(STRING_EXPANSION * bytes.remaining());
                        var reply = ReadFacetReply.parseFrom(bytes);
                        memory.countHeap(RESULT_BYTES * reply.getCountsCount());
                        return calls.decode(reply, ValueWire::counts);
                    });
        }
    }

    public List<OrderedId> orderBy(
            ReadFence fence,
            CollectionId collection,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(where, memory)) {
            var request =
                    ValueWire.orderRequest(collection, order, where, limit)
                            .setFence(fence.toMessage())
                            .build();
            return calls.call(
                    CallErrors.Kind.READ,
                    () -> {
                        ByteBuffer bytes =
                                ChunkedDownload.readAll(
                                        calls.stub(deadline).readOrdered(request), memory);
                        memory.countHeap(STRING_EXPANSION * bytes.remaining());
                        var reply = ReadOrderedReply.parseFrom(bytes);
                        memory.countHeap(RESULT_BYTES * reply.getRowsCount());
                        return calls.decode(reply, ValueWire::rows);
                    });
        }
    }
}
