package io.lynse.shard.grpc.data;

import io.lynse.compute.TimeSlice;
import io.lynse.engine.Engine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.shard.grpc.transport.ChunkedRequest;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.AttachedVectorWire;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ScoreWire;
import io.lynse.wire.TextWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.BatchSearchReply;
import io.lynse.wire.v1.BatchSearchRequest;
import io.lynse.wire.v1.CorpusStatistics;
import io.lynse.wire.v1.ScoreRowsRequest;
import io.lynse.wire.v1.SearchOptions;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.SparseFrequencies;

import org.jspecify.annotations.Nullable;

/** Builds the responses to dense, text, sparse and named-field searches. */
public record SearchHandlers(Engine engine, ReadCalls calls) {

    /** The size of a hit's id and score in the reply message, which holds a second copy of them. */
    private static final long HIT_BYTES = Long.BYTES + Float.BYTES;

    /** The signature of most handlers. */
    public interface Handler<Q, R> {
        R handle(Q request, RequestMemory memory, Deadline deadline);
    }

    public SearchReply search(SearchRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        float[] vector = Replies.decode("vector", () -> Wire.vector(request.getVector()));
        var hits =
                engine.search(
                        collection,
                        new Query(vector, options(request.getOptions())),
                        memory,
                        deadline);
        return SearchReply.newBuilder()
                .setHits(Wire.hits(hits))
                .setHoldsTextIds(holdsTextIds(collection))
                .build();
    }

    public BulkMessage batchSearch(ChunkedRequest.Assembled assembled) {
        var parsed =
                assembled.parse(
                        BatchSearchRequest.parser(), BatchSearchRequest.VECTORS_FIELD_NUMBER);
        BatchSearchRequest request = parsed.message();
        ReadCalls.countRequest(request, assembled.memory());
        calls.requireReadable(request.getFence());
        CollectionId collection = ReadCalls.collection(request.getOptions().getCollectionId());
        Vectors queries =
                Replies.decode(
                        "vectors",
                        () ->
                                new Vectors(
                                        request.getQueries(),
                                        request.getDimension(),
                                        ElementType.FLOAT32,
                                        parsed.large()));
        var results =
                engine.batchSearch(
                        collection,
                        queries,
                        options(request.getOptions()),
                        assembled.memory(),
                        Deadlines.untilCancelled());

        var reply = BatchSearchReply.newBuilder().setHoldsTextIds(holdsTextIds(collection));
        var slice = new TimeSlice(System::nanoTime);
        for (Hits hits : results) {
            // The reply message holds a second copy.
            assembled.memory().countHeap(hits.size() * HIT_BYTES);
            reply.addResults(Wire.hits(hits));
            slice.pauseIfExpired();
        }
        return new BulkMessage(reply.build());
    }

    public CorpusStatistics textStatistics(
            SearchTextRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        return TextWire.statistics(
                engine.textStatistics(collection, query(request), memory, deadline));
    }

    public SearchReply searchText(
            SearchTextRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        TextStatistics global =
                request.hasStatistics()
                        ? Replies.decode(
                                "statistics", () -> TextWire.statistics(request.getStatistics()))
                        : null;
        return reply(
                collection,
                engine.searchText(collection, query(request), global, memory, deadline),
                memory);
    }

    public SparseFrequencies sparseStatistics(
            SearchSparseRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        SparseVector vector =
                Replies.decode(
                        "vector", () -> AttachedVectorWire.sparseKeepingZeros(request.getVector()));
        SearchOptions options = request.getOptions();
        Condition corpus = options.hasWhere() ? new Condition(options.getWhere()) : null;
        return AttachedVectorWire.statistics(
                engine.sparseStatistics(
                        collection, field(request), vector, corpus, memory, deadline));
    }

    public SearchReply searchSparse(
            SearchSparseRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        SparseVector vector =
                Replies.decode(
                        "vector", () -> AttachedVectorWire.sparseKeepingZeros(request.getVector()));
        return reply(
                collection,
                engine.searchSparse(
                        collection,
                        field(request),
                        vector,
                        options(request.getOptions()),
                        memory,
                        deadline),
                memory);
    }

    public SearchReply searchVectorField(
            SearchVectorFieldRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        var query =
                new Query(
                        Replies.decode("vector", () -> Wire.vector(request.getVector())),
                        options(request.getOptions()));
        if (query.options().metric() == null) {
            throw new LynseException(
                    LynseError.invalid("options", "a search of a named field requires a metric"));
        }
        return reply(
                collection,
                engine.searchVectorField(collection, request.getField(), query, memory, deadline),
                memory);
    }

    public SearchReply score(ScoreRowsRequest request, RequestMemory memory, Deadline deadline) {
        CollectionId collection =
                calls.readable(
                        request.getFence(), request.getOptions().getCollectionId(), deadline);
        ScoreRequest decoded = Replies.decode("scorer", () -> ScoreWire.request(request));
        return reply(collection, engine.score(collection, decoded, memory, deadline), memory);
    }

    private SearchReply reply(CollectionId collection, Hits hits, RequestMemory memory) {
        memory.countHeap(hits.size() * HIT_BYTES);
        return SearchReply.newBuilder()
                .setHits(Wire.hits(hits))
                .setHoldsTextIds(holdsTextIds(collection))
                .build();
    }

    private boolean holdsTextIds(CollectionId collection) {
        return engine.stats(collection, false).holdsTextIds();
    }

    private static @Nullable String field(SearchSparseRequest request) {
        return request.hasField() ? request.getField() : null;
    }

    private static TextQuery query(SearchTextRequest request) {
        return Replies.decode("options", () -> TextWire.query(request));
    }

    private static Query.Options options(SearchOptions options) {
        return Replies.decode("options", () -> Wire.options(options));
    }
}
