package io.lynse.shard.grpc;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.data.ReadCalls;
import io.lynse.shard.grpc.data.SearchHandlers;
import io.lynse.shard.grpc.data.SearchHandlers.Handler;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.v1.CorpusStatistics;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.SparseFrequencies;

import java.util.function.Supplier;

/** Serves small searches for the coordinator of this process, with the handlers of gRPC. */
record LocalSearches(SearchHandlers handlers, Supplier<RequestMemory> memories, SmallReads reads)
        implements MemberSearches {

    @Override
    public SearchReply search(SearchRequest request, Deadline deadline) {
        var method = ShardGrpc.getSearchMethod();
        return call(method, request.getFence(), request, deadline, handlers::search);
    }

    @Override
    public SearchReply searchVectorField(SearchVectorFieldRequest request, Deadline deadline) {
        var method = ShardGrpc.getSearchVectorFieldMethod();
        return call(method, request.getFence(), request, deadline, handlers::searchVectorField);
    }

    @Override
    public SearchReply searchSparse(SearchSparseRequest request, Deadline deadline) {
        var method = ShardGrpc.getSearchSparseMethod();
        return call(method, request.getFence(), request, deadline, handlers::searchSparse);
    }

    @Override
    public SparseFrequencies sparseStatistics(SearchSparseRequest request, Deadline deadline) {
        var method = ShardGrpc.getReadSparseStatisticsMethod();
        return call(method, request.getFence(), request, deadline, handlers::sparseStatistics);
    }

    @Override
    public SearchReply searchText(SearchTextRequest request, Deadline deadline) {
        var method = ShardGrpc.getSearchTextMethod();
        return call(method, request.getFence(), request, deadline, handlers::searchText);
    }

    @Override
    public CorpusStatistics textStatistics(SearchTextRequest request, Deadline deadline) {
        var method = ShardGrpc.getReadTextStatisticsMethod();
        return call(method, request.getFence(), request, deadline, handlers::textStatistics);
    }

    /** The reply is on the heap, so it outlives the handler's memory. The caller charges it. */
    private <Q extends MessageLite, R> R call(
            MethodDescriptor<?, ?> method,
            ReadFence fence,
            Q request,
            Deadline deadline,
            Handler<Q, R> handler) {
        return reads.call(
                method,
                fence,
                deadline,
                () -> {},
                own -> {
                    try (RequestMemory memory = memories.get()) {
                        ReadCalls.countRequest(request, memory);
                        return handler.handle(request, memory, own);
                    }
                });
    }
}
