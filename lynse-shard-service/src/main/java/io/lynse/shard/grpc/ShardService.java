package io.lynse.shard.grpc;

import io.grpc.stub.StreamObserver;
import io.lynse.compute.TimeSlice;
import io.lynse.engine.Engine;
import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.vector.hnsw.IndexState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.MappingBudget;
import io.lynse.files.MappingUsage;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.RequestMemory;
import io.lynse.memory.RequestMemorySource;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.shard.backup.CheckpointImage;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.IndexBuildWaiter;
import io.lynse.shard.entry.ReplicatedWriter;
import io.lynse.shard.grpc.control.ColdIndexes;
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
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.LeaseGate;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.RuntimeState;
import io.lynse.shard.membership.ViewWire;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.transfer.CatchUpProgress;
import io.lynse.shard.transfer.StoredCheckpoints.RestoreRequest;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.CredentialWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.UploadWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AwaitIndexRequest;
import io.lynse.wire.v1.BatchSearchReply;
import io.lynse.wire.v1.BatchSearchRequest;
import io.lynse.wire.v1.CheckStoreReply;
import io.lynse.wire.v1.CheckStoreRequest;
import io.lynse.wire.v1.CheckpointReply;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.ComparedRows;
import io.lynse.wire.v1.CountRowsReply;
import io.lynse.wire.v1.CountRowsRequest;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.ExportKeysRequest;
import io.lynse.wire.v1.FilesTaken;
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
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ReadOrderedRequest;
import io.lynse.wire.v1.ReadPageRequest;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.ReadWholeRowsRequest;
import io.lynse.wire.v1.ResourceReport;
import io.lynse.wire.v1.RestoreMemberReply;
import io.lynse.wire.v1.RestoreMemberRequest;
import io.lynse.wire.v1.ScoreRowsRequest;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.Unreached;
import io.lynse.wire.v1.UploadCheckpointReply;
import io.lynse.wire.v1.UploadCheckpointRequest;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Implements the {@code Shard} gRPC service for one engine. Its methods run on virtual threads and
 * may block, except for {@link #multiplexSearch}, which runs on a transport thread.
 */
final class ShardService extends ShardGrpc.ShardImplBase {

    /** A coordinator holds the first chunk of each query response that waits for memory. */
    private static final int QUERY_CHUNK_BYTES_MAX = 64 << 10;

    private final Engine engine;
    private final @Nullable ReplicaStreams streams;
    private final NodeMembership membership;
    private final MemberDriver member;
    private final @Nullable CheckpointUploader uploader;
    private final LeaseGate leases;
    private final RequestMemorySource memoryFactory;
    private final long entryBytesMax;
    private final String version;
    private final Supplier<CredentialStatus> credentials;
    private final StaleEpochCounter staleEpochCounter;
    private final Executor executor;
    private final ReadCalls reads;
    private final SearchHandlers searches;
    private final PageHandlers pages;
    private final ValueHandlers values;
    private final BlobHandlers blobs;
    private final GenerationHandlers generations;
    private final ColdIndexes coldIndexes;
    private final ReceivedDeclarations declarations;
    private volatile int lastProbeDigest;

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
        this.membership = membership;
        this.member = member;
        this.uploader = uploader;
        this.memoryFactory = memoryFactory;
        this.entryBytesMax = entryBytesMax;
        this.version = version;
        this.credentials = credentials;
        this.staleEpochCounter = staleEpochCounter;
        this.executor = executor;
        this.reads = new ReadCalls(member, memoryFactory::forRead, entryBytesMax, executor);
        this.searches = new SearchHandlers(engine, reads);
        this.pages = new PageHandlers(engine, reads);
        this.values = new ValueHandlers(engine, reads);
        this.blobs = new BlobHandlers(engine, reads);
        this.generations = new GenerationHandlers(engine, reads, entryBytesMax);
        this.coldIndexes = new ColdIndexes(engine);
        this.declarations = new ReceivedDeclarations(engine);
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
        return new WriteCall(
                Replies.toleratingCancel(reply), appender, memoryFactory.forWrite(), entryBytesMax);
    }

    @Override
    public void search(SearchRequest request, StreamObserver<SearchReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> searchReply(request, Deadlines.untilCancelled()));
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
            ReadFence fence = request.getFence();
            member.read(Fences.fence(fence), Fences.consistency(fence), deadline);
            CollectionId collection = collection(request.getOptions().getCollectionId());
            float[] vector = Replies.decode("vector", () -> Wire.vector(request.getVector()));
            var hits =
                    engine.search(
                            collection,
                            new Query(vector, SearchHandlers.options(request.getOptions())),
                            memory,
                            deadline);
            return SearchReply.newBuilder()
                    .setHits(Wire.hits(hits))
                    .setHoldsTextIds(holdsTextIds(collection))
                    .build();
        }
    }

    @Override
    public StreamObserver<Chunk> batchSearch(StreamObserver<Chunk> reply) {
        var out = new ChunkedReply(reply);
        return new ChunkedRequest(
                memoryFactory.forRead(),
                entryBytesMax,
                assembled -> out.send(executor, assembled.memory(), () -> batchSearch(assembled)),
                out::fail);
    }

    private BulkMessage batchSearch(ChunkedRequest.Assembled assembled) {
        var parsed =
                assembled.parse(
                        BatchSearchRequest.parser(), BatchSearchRequest.VECTORS_FIELD_NUMBER);
        BatchSearchRequest request = parsed.message();
        ReadCalls.countRequest(request, assembled.memory());
        requireReadable(request.getFence());
        CollectionId collection = collection(request.getOptions().getCollectionId());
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
                        SearchHandlers.options(request.getOptions()),
                        assembled.memory(),
                        Deadlines.untilCancelled());

        var reply = BatchSearchReply.newBuilder().setHoldsTextIds(holdsTextIds(collection));
        var slice = new TimeSlice(System::nanoTime);
        for (Hits hits : results) {
            // The reply message holds a second copy.
            assembled.memory().countHeap(hits.size() * SearchHandlers.HIT_BYTES);
            reply.addResults(Wire.hits(hits));
            slice.pauseIfExpired();
        }
        return new BulkMessage(reply.build());
    }

    @Override
    public void readRows(ReadRowsRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(request, reply, memory -> rowsReply(request, memory));
    }

    private BulkMessage rowsReply(ReadRowsRequest request, RequestMemory memory) {
        requireReadable(request.getFence());
        RowSelection selection = Replies.decode("which", () -> Wire.selection(request));
        return Wire.rowsReply(
                engine.read(
                        collection(request.getCollectionId()),
                        selection,
                        !request.getWithoutVectors(),
                        !request.getWithoutFields(),
                        memory,
                        Deadlines.untilCancelled()));
    }

    @Override
    public StreamObserver<Chunk> readTextStatistics(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchTextRequest.parser(), searches::textStatistics);
    }

    @Override
    public StreamObserver<Chunk> searchText(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchTextRequest.parser(), searches::searchText);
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
    public StreamObserver<Chunk> searchSparse(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchSparseRequest.parser(), searches::searchSparse);
    }

    @Override
    public StreamObserver<Chunk> readSparseStatistics(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchSparseRequest.parser(), searches::sparseStatistics);
    }

    @Override
    public StreamObserver<Chunk> readFilteredSparseStatistics(StreamObserver<Chunk> reply) {
        return readSparseStatistics(reply);
    }

    @Override
    public StreamObserver<Chunk> scoreRows(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, ScoreRowsRequest.parser(), searches::score);
    }

    @Override
    public StreamObserver<Chunk> searchNamedSparse(StreamObserver<Chunk> reply) {
        return reads.exchange(reply, SearchSparseRequest.parser(), searches::searchSparse);
    }

    @Override
    public void searchVectorField(SearchVectorFieldRequest request, StreamObserver<Chunk> reply) {
        reads.respondInChunks(
                request, reply, memory -> searches.searchVectorField(request, memory));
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
        requireReadable(request.getFence());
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
        reads.respond(
                request,
                reply,
                memory -> {
                    requireReadable(request.getFence());
                    CollectionId id = collection(request.getCollectionId());
                    long declared = declarations.hash();
                    CollectionState state =
                            ApplyResultWire.collectionState(engine.stats(id, false), engine)
                                    .toBuilder()
                                    .setDeclarationsHash(declared)
                                    .build();
                    if (request.getWithIndexes()) {
                        var indexes = engine.indexes().describe(id, Deadlines.untilCancelled());
                        state =
                                state.toBuilder()
                                        .addAllIndexes(
                                                indexes.stream()
                                                        .map(IndexWire::description)
                                                        .toList())
                                        .build();
                    }
                    if (!request.getWithFieldNames()) return state;
                    List<String> names = engine.fieldNames(id, memory, Deadlines.untilCancelled());
                    return state.toBuilder().addAllFieldNames(names).build();
                });
    }

    @Override
    public void declareIndexes(
            DeclareIndexesRequest request, StreamObserver<DeclareIndexesReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    var assignment = membership.state().persistent().assignment();
                    if (assignment == null
                            || !assignment.view().clusterId().equals(request.getClusterId())
                            || !assignment.view().group().value().equals(request.getGroup())) {
                        throw new LynseException(
                                new LynseError.Conflict(
                                        "the index declarations are for another cluster or shard"
                                                + " group"));
                    }
                    declarations.accept(request);
                    return DeclareIndexesReply.getDefaultInstance();
                });
    }

    @Override
    public void awaitIndex(AwaitIndexRequest request, StreamObserver<IndexReport> reply) {
        Replies.respond(Replies.toleratingCancel(reply), () -> awaitIndexReport(request));
    }

    private IndexReport awaitIndexReport(AwaitIndexRequest request) {
        requireReadable(request.getFence());
        CollectionId collection = collection(request.getCollectionId());
        Deadline wait = Deadlines.current().atMost(Duration.ofMillis(request.getWaitMillis()));
        IndexState state =
                IndexBuildWaiter.await(engine.indexes().built(collection), wait)
                        .orElseGet(() -> engine.indexes().state(collection));
        return IndexReport.newBuilder()
                .setBuilding(state.phase() == IndexState.Phase.BUILDING)
                .setFailed(state.phase() == IndexState.Phase.FAILED)
                .setState(state.text())
                .setProblem(state.problem() == null ? "" : state.problem().text())
                .build();
    }

    @Override
    public void listCollections(
            ListCollectionsRequest request, StreamObserver<ListCollectionsReply> reply) {
        Replies.respond(Replies.toleratingCancel(reply), () -> collectionsReply(request));
    }

    private ListCollectionsReply collectionsReply(ListCollectionsRequest request) {
        requireReadable(request.getFence());
        LeaseEpoch lease = Fences.lease(request.getFence());
        if (lease != null) leases.awaitReadable(lease, Deadlines.current());
        Catalog catalog = engine.catalog();
        var out =
                ListCollectionsReply.newBuilder()
                        .addAllDatabases(catalog.databases())
                        .setDeclarationsHash(declarations.hash());
        for (CollectionInfo info : catalog.generations()) {
            var parameters = IndexWire.message(catalog.indexParameters(info.id()));
            var fields =
                    catalog.vectorFields(info.id()).stream().map(EntryWire::vectorField).toList();
            var removed = RemovedVectors.of(catalog.properties(info.id()));
            stateUnlessDropped(info)
                    .map(
                            state ->
                                    state.toBuilder()
                                            .setIndexParameters(parameters)
                                            .addAllVectorFields(fields)
                                            .addAllRemovedVectors(removed.keys())
                                            .setAccess(
                                                    ReshardWire.message(catalog.access(info.id()))))
                    .ifPresent(out::addCollections);
        }
        return out.build();
    }

    @Override
    public void checkpoint(CheckpointRequest request, StreamObserver<CheckpointReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    requireReadable(request.getFence());
                    Instant begun = Instant.now();
                    Lsn lsn = engine.checkpoint();
                    if (!request.getClusterImage().isEmpty()) {
                        new CheckpointImage(begun, request.getClusterImage())
                                .write(engine.directory());
                    }
                    if (uploader != null) uploader.uploadAfterCheckpoint();
                    return CheckpointReply.newBuilder().setFoldedLsn(lsn.value()).build();
                });
    }

    @Override
    public void uploadCheckpoint(
            UploadCheckpointRequest request, StreamObserver<UploadCheckpointReply> reply) {
        Replies.respond(Replies.toleratingCancel(reply), () -> uploadReply(request));
    }

    @Override
    public void checkStore(CheckStoreRequest request, StreamObserver<CheckStoreReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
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
        Replies.respond(
                Replies.toleratingCancel(reply), () -> StorageMeter.measure(engine, request));
    }

    private UploadCheckpointReply uploadReply(UploadCheckpointRequest request) {
        if (uploader == null) throw CheckpointUploader.noStore();
        // A strong read rejects a deposed primary, which could lack acknowledged writes.
        member.read(Fences.fence(request.getFence()), Consistency.STRONG, Deadlines.current());
        if (request.getReplaceRestorePoint()) uploader.allowReplacement();
        return UploadCheckpointReply.newBuilder()
                .setManifestKey(uploader.uploadNow(Deadlines.current()))
                .build();
    }

    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeReply> reply) {
        Replies.respond(Replies.toleratingCancel(reply), () -> applyProbe(request));
    }

    private ProbeReply applyProbe(ProbeRequest request) {
        GroupView view = acceptProbe(request);
        List<Long> cold = coldIndexes.collectionIds().join();
        return finishProbe(request, member.probe(view, request.getUri(), Deadlines.current()), cold)
                .setCredentials(CredentialWire.report(credentials.get()))
                .setResources(resources())
                .addAllMemory(MemoryWire.reports(MemoryPool.ofThisProcess().usage()))
                .build();
    }

    private ResourceReport resources() {
        Runtime runtime = Runtime.getRuntime();
        return ResourceReport.newBuilder()
                .setHeapUsedBytes(runtime.totalMemory() - runtime.freeMemory())
                .setDiskFreeBytes(engine.health().diskFreeBytes())
                .build();
    }

    /**
     * Starts a probe without blocking. The reply has no memory report. If the member hangs, the
     * result never completes.
     */
    CompletableFuture<ProbeReply> startProbe(ProbeRequest request, Deadline deadline) {
        GroupView view = acceptProbe(request);
        return coldIndexes
                .collectionIds()
                .thenCompose(
                        cold -> {
                            var status = new CompletableFuture<MemberDriver.ProbeResult>();
                            // Chained first, so that the thread that the host's members share never
                            // builds a reply.
                            var reply =
                                    status.thenApply(
                                            result -> finishProbe(request, result, cold).build());
                            if (!member.tryStartProbe(view, request.getUri(), status)) {
                                var _ =
                                        status.completeAsync(
                                                () ->
                                                        member.probe(
                                                                view, request.getUri(), deadline),
                                                executor);
                            }
                            return reply;
                        });
    }

    /**
     * Returns a hash of this member's state, without blocking or waking the member's thread. The
     * state that only a probe can read is that of the latest probe, so the leader's findings reach
     * the other coordinators.
     */
    int stateDigest(boolean replacesProbe) {
        if (replacesProbe) member.onProbeOmitted();
        MappingUsage mappings = MappingBudget.ofThisProcess().usage();
        return Objects.hash(
                lastProbeDigest,
                engine.appliedLsn(),
                engine.quarantine(),
                engine.health().isFull(),
                mappings.isNearLimit(),
                mappings.allows(MappingUsage.Purpose.NEW_COLLECTION),
                membership.state().leadingEpoch(),
                member.isDraining());
    }

    /** Records the lease of a probe, and returns its view. */
    private @Nullable GroupView acceptProbe(ProbeRequest request) {
        var view =
                request.hasView()
                        ? Replies.decode("view", () -> ViewWire.view(request.getView()))
                        : null;
        LeaseEpoch lease =
                Replies.decode("lease_epoch", () -> new LeaseEpoch(request.getLeaseEpoch()));
        // Record the lease before applying the view, because the resulting role may be fenced by
        // it. Ignore the lease of another cluster that once had a node at this address.
        if (view == null || membership.state().persistent().mayBelongTo(view.clusterId())) {
            leases.observe(lease);
            if (request.getPacksSupported()) membership.confirmPackSupport();
        }
        return view;
    }

    /**
     * Enables the cluster's formats if this node is a member, and returns the reply. The view has
     * been applied, so a new member enables them before it confirms that it has joined.
     */
    private ProbeReply.Builder finishProbe(
            ProbeRequest request, MemberDriver.ProbeResult viewResult, List<Long> cold) {
        var assignment = membership.state().persistent().assignment();
        if (streams != null
                && assignment != null
                && assignment.view().clusterId().equals(request.getView().getClusterId()))
            streams.enableFormats(request.getFormatLevel());
        return probeReply(viewResult, cold);
    }

    private ProbeReply.Builder probeReply(MemberDriver.ProbeResult viewResult, List<Long> cold) {
        RuntimeState now = membership.state();
        MemberReport report = viewResult.report();
        Optional<String> rejection = viewResult.rejection();
        var assignment = now.persistent().assignment();
        var response =
                ProbeReply.newBuilder()
                        .setNodeId(now.self().value())
                        .setVersion(version)
                        .setClusterId(assignment == null ? "" : assignment.view().clusterId())
                        .setGroup(assignment == null ? "" : assignment.view().group().value())
                        .setSeenEpoch(now.persistent().seenEpoch().value())
                        .setLedEpoch(now.persistent().ledEpoch().value())
                        // A node cannot lead under a view that it rejected, whatever its role in
                        // its own cluster.
                        .setCanLead(report.leads() && rejection.isEmpty())
                        .setRole(report.role().text())
                        .setLastLsn(engine.lastLsn().value())
                        .setCommittedLsn(engine.appliedLsn().value())
                        .setLastEpoch(report.lastEpoch().value())
                        .setUnverified(report.unverified())
                        .setLargestStamp(engine.largestStamp())
                        .setLargestCollectionId(engine.largestCollectionId())
                        .setCopy(report.integrity().text())
                        .setTrouble(
                                Objects.requireNonNullElseGet(
                                        engine.quarantine(),
                                        () -> rejection.orElse(report.problem())))
                        .setPrimarySilentMillis(report.sincePrimaryContact().toMillis())
                        .setPrimaryRefuses(report.primaryRefusedConnection())
                        .setHandedOver(report.handedOver())
                        .setDraining(member.isDraining())
                        .setDiskSilentMillis(engine.health().currentIoDuration().toMillis())
                        .setDiskFull(engine.health().isFull())
                        // Each level includes the lower ones, and level 1 requires streams.
                        .setFormatLevel(
                                streams == null
                                        ? FormatLevel.VECTORS.number()
                                        : FormatLevel.CURRENT.number())
                        .setHasStreams(streams != null && streams.hasStreams())
                        .setStreamCount(streams == null ? 0 : streams.streamCount())
                        .addAllColdCollections(cold)
                        .setDeclarationsHash(declarations.hash())
                        .setStaleCalls(staleEpochCounter.count());
        MappingUsage mappings = MappingBudget.ofThisProcess().usage();
        if (mappings.isNearLimit())
            response.getMappingsBuilder().setUsed(mappings.used()).setLimit(mappings.limit());
        CatchUpProgress rebuild = member.rebuildProgress();
        if (rebuild.phase() != CatchUpProgress.Phase.NONE) {
            response.setFiles(rebuildProgress(rebuild));
        }
        Optional<UploadReport> uploads = uploader == null ? Optional.empty() : uploader.report();
        uploads.map(UploadWire::message).ifPresent(response::setUploads);
        if (report.leads()) response.setCompared(checksumStatus(report));
        viewResult
                .unreached()
                .forEach((uri, reason) -> response.addUnreached(unreached(uri, reason)));
        lastProbeDigest =
                Objects.hash(
                        report.leads(),
                        report.unverified(),
                        report.integrity(),
                        report.problem(),
                        report.agreed(),
                        report.divergence(),
                        viewResult.unreached(),
                        cold,
                        uploads);
        return response;
    }

    private static Unreached unreached(String uri, String reason) {
        return Unreached.newBuilder().setUri(uri).setReason(reason).build();
    }

    private static ComparedRows checksumStatus(MemberReport report) {
        var out = ComparedRows.newBuilder().setAgreedLsn(report.agreed().value());
        Divergence divergence = report.divergence();
        if (divergence == null) return out.build();
        divergence.members().forEach(member -> out.addDiffering(member.uri()));
        return out.setDifferingLsn(divergence.lsn().value())
                .setWhere(divergence.description())
                .build();
    }

    private static FilesTaken rebuildProgress(CatchUpProgress progress) {
        return FilesTaken.newBuilder()
                .setPhase(progress.phase().text())
                .setBytesDone(progress.bytesDone())
                .setBytesTotal(progress.bytesTotal())
                .setTrouble(progress.trouble())
                .build();
    }

    @Override
    public void handOver(HandOverRequest request, StreamObserver<HandOverReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    boolean handedOver =
                            member.handOver(
                                    Fences.fence(request.getFence()),
                                    request.getBegin(),
                                    Deadlines.current());
                    return HandOverReply.newBuilder().setHandedOver(handedOver).build();
                });
    }

    @Override
    public void giveUpCopy(GiveUpCopyRequest request, StreamObserver<GiveUpCopyReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    member.markForRebuild(Fences.fence(request.getFence()), Deadlines.current());
                    return GiveUpCopyReply.getDefaultInstance();
                });
    }

    @Override
    public void restoreMember(
            RestoreMemberRequest request, StreamObserver<RestoreMemberReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    ShardGroupId group =
                            Replies.decode("group", () -> new ShardGroupId(request.getGroup()));
                    var out = RestoreMemberReply.newBuilder();
                    member.restore(
                                    request.getClusterId(),
                                    group,
                                    new RestoreRequest(
                                            request.getManifestKey(),
                                            request.getAcceptDataLoss()
                                                    ? BucketLayout.groupLosses(
                                                            request.getClusterId(), group)
                                                    : null),
                                    Deadlines.current())
                            .ifPresent(progress -> out.setProgress(rebuildProgress(progress)));
                    return out.build();
                });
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

    private void requireReadable(ReadFence fence) {
        member.read(Fences.fence(fence), Fences.consistency(fence), Deadlines.current());
    }

    private void requireReadable(io.lynse.wire.v1.Fence fence) {
        member.read(Fences.fence(fence), Consistency.DEFAULT, Deadlines.current());
    }

    private boolean holdsTextIds(CollectionId collection) {
        return engine.stats(collection, false).holdsTextIds();
    }

    private Optional<CollectionState> stateUnlessDropped(CollectionInfo info) {
        try {
            return Optional.of(
                    ApplyResultWire.collectionState(engine.generations().stats(info.id()), engine));
        } catch (LynseException failed) {
            return switch (failed.error()) {
                case LynseError.NotFound _ -> Optional.empty();
                // A collection with corrupt files is still in the catalog, so it must be listed.
                case LynseError.Unavailable(String reason, _, _) ->
                        Optional.of(
                                Wire.state(info).toBuilder()
                                        .setIndexState(reason)
                                        .setAccess(
                                                ReshardWire.message(
                                                        engine.catalog().access(info.id())))
                                        .build());
                default -> throw failed;
            };
        }
    }

    private static CollectionId collection(long id) {
        return Replies.decode("collection_id", () -> new CollectionId(id));
    }
}
