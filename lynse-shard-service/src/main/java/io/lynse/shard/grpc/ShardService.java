package io.lynse.shard.grpc;

import com.google.protobuf.MessageLite;

import io.grpc.stub.StreamObserver;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.memory.RequestMemorySource;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.ReplicatedWriter;
import io.lynse.shard.grpc.control.CatalogHandlers;
import io.lynse.shard.grpc.control.MaintenanceHandlers;
import io.lynse.shard.grpc.control.ProbeHandlers;
import io.lynse.shard.grpc.control.ReceivedDeclarations;
import io.lynse.shard.grpc.control.StorageMeter;
import io.lynse.shard.grpc.data.ApplyResultWire;
import io.lynse.shard.grpc.data.BlobHandlers;
import io.lynse.shard.grpc.data.GenerationHandlers;
import io.lynse.shard.grpc.data.MultiplexedSearches;
import io.lynse.shard.grpc.data.PageHandlers;
import io.lynse.shard.grpc.data.ReadCalls;
import io.lynse.shard.grpc.data.SearchHandlers;
import io.lynse.shard.grpc.data.ValueHandlers;
import io.lynse.shard.grpc.data.WriteCall;
import io.lynse.shard.grpc.transport.ChunkedReply;
import io.lynse.shard.grpc.transport.ChunkedRequest;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.LeaseGate;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.AwaitIndexRequest;
import io.lynse.wire.v1.CheckStoreReply;
import io.lynse.wire.v1.CheckStoreRequest;
import io.lynse.wire.v1.CheckpointReply;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.CountRowsReply;
import io.lynse.wire.v1.CountRowsRequest;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.ExportKeysRequest;
import io.lynse.wire.v1.GenerationRequest;
import io.lynse.wire.v1.GiveUpCopyReply;
import io.lynse.wire.v1.GiveUpCopyRequest;
import io.lynse.wire.v1.HandOverReply;
import io.lynse.wire.v1.HandOverRequest;
import io.lynse.wire.v1.IndexReport;
import io.lynse.wire.v1.ListBlobKeysRequest;
import io.lynse.wire.v1.ListCollectionsReply;
import io.lynse.wire.v1.ListCollectionsRequest;
import io.lynse.wire.v1.ListKeyHashesReply;
import io.lynse.wire.v1.ListKeyHashesRequest;
import io.lynse.wire.v1.MeasureStorageReply;
import io.lynse.wire.v1.MeasureStorageRequest;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.QueryEventsReply;
import io.lynse.wire.v1.QueryEventsRequest;
import io.lynse.wire.v1.ReadAccessReply;
import io.lynse.wire.v1.ReadBlobRequest;
import io.lynse.wire.v1.ReadChangedKeysReply;
import io.lynse.wire.v1.ReadChangedKeysRequest;
import io.lynse.wire.v1.ReadContentChecksumReply;
import io.lynse.wire.v1.ReadFacetRequest;
import io.lynse.wire.v1.ReadOrderedRequest;
import io.lynse.wire.v1.ReadPageRequest;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.ReadWholeRowsRequest;
import io.lynse.wire.v1.RestoreMemberReply;
import io.lynse.wire.v1.RestoreMemberRequest;
import io.lynse.wire.v1.ScoreRowsRequest;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.UploadCheckpointReply;
import io.lynse.wire.v1.UploadCheckpointRequest;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Dispatches the {@code Shard} gRPC calls of one member to their handlers. Its methods run on
 * virtual threads and may block, except for {@link #multiplexSearch}, which runs on a transport
 * thread.
 */
final class ShardService extends ShardGrpc.ShardImplBase {

    /** A coordinator holds the first chunk of each query response that waits for memory. */
    private static final int QUERY_CHUNK_BYTES_MAX = 64 << 10;

    private final Engine engine;
    private final @Nullable ReplicaStreams streams;
    private final MemberDriver member;
    private final LeaseGate leases;
    private final RequestMemorySource memoryFactory;
    private final long entryBytesMax;
    private final StaleEpochCounter staleEpochCounter;
    private final Executor executor;
    private final ReadCalls reads;
    private final SearchHandlers searches;
    private final PageHandlers pages;
    private final ValueHandlers values;
    private final BlobHandlers blobs;
    private final GenerationHandlers generations;
    private final CatalogHandlers catalog;
    private final MaintenanceHandlers maintenance;
    private final ProbeHandlers probes;

    /**
     * Creates the service.
     *
     * @param streams null if the engine was opened without the stream format
     * @param uploader null if the node does not support an object store
     * @param memoryFactory creates the request memory of each call
     * @param entryBytesMax the size limit of an entry or query batch
     * @param version the build version, reported in probes
     * @param credentials the state of the keys file and the TLS files, reported in probes
     * @param staleEpochCounter the counter of calls with an old epoch, reported in probes
     * @param executor runs the chunked responses and multiplexed searches
     */
    ShardService(
            Engine engine,
            @Nullable ReplicaStreams streams,
            NodeMembership membership,
            MemberDriver member,
            @Nullable CheckpointUploader uploader,
            RequestMemorySource memoryFactory,
            long entryBytesMax,
            String version,
            Supplier<CredentialStatus> credentials,
            StaleEpochCounter staleEpochCounter,
            Executor executor) {
        this.engine = engine;
        this.streams = streams;
        this.leases = new LeaseGate(progress(engine));
        this.member = member;
        this.memoryFactory = memoryFactory;
        this.entryBytesMax = entryBytesMax;
        this.staleEpochCounter = staleEpochCounter;
        this.executor = executor;
        this.reads = new ReadCalls(member, memoryFactory::forRead, entryBytesMax, executor);
        this.searches = new SearchHandlers(engine, reads);
        this.pages = new PageHandlers(engine, reads);
        this.values = new ValueHandlers(engine, reads);
        this.blobs = new BlobHandlers(engine, reads);
        this.generations = new GenerationHandlers(engine, reads, entryBytesMax);
        var declarations = new ReceivedDeclarations(engine);
        this.catalog = new CatalogHandlers(engine, membership, leases, declarations, reads);
        this.maintenance = new MaintenanceHandlers(engine, member, uploader, reads);
        this.probes =
                new ProbeHandlers(
                        engine,
                        streams,
                        membership,
                        member,
                        uploader,
                        leases,
                        declarations,
                        version,
                        credentials,
                        staleEpochCounter,
                        executor);
    }

    @Override
    public StreamObserver<WriteChunk> write(StreamObserver<WriteReply> reply) {
        var appender =
                new WriteCall.Appender() {
                    @Override
                    public void requirePrimary(Fence fence) {
                        member.requirePrimary(fence);
                    }

                    @Override
                    public WriteReply append(
                            ReplicatedWriter.Conditions conditions,
                            EncodedEntry entry,
                            RequestMemory memory) {
                        var writer = new ReplicatedWriter(engine, member, leases, conditions);
                        return ApplyResultWire.reply(
                                writer.write(entry, memory, Deadlines.current()), engine);
                    }
                };
        var call = Replies.toleratingCancel(reply);
        // One message ahead, so that the header and the data of a small entry arrive together.
        call.request(1);
        return new WriteCall(call, appender, memoryFactory.forWrite(), entryBytesMax);
    }

    @Override
    public void search(SearchRequest request, StreamObserver<SearchReply> reply) {
        respond(reply, () -> searchReply(request, Deadlines.untilCancelled()));
    }

    @Override
    public StreamObserver<NumberedSearch> multiplexSearch(
            StreamObserver<NumberedSearchResult> results) {
        Deadline deadline = Deadlines.current();
        String method = ShardGrpc.getMultiplexSearchMethod().getFullMethodName();
        return new MultiplexedSearches(
                results,
                executor,
                (request, query) -> searchReply(request, deadline.controlledBy(query)),
                error -> staleEpochCounter.record(method, error));
    }

    private SearchReply searchReply(SearchRequest request, Deadline deadline) {
        try (RequestMemory memory = memoryFactory.forRead()) {
            ReadCalls.countRequest(request, memory);
            return searches.search(request, memory, deadline);
        }
    }

    @Override
    public StreamObserver<Chunk> batchSearch(StreamObserver<Chunk> reply) {
        var out = new ChunkedReply(reply);
        return new ChunkedRequest(
                memoryFactory.forRead(),
                entryBytesMax,
                assembled ->
                        out.send(
                                executor,
                                assembled.memory(),
                                () -> searches.batchSearch(assembled)),
                out::fail);
    }

    @Override
    public void readRows(ReadRowsRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> pages.readRows(request, memory));
    }

    @Override
    public StreamObserver<Chunk> readTextStatistics(StreamObserver<Chunk> reply) {
        return reads.exchange(
                reply, SearchTextRequest.parser(), overGrpc(searches::textStatistics));
    }

    @Override
    public StreamObserver<Chunk> searchText(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchTextRequest.parser(), overGrpc(searches::searchText));
    }

    @Override
    public StreamObserver<Chunk> readAnalyzedTextStatistics(StreamObserver<Chunk> reply) {
        return readTextStatistics(reply);
    }

    @Override
    public StreamObserver<Chunk> searchAnalyzedText(StreamObserver<Chunk> reply) {
        return searchText(reply);
    }

    @Override
    public StreamObserver<Chunk> readPathTextStatistics(StreamObserver<Chunk> reply) {
        return readTextStatistics(reply);
    }

    @Override
    public StreamObserver<Chunk> searchPathText(StreamObserver<Chunk> reply) {
        return searchText(reply);
    }

    @Override
    public StreamObserver<Chunk> searchSparse(StreamObserver<Chunk> reply) {
        return reads.exchange(
                reply, SearchSparseRequest.parser(), overGrpc(searches::searchSparse));
    }

    @Override
    public StreamObserver<Chunk> readSparseStatistics(StreamObserver<Chunk> reply) {
        return reads.exchange(
                reply, SearchSparseRequest.parser(), overGrpc(searches::sparseStatistics));
    }

    @Override
    public StreamObserver<Chunk> readFilteredSparseStatistics(StreamObserver<Chunk> reply) {
        return readSparseStatistics(reply);
    }

    @Override
    public StreamObserver<Chunk> scoreRows(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, ScoreRowsRequest.parser(), overGrpc(searches::score));
    }

    @Override
    public StreamObserver<Chunk> searchNamedSparse(StreamObserver<Chunk> reply) {
        return reads.exchange(
                reply, SearchSparseRequest.parser(), overGrpc(searches::searchSparse));
    }

    @Override
    public void searchVectorField(SearchVectorFieldRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(
                request,
                reply,
                memory ->
                        new BulkMessage(
                                searches.searchVectorField(
                                        request, memory, Deadlines.untilCancelled())));
    }

    @Override
    public void readPage(ReadPageRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> pages.readPage(request, memory));
    }

    @Override
    public void readWholeRows(ReadWholeRowsRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> pages.readWholeRows(request, memory));
    }

    @Override
    public void countRows(CountRowsRequest request, StreamObserver<CountRowsReply> reply) {
        reads.respond(request, reply, memory -> pages.countRows(request, memory));
    }

    @Override
    public void readBlob(ReadBlobRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> blobs.readBlob(request, memory));
    }

    @Override
    public void readFacet(ReadFacetRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> values.readFacet(request, memory));
    }

    @Override
    public void readOrdered(ReadOrderedRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> values.readOrdered(request, memory));
    }

    @Override
    public void listBlobKeys(ListBlobKeysRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> blobs.listBlobKeys(request, memory));
    }

    @Override
    public void readAccess(GenerationRequest request, StreamObserver<ReadAccessReply> reply) {
        reads.respond(request, reply, _ -> generations.readAccess(request));
    }

    @Override
    public void readChangedKeys(
            ReadChangedKeysRequest request, StreamObserver<ReadChangedKeysReply> reply) {
        reads.respond(request, reply, _ -> generations.readChangedKeys(request));
    }

    @Override
    public void listKeyHashes(
            ListKeyHashesRequest request, StreamObserver<ListKeyHashesReply> reply) {
        reads.respond(request, reply, memory -> generations.listKeyHashes(request, memory));
    }

    @Override
    public void exportKeys(ExportKeysRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> generations.exportKeys(request, memory));
    }

    @Override
    public void readContentChecksum(
            GenerationRequest request, StreamObserver<ReadContentChecksumReply> reply) {
        reads.respond(request, reply, memory -> generations.readContentChecksum(request, memory));
    }

    @Override
    public void queryEvents(QueryEventsRequest request, StreamObserver<Chunk> reply) {
        ReplicaStreams events = streams;
        if (events == null) {
            super.queryEvents(request, reply);
            return;
        }
        RequestMemory memory = events.newResponseMemory();
        new ChunkedReply(reply, QUERY_CHUNK_BYTES_MAX)
                .send(executor, memory, () -> eventsReply(events, request, memory));
    }

    private BulkMessage eventsReply(
            ReplicaStreams events, QueryEventsRequest request, RequestMemory memory) {
        reads.requireReadable(request.getFence());
        byte[] response =
                events.execute(
                        request.getRequest().toByteArray(), memory, Deadlines.untilCancelled());
        return new BulkMessage(
                QueryEventsReply.getDefaultInstance(),
                List.of(
                        new BulkMessage.Part(
                                QueryEventsReply.RESPONSE_FIELD_NUMBER,
                                ByteBuffer.wrap(response))));
    }

    @Override
    public void describeCollection(
            DescribeCollectionRequest request, StreamObserver<CollectionState> reply) {
        reads.respond(request, reply, memory -> catalog.describeCollection(request, memory));
    }

    @Override
    public void declareIndexes(
            DeclareIndexesRequest request, StreamObserver<DeclareIndexesReply> reply) {
        respond(reply, () -> catalog.declareIndexes(request));
    }

    @Override
    public void awaitIndex(AwaitIndexRequest request, StreamObserver<IndexReport> reply) {
        respond(reply, () -> catalog.awaitIndex(request));
    }

    @Override
    public void listCollections(
            ListCollectionsRequest request, StreamObserver<ListCollectionsReply> reply) {
        respond(reply, () -> catalog.listCollections(request));
    }

    @Override
    public void checkpoint(CheckpointRequest request, StreamObserver<CheckpointReply> reply) {
        respond(reply, () -> maintenance.checkpoint(request));
    }

    @Override
    public void uploadCheckpoint(
            UploadCheckpointRequest request, StreamObserver<UploadCheckpointReply> reply) {
        respond(reply, () -> maintenance.uploadCheckpoint(request));
    }

    @Override
    public void checkStore(CheckStoreRequest request, StreamObserver<CheckStoreReply> reply) {
        respond(
                reply,
                () ->
                        CheckStoreReply.newBuilder()
                                .setProblem(
                                        streams == null
                                                ? "it does not store log streams"
                                                : streams.checkStore(request.getKey()))
                                .build());
    }

    @Override
    public void measureStorage(
            MeasureStorageRequest request, StreamObserver<MeasureStorageReply> reply) {
        respond(reply, () -> StorageMeter.measure(engine, request));
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeReply> reply) {
        respond(reply, () -> probes.probe(request));
    }

    SearchHandlers searches() {
        return searches;
    }

    private static <Q> BiFunction<Q, RequestMemory, BulkMessage> overGrpc(
            SearchHandlers.Handler<Q, MessageLite> handler) {
        return (request, memory) ->
                new BulkMessage(handler.handle(request, memory, Deadlines.untilCancelled()));
    }

    ProbeHandlers probes() {
        return probes;
    }

    @Override
    public void handOver(HandOverRequest request, StreamObserver<HandOverReply> reply) {
        respond(reply, () -> maintenance.handOver(request));
    }

    @Override
    public void giveUpCopy(GiveUpCopyRequest request, StreamObserver<GiveUpCopyReply> reply) {
        respond(reply, () -> maintenance.markForRebuild(request));
    }

    @Override
    public void restoreMember(
            RestoreMemberRequest request, StreamObserver<RestoreMemberReply> reply) {
        respond(reply, () -> maintenance.restoreMember(request));
    }

    private static <R> void respond(StreamObserver<R> reply, Supplier<R> handler) {
        Replies.respond(Replies.toleratingCancel(reply), handler);
    }

    private static LeaseGate.Progress progress(Engine engine) {
        return new LeaseGate.Progress() {
            @Override
            public Lsn last() {
                return engine.lastLsn();
            }

            @Override
            public Lsn applied() {
                return engine.appliedLsn();
            }
        };
    }
}
