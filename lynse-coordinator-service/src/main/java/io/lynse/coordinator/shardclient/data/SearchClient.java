package io.lynse.coordinator.shardclient.data;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.ChunkedDownload;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.wire.AttachedVectorWire;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.ScoreWire;
import io.lynse.wire.TextWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CorpusStatistics;
import io.lynse.wire.v1.SearchOptions;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.SparseFrequencies;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Runs text, sparse and named-field searches on one member. The member must support {@link
 * io.lynse.model.version.FormatLevel#ATTACHMENTS}. Calls block and fail like those of {@code
 * ShardClient}, and charge their response to the given memory.
 */
public final class SearchClient {

    private final NodeCalls calls;
    private final LocalReads local;

    public SearchClient(NodeCalls calls, LocalReads local) {
        this.calls = calls;
        this.local = local;
    }

    /** Returns the BM25 statistics of the member's shard group. */
    public TextStatistics textStatistics(
            ReadFence fence,
            CollectionId collection,
            TextQuery query,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(query.where(), memory)) {
            var message = TextWire.request(collection, query).setFence(fence.toMessage()).build();
            if (local.searches(0, deadline) instanceof MemberSearches member) {
                return TextWire.statistics(
                        charge(member.textStatistics(message, deadline), memory));
            }
            var request = new BulkMessage(message);
            CorpusStatistics reply =
                    receive(
                            () ->
                                    NodeCalls.exchange(
                                            query.path() != null
                                                    ? calls.stub(deadline).readPathTextStatistics()
                                                    : query.needsAnalysis()
                                                            ? calls.stub(deadline)
                                                                    .readAnalyzedTextStatistics()
                                                            : calls.stub(deadline)
                                                                    .readTextStatistics(),
                                            request,
                                            memory),
                            CorpusStatistics.parser(),
                            memory);
            return calls.decode(reply, TextWire::statistics);
        }
    }

    /**
     * Runs a BM25 search.
     *
     * @param global the statistics of all groups, or null to score with those of this group
     */
    public Hits searchText(
            ReadFence fence,
            CollectionId collection,
            TextQuery query,
            @Nullable TextStatistics global,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(query.where(), memory)) {
            var message = TextWire.request(collection, query).setFence(fence.toMessage());
            if (global != null) message.setStatistics(TextWire.statistics(global));
            if (local.searches(query.k(), deadline) instanceof MemberSearches member)
                return hits(charge(member.searchText(message.build(), deadline), memory));
            var request = new BulkMessage(message.build());
            return hits(
                    receive(
                            () ->
                                    NodeCalls.exchange(
                                            query.path() != null
                                                    ? calls.stub(deadline).searchPathText()
                                                    : query.needsAnalysis()
                                                            ? calls.stub(deadline)
                                                                    .searchAnalyzedText()
                                                            : calls.stub(deadline).searchText(),
                                            request,
                                            memory),
                            SearchReply.parser(),
                            memory));
        }
    }

    /**
     * Returns the document frequencies of a sparse query's indices in the member's shard group. The
     * member must support {@link io.lynse.model.version.FormatLevel#ROW_CHANGES}.
     *
     * @param corpus selects the rows that count. It has its own call, which an older member
     *     rejects.
     */
    public SparseStatistics sparseStatistics(
            ReadFence fence,
            CollectionId collection,
            @Nullable String field,
            SparseVector query,
            @Nullable Condition corpus,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(corpus, memory)) {
            var options = SearchOptions.newBuilder().setCollectionId(collection.value());
            if (corpus != null) options.setWhere(corpus.text());
            var message = sparseRequest(fence, field, query).setOptions(options).build();
            if (local.searches(0, deadline) instanceof MemberSearches member) {
                return AttachedVectorWire.statistics(
                        charge(member.sparseStatistics(message, deadline), memory));
            }
            var request = new BulkMessage(message);
            SparseFrequencies reply =
                    receive(
                            () ->
                                    NodeCalls.exchange(
                                            corpus == null
                                                    ? calls.stub(deadline).readSparseStatistics()
                                                    : calls.stub(deadline)
                                                            .readFilteredSparseStatistics(),
                                            request,
                                            memory),
                            SparseFrequencies.parser(),
                            memory);
            return calls.decode(reply, AttachedVectorWire::statistics);
        }
    }

    /** Runs a sparse search. A field has its own call, which an older member rejects. */
    public Hits searchSparse(
            ReadFence fence,
            CollectionId collection,
            @Nullable String field,
            SparseVector query,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(options.where(), memory)) {
            var message =
                    sparseRequest(fence, field, query)
                            .setOptions(Wire.options(collection, options))
                            .build();
            if (local.searches(options.k(), deadline) instanceof MemberSearches member)
                return hits(charge(member.searchSparse(message, deadline), memory));
            var request = new BulkMessage(message);
            return hits(
                    receive(
                            () ->
                                    NodeCalls.exchange(
                                            field == null
                                                    ? calls.stub(deadline).searchSparse()
                                                    : calls.stub(deadline).searchNamedSparse(),
                                            request,
                                            memory),
                            SearchReply.parser(),
                            memory));
        }
    }

    /**
     * Searches a named vector field.
     *
     * @param query its options must have the field's metric
     */
    public GroupHits searchVectorField(
            ReadFence fence,
            CollectionId collection,
            String field,
            Query query,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(query.options().where(), memory)) {
            var request =
                    SearchVectorFieldRequest.newBuilder()
                            .setFence(fence.toMessage())
                            .setOptions(Wire.options(collection, query.options()))
                            .setField(field)
                            .setVector(Wire.vector(query.vector()))
                            .build();
            SearchReply reply =
                    local.searches(query.options().k(), deadline) instanceof MemberSearches member
                            ? charge(member.searchVectorField(request, deadline), memory)
                            : receive(
                                    () ->
                                            ChunkedDownload.readAll(
                                                    calls.stub(deadline).searchVectorField(request),
                                                    memory),
                                    SearchReply.parser(),
                                    memory);
            return new GroupHits(List.of(hits(reply)), reply.getHoldsTextIds());
        }
    }

    /**
     * Runs a scorer. The member must support {@link io.lynse.model.version.FormatLevel#SCORERS}.
     */
    public Hits score(
            ReadFence fence,
            CollectionId collection,
            ScoreRequest request,
            RequestMemory memory,
            Deadline deadline) {
        try (var charge = MessageMemory.ofVectors(request.scorer(), memory)) {
            var message =
                    ScoreWire.request(collection, request).setFence(fence.toMessage()).build();
            charge.growTo(message.getSerializedSize());
            return hits(
                    receive(
                            () ->
                                    NodeCalls.exchange(
                                            calls.stub(deadline).scoreRows(),
                                            new BulkMessage(message),
                                            memory),
                            SearchReply.parser(),
                            memory));
        }
    }

    private <M> M receive(NodeCalls.Call<ByteBuffer> call, Parser<M> parser, RequestMemory memory) {
        return calls.call(
                CallErrors.Kind.READ,
                () -> {
                    ByteBuffer reply = call.get();
                    memory.countHeap(
                            MessageMemory.QUERY_BYTES
                                    + MessageMemory.HIT_COPIES * reply.remaining());
                    return parser.parseFrom(reply);
                });
    }

    private static <M extends MessageLite> M charge(M reply, RequestMemory memory) {
        memory.countHeap(
                MessageMemory.QUERY_BYTES + MessageMemory.HIT_COPIES * reply.getSerializedSize());
        return reply;
    }

    private static SearchSparseRequest.Builder sparseRequest(
            ReadFence fence, @Nullable String field, SparseVector query) {
        var request =
                SearchSparseRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setVector(AttachedVectorWire.sparse(query));
        return field == null ? request : request.setField(field);
    }

    private Hits hits(SearchReply reply) {
        return calls.decode(reply.getHits(), Wire::hits);
    }
}
