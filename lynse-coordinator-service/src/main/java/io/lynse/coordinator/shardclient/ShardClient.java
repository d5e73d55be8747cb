package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.coordinator.shardclient.control.DeclarationSender;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.GroupCatalog;
import io.lynse.coordinator.shardclient.control.HostClient;
import io.lynse.coordinator.shardclient.control.IndexProgress;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.PolledOwnerState;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.coordinator.shardclient.control.StorageReport;
import io.lynse.coordinator.shardclient.data.BatchReplyReader;
import io.lynse.coordinator.shardclient.data.BlobClient;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.GenerationClient;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.data.GroupHits;
import io.lynse.coordinator.shardclient.data.LocalReads;
import io.lynse.coordinator.shardclient.data.MessageMemory;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.shardclient.data.PageClient;
import io.lynse.coordinator.shardclient.data.ReadFence;
import io.lynse.coordinator.shardclient.data.SearchClient;
import io.lynse.coordinator.shardclient.data.ValueClient;
import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.ChunkedDownload;
import io.lynse.coordinator.shardclient.transport.ChunkedUpload;
import io.lynse.coordinator.shardclient.transport.LocalChannels;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.coordinator.shardclient.transport.NodeTransports;
import io.lynse.coordinator.shardclient.transport.TlsFailure;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.page.RowSource;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowErasure;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.EntryWire;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.MemberSearches;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AwaitIndexRequest;
import io.lynse.wire.v1.BatchSearchRequest;
import io.lynse.wire.v1.CheckpointReply;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.GiveUpCopyReply;
import io.lynse.wire.v1.GiveUpCopyRequest;
import io.lynse.wire.v1.HandOverRequest;
import io.lynse.wire.v1.IndexReport;
import io.lynse.wire.v1.ListCollectionsReply;
import io.lynse.wire.v1.ListCollectionsRequest;
import io.lynse.wire.v1.MeasureStorageRequest;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.QueryEventsReply;
import io.lynse.wire.v1.QueryEventsRequest;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.RestoreMemberReply;
import io.lynse.wire.v1.RestoreMemberRequest;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.UploadCheckpointRequest;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Client for one shard node or hosted member. It uses gRPC, or HTTP while a shard node's gRPC port
 * is unreachable; the prober selects the transport through {@link #updateTransport}. Every call
 * blocks until it gets a response or its deadline passes, so callers run on virtual threads.
 *
 * <p>Failures are thrown as {@link LynseException}, with either the node's error or the transport
 * failure as classified by {@link CallErrors}.
 */
public final class ShardClient {

    private static final Logger log = LoggerFactory.getLogger(ShardClient.class);

    /**
     * Format version of the entries that this coordinator writes. The meaning of an entry type
     * never changes within a version.
     */
    private static final int ENTRY_VERSION = 1;

    private final NodeAddress address;
    private final NodeTransports transports;
    private final @Nullable LocalChannels local;
    private final PolledOwnerState polledOwner = new PolledOwnerState(System.nanoTime());
    private final NodeCalls calls;
    private final LocalReads localReads;
    private final DeclarationSender declarations;

    /**
     * @param local set if the node runs in this process
     */
    ShardClient(NodeAddress address, NodeTransports transports, @Nullable LocalChannels local) {
        this.local = local;
        this.address = address;
        this.transports = transports;
        this.calls = new NodeCalls(address, transports);
        this.localReads = new LocalReads(local, address.member());
        this.declarations = new DeclarationSender(calls);
    }

    public NodeAddress address() {
        return address;
    }

    /** Returns the client for text, sparse and named-field searches on this node. */
    public SearchClient searches() {
        return new SearchClient(calls, localReads);
    }

    /** Returns the client for facets and ordered rows on this node. */
    public ValueClient values() {
        return new ValueClient(calls);
    }

    /** Returns the client for pages and counts on this node. */
    public PageClient pages() {
        return new PageClient(calls, localReads);
    }

    /** Returns the client for blob reads on this node. */
    public BlobClient blobs() {
        return new BlobClient(calls);
    }

    /** Returns the client for one attempt to read a generation on this node for a resharding. */
    public GenerationClient generation(GroupFence fence, CollectionId id, Deadline deadline) {
        return new GenerationClient(calls, fence, id, deadline);
    }

    /** Returns the transport that calls currently use. */
    public Transport transport() {
        return transports.current();
    }

    /**
     * Returns whether the gRPC connection is open, and starts connecting if it is idle. Never
     * blocks.
     */
    public boolean isConnected() {
        return transports.isConnected();
    }

    /**
     * Appends one entry and waits until it is applied.
     *
     * @return the number of rows that a compaction removed, or of rows or blobs that an attach, a
     *     delete by filter or a blob entry changed; otherwise 0
     * @throws LynseException if the entry was not appended, or with OutcomeUnknown if it may have
     *     been
     */
    public EntryOutcome<Long> append(GroupFence fence, OutgoingEntry entry, Deadline deadline) {
        return write(
                fence,
                entry,
                deadline,
                reply ->
                        reply.hasChanged()
                                ? reply.getChanged().getCount()
                                : reply.getCompacted().getRemoved());
    }

    /** Appends log events, like {@link #append}. */
    public EntryOutcome<SkippedEvents> appendEvents(
            GroupFence fence, OutgoingEntry entry, Deadline deadline) {
        return write(
                fence,
                entry,
                deadline,
                reply ->
                        new SkippedEvents(
                                BitSet.valueOf(reply.getSkipped().getRepeated().toByteArray()),
                                BitSet.valueOf(reply.getSkipped().getConflicting().toByteArray())));
    }

    /**
     * Appends a claim of an idempotency key, like {@link #append}. The claim may be rejected with
     * KeyReused.
     *
     * @return the ids that this claim, or an earlier identical one, reserved for the key, if any
     */
    public EntryOutcome<Optional<Ids.Range>> claim(
            GroupFence fence, OutgoingEntry entry, Deadline deadline) {
        return write(
                fence,
                entry,
                deadline,
                reply ->
                        reply.getClaimed().hasIds()
                                ? Optional.of(
                                        calls.decode(reply.getClaimed().getIds(), Wire::range))
                                : Optional.empty());
    }

    private <T> EntryOutcome<T> write(
            GroupFence fence,
            OutgoingEntry entry,
            Deadline deadline,
            Function<WriteReply, T> result) {
        WriteReply reply =
                calls.call(
                        CallErrors.Kind.WRITE,
                        () -> {
                            BlockingClientCall<WriteChunk, WriteReply> call =
                                    ChunkedUpload.stubFor(entry.bytes(), calls.stub(deadline))
                                            .write();
                            var header =
                                    WriteHeader.newBuilder()
                                            .setFence(fence.toMessage())
                                            .setEntryType(entry.type().getNumber())
                                            .setEntryVersion(ENTRY_VERSION)
                                            .setEntryBytes(entry.bytes());
                            boolean open =
                                    call.write(WriteChunk.newBuilder().setHeader(header).build());
                            if (open) {
                                ChunkedUpload.send(
                                        entry.message(),
                                        call,
                                        chunk -> WriteChunk.newBuilder().setData(chunk).build());
                            }
                            return call.read();
                        });
        return reply.hasRefused()
                ? new EntryOutcome.Rejected<>(ErrorWire.error(reply.getRefused()))
                : new EntryOutcome.Done<>(result.apply(reply));
    }

    /**
     * Runs one query on the node.
     *
     * @param memory charged for the response after it arrives; until then, the message size limit
     *     bounds the response
     */
    public GroupHits search(
            ReadFence fence,
            CollectionId collection,
            Query query,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(query.options().where(), memory)) {
            var request =
                    SearchRequest.newBuilder()
                            .setFence(fence.toMessage())
                            .setOptions(Wire.options(collection, query.options()))
                            .setVector(Wire.vector(query.vector()))
                            .build();
            SearchReply reply =
                    localReads.searches(query.options().k(), deadline)
                                    instanceof MemberSearches member
                            ? member.search(request, deadline)
                            : calls.call(
                                    CallErrors.Kind.READ,
                                    () -> transports.search(request, deadline));
            memory.countHeap(
                    MessageMemory.QUERY_BYTES
                            + MessageMemory.HIT_COPIES * reply.getSerializedSize());
            Hits hits = calls.decode(reply.getHits(), Wire::hits);
            return new GroupHits(List.of(hits), reply.getHoldsTextIds());
        }
    }

    /**
     * Runs a batch of queries on the node.
     *
     * @param queries float32 vectors, one per query
     * @param memory charged for the response
     */
    public GroupHits batchSearch(
            ReadFence fence,
            CollectionId collection,
            Vectors queries,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        try (var _ = MessageMemory.ofFilter(options.where(), memory)) {
            var head =
                    BatchSearchRequest.newBuilder()
                            .setFence(fence.toMessage())
                            .setOptions(Wire.options(collection, options))
                            .setQueries(queries.count())
                            .setDimension(queries.dimension())
                            .build();
            var request =
                    new BulkMessage(
                            head,
                            List.of(
                                    new BulkMessage.Part(
                                            BatchSearchRequest.VECTORS_FIELD_NUMBER,
                                            queries.data())));
            return calls.call(
                    CallErrors.Kind.READ,
                    () -> {
                        ByteBuffer all =
                                NodeCalls.exchange(
                                        calls.stub(deadline).batchSearch(), request, memory);
                        memory.countHeap(
                                queries.count() * MessageMemory.QUERY_BYTES
                                        + MessageMemory.HIT_COPIES * all.remaining());
                        return BatchReplyReader.read(
                                all, memory, hits -> calls.decode(hits, Wire::hits));
                    });
        }
    }

    /**
     * Reads the selected rows. Requested ids that do not exist are omitted.
     *
     * @param memory holds the vectors and fields of the response
     */
    public Rows readRows(
            ReadFence fence,
            CollectionId collection,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            Deadline deadline) {
        if (selection instanceof RowSelection.ById(Ids ids)
                && localReads.source(fence, ids.size(), deadline) instanceof RowSource rows)
            return rows.read(collection, selection, withVectors, withFields, memory, deadline);
        Condition where = selection instanceof RowSelection.Where(Condition filter) ? filter : null;
        try (var _ = MessageMemory.ofFilter(where, memory)) {
            var request =
                    ReadRowsRequest.newBuilder()
                            .setFence(fence.toMessage())
                            .setCollectionId(collection.value())
                            .setWithoutVectors(!withVectors)
                            .setWithoutFields(!withFields);
            Wire.select(request, selection);
            return calls.call(
                    CallErrors.Kind.READ,
                    () -> {
                        Wire.ParsedRowsReply answer =
                                Wire.parseRowsReply(
                                        ChunkedDownload.readAll(
                                                calls.stub(deadline).readRows(request.build()),
                                                memory));
                        memory.countHeap(
                                answer.head().getStampClocksCount() * MessageMemory.READ_ROW_BYTES);
                        return calls.decode(answer, Wire::rows);
                    });
        }
    }

    /**
     * Runs one step of a log query.
     *
     * @param reserve receives the size of the response before it is downloaded
     * @return the response, or empty if the node's version does not support log streams
     */
    public Optional<byte[]> queryEvents(
            ReadFence fence, byte[] query, LongConsumer reserve, Deadline deadline) {
        String member = address.member();
        if (local != null && member != null)
            return Optional.of(
                    local.eventQueries().run(member, fence.toMessage(), query, reserve, deadline));
        var request =
                QueryEventsRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setRequest(ByteString.copyFrom(query))
                        .build();
        return calls.call(
                CallErrors.Kind.READ,
                () -> {
                    try {
                        return Optional.of(
                                ChunkedDownload.readField(
                                        calls.stub(deadline).queryEvents(request),
                                        QueryEventsReply.RESPONSE_FIELD_NUMBER,
                                        reserve));
                    } catch (StatusException failed) {
                        if (failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED) throw failed;
                        return Optional.empty();
                    }
                });
    }

    public CollectionStats describe(
            ReadFence fence, CollectionId collection, boolean withFieldNames, Deadline deadline) {
        return calls.decode(
                collectionState(fence, collection, withFieldNames, deadline), Wire::stats);
    }

    private CollectionState collectionState(
            ReadFence fence, CollectionId collection, boolean withFieldNames, Deadline deadline) {
        var request =
                DescribeCollectionRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setWithFieldNames(withFieldNames)
                        .build();
        return calls.call(
                CallErrors.Kind.READ, () -> calls.stub(deadline).describeCollection(request));
    }

    /** Waits up to {@code wait} for the node to finish building the collection's index. */
    public IndexProgress awaitIndex(
            GroupFence fence, CollectionId collection, Duration wait, Deadline deadline) {
        var request =
                AwaitIndexRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setWaitMillis(Math.toIntExact(wait.toMillis()))
                        .build();
        IndexReport report =
                calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).awaitIndex(request));
        return new IndexProgress(report.getBuilding(), report.getFailed(), report.getState());
    }

    public GroupCatalog listCollections(GroupFence fence, Deadline deadline) {
        ListCollectionsReply reply =
                collectionsReply(fence, ListCollectionsRequest.newBuilder(), deadline);
        List<CollectionInfo> collections =
                reply.getCollectionsList().stream()
                        .map(state -> calls.decode(state, Wire::stats).info())
                        .toList();
        var parameters = new HashMap<CollectionId, IndexParameters>();
        var vectorFields = new HashMap<CollectionId, List<VectorField>>();
        var removed = new HashMap<CollectionId, RemovedVectors>();
        var access = new HashMap<CollectionId, CollectionAccess>();
        for (int i = 0; i < collections.size(); i++) {
            IndexMode mode = collections.get(i).indexMode();
            CollectionState state = reply.getCollections(i);
            access.put(
                    collections.get(i).id(), calls.decode(state.getAccess(), ReshardWire::access));
            if (state.getRemovedVectorsCount() > 0) {
                removed.put(
                        collections.get(i).id(),
                        new RemovedVectors(Set.copyOf(state.getRemovedVectorsList())));
            }
            if (state.getVectorFieldsCount() > 0) {
                vectorFields.put(
                        collections.get(i).id(),
                        calls.decode(
                                state.getVectorFieldsList(),
                                all -> all.stream().map(EntryWire::vectorField).toList()));
            }
            if (mode == null || !state.hasIndexParameters()) continue;
            parameters.put(
                    collections.get(i).id(),
                    calls.decode(
                            state.getIndexParameters(),
                            given -> IndexWire.parameters(mode, given)));
        }
        return new GroupCatalog(
                List.copyOf(reply.getDatabasesList()),
                collections,
                parameters,
                vectorFields,
                access,
                removed);
    }

    /**
     * Returns the size and the index state of one collection, with the indexes that the image
     * declares.
     */
    public CollectionPart collectionPart(
            ReadFence fence, ClusterImage image, CollectionId collection, Deadline deadline) {
        CollectionState reply = collectionState(fence, collection, false, deadline);
        // Without rows, there is nothing to index, so the declarations cannot change the report.
        if (reply.hasDeclarationsHash()
                && declarations.update(image, fence.group(), reply.getDeclarationsHash(), deadline)
                && reply.getRows() > 0) reply = collectionState(fence, collection, false, deadline);
        return calls.decode(
                reply,
                state ->
                        IndexWire.part(state)
                                .orElseThrow(() ->
                                        new IllegalArgumentException(
                                                "unknown index state: " + state.getIndexState())));
    }

    /**
     * Describes the vectors and indexes of a collection. A node up to release 0.5.0 reports none.
     */
    public List<IndexSummary> indexes(ReadFence fence, CollectionId collection, Deadline deadline) {
        var request =
                DescribeCollectionRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setWithIndexes(true)
                        .build();
        CollectionState reply =
                calls.call(
                        CallErrors.Kind.READ,
                        () -> calls.stub(deadline).describeCollection(request));
        return calls.decode(
                reply.getIndexesList(), all -> all.stream().map(IndexWire::summary).toList());
    }

    /**
     * Returns the size and the index state of each of the collections that is available on the
     * node.
     */
    public Map<CollectionId, CollectionPart> collectionParts(
            GroupFence fence, List<CollectionId> ids, ClusterImage image, Deadline deadline) {
        ListCollectionsReply reply = listWithDeclarations(fence, listingOf(ids), image, deadline);
        var parts = new HashMap<CollectionId, CollectionPart>();
        for (CollectionState state : reply.getCollectionsList()) {
            if (calls.decode(state.getAccess(), ReshardWire::access).mode()
                    == CollectionAccess.Mode.RECEIVING) continue;
            IndexWire.part(state)
                    .ifPresent(part -> parts.put(new CollectionId(state.getCollectionId()), part));
        }
        return parts;
    }

    /**
     * Returns the collections that are unavailable or {@linkplain CollectionPart#isUnready
     * unready}.
     */
    public Set<CollectionId> unreadyCollections(
            GroupFence fence, ClusterImage image, Deadline deadline) {
        var request = ListCollectionsRequest.newBuilder().setOnlyUnready(true);
        return idsOf(
                listWithDeclarations(fence, request, image, deadline),
                state -> IndexWire.part(state).map(CollectionPart::isUnready).orElse(true));
    }

    public Set<CollectionId> collectionsWithTombstones(GroupFence fence, Deadline deadline) {
        var request = ListCollectionsRequest.newBuilder().setOnlyWithTombstones(true);
        return idsOf(
                collectionsReply(fence, request, deadline), state -> state.getTombstones() > 0);
    }

    /**
     * Returns the LSN of each available collection's last change. A node up to release 0.6.0
     * reports none.
     */
    public Map<CollectionId, Lsn> changedLsns(
            GroupFence fence, List<CollectionId> ids, Deadline deadline) {
        var lsns = new HashMap<CollectionId, Lsn>();
        for (CollectionState state :
                collectionsReply(fence, listingOf(ids), deadline).getCollectionsList()) {
            if (state.hasChangedLsn())
                lsns.put(new CollectionId(state.getCollectionId()), new Lsn(state.getChangedLsn()));
        }
        return lsns;
    }

    private static ListCollectionsRequest.Builder listingOf(List<CollectionId> ids) {
        return ListCollectionsRequest.newBuilder()
                .addAllCollectionIds(ids.stream().map(CollectionId::value).toList());
    }

    /** Repeats the request's filter, which a node up to release 0.6.0 ignores. */
    private static Set<CollectionId> idsOf(
            ListCollectionsReply reply, Predicate<CollectionState> filter) {
        return reply.getCollectionsList().stream()
                .filter(filter)
                .map(state -> new CollectionId(state.getCollectionId()))
                .collect(Collectors.toSet());
    }

    /**
     * Lists again if the node lacked index declarations, because they determine the index states.
     */
    private ListCollectionsReply listWithDeclarations(
            GroupFence fence,
            ListCollectionsRequest.Builder request,
            ClusterImage image,
            Deadline deadline) {
        ListCollectionsReply reply = collectionsReply(fence, request, deadline);
        boolean outdated =
                reply.hasDeclarationsHash()
                        && declarations.update(
                                image, fence.group(), reply.getDeclarationsHash(), deadline);
        return outdated ? collectionsReply(fence, request, deadline) : reply;
    }

    /** Sends the index declarations if a probe has found others on the member. Does not block. */
    public void updateDeclarations(GroupAssignment sent, NodeReport report) {
        if (report.declarationsHash() instanceof Long reported
                && report.clusterId().equals(sent.image().clusterId()))
            declarations.startUpdate(sent.image(), sent.group().id(), reported);
    }

    public RowErasure.Progress erasureProgress(Deadline deadline) {
        var request = MeasureStorageRequest.newBuilder().setWithErasures(true).build();
        var reply =
                calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).measureStorage(request));
        return new RowErasure.Progress(
                reply.getErasuresList().stream().map(ErasureWire::applied).toList(),
                new Lsn(reply.getErasedLsn()));
    }

    /** Measures the member's disk, and its part of a collection unless that is null. */
    public StorageReport measureStorage(@Nullable CollectionId collection, Deadline deadline) {
        var request =
                MeasureStorageRequest.newBuilder()
                        .setCollectionId(collection == null ? 0 : collection.value())
                        .build();
        return StorageReport.of(
                calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).measureStorage(request)));
    }

    /**
     * Returns the stored bytes of each available collection. A node up to release 0.6.0 reports
     * none.
     */
    public Map<CollectionId, Long> storedBytes(List<CollectionId> ids, Deadline deadline) {
        var request =
                MeasureStorageRequest.newBuilder()
                        .addAllSizedCollectionIds(ids.stream().map(CollectionId::value).toList())
                        .build();
        var bytes = new HashMap<CollectionId, Long>();
        calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).measureStorage(request))
                .getCollectionBytesMap()
                .forEach((id, size) -> bytes.put(new CollectionId(id), size));
        return bytes;
    }

    /** Returns the statistics of a generation, even if it rejects clients' reads. */
    public CollectionStats describeGeneration(
            GroupFence fence, CollectionId id, Deadline deadline) {
        try {
            return describe(fence.toStrongRead(), id, false, deadline);
        } catch (LynseException failed) {
            if (!(failed.error() instanceof LynseError.Sealed)) throw failed;
            return collectionsReply(fence, listingOf(List.of(id)), deadline)
                    .getCollectionsList()
                    .stream()
                    .map(state -> calls.decode(state, Wire::stats))
                    .filter(stats -> stats.info().id().equals(id))
                    .findFirst()
                    .orElseThrow(() -> failed);
        }
    }

    private ListCollectionsReply collectionsReply(
            GroupFence fence, ListCollectionsRequest.Builder filters, Deadline deadline) {
        var request = filters.setFence(fence.toMessage()).build();
        return calls.call(
                CallErrors.Kind.READ, () -> calls.stub(deadline).listCollections(request));
    }

    /** Makes the primary write a checkpoint, and store the encoded cluster image beside it. */
    public void checkpoint(GroupFence fence, ByteString image, Deadline deadline) {
        var request =
                CheckpointRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setClusterImage(image)
                        .build();
        CheckpointReply done =
                calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).checkpoint(request));
        log.atDebug()
                .addKeyValue("node", address)
                .addKeyValue("folded_lsn", done.getFoldedLsn())
                .log("checkpoint completed");
    }

    /**
     * Waits until the object store has a checkpoint with all writes that the group has
     * acknowledged. The upload continues after the deadline, so the call can be repeated.
     *
     * @return the key of the checkpoint's manifest
     * @throws LynseException Conflict if the node has no object store, or Unavailable if the upload
     *     failed or is still running
     */
    public String uploadCheckpoint(GroupFence fence, Deadline deadline) {
        return uploadCheckpoint(fence, false, deadline);
    }

    /** Like {@link #uploadCheckpoint}, even if the restore point has writes that the node lacks. */
    public String replaceRestorePoint(GroupFence fence, Deadline deadline) {
        return uploadCheckpoint(fence, true, deadline);
    }

    private String uploadCheckpoint(GroupFence fence, boolean replace, Deadline deadline) {
        var request =
                UploadCheckpointRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setReplaceRestorePoint(replace)
                        .build();
        return calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).uploadCheckpoint(request))
                .getManifestKey();
    }

    /**
     * Begins or cancels a handover. During a handover the primary rejects new writes and waits
     * until all pending writes are committed, so that another member can become the primary.
     *
     * @return true if the handover is complete; false if it is still in progress or was cancelled
     */
    public boolean handOver(GroupFence fence, boolean begin, Deadline deadline) {
        var request =
                HandOverRequest.newBuilder().setFence(fence.toMessage()).setBegin(begin).build();
        return calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).handOver(request))
                .getHandedOver();
    }

    /**
     * Starts to install a checkpoint from the object store on an empty member, or reads the
     * progress.
     *
     * @return the progress, or empty once the checkpoint is installed
     */
    public Optional<RebuildProgress> restore(
            String clusterId,
            ShardGroupId group,
            String manifestKey,
            boolean lossAccepted,
            Deadline deadline) {
        var request =
                RestoreMemberRequest.newBuilder()
                        .setClusterId(clusterId)
                        .setGroup(group.value())
                        .setManifestKey(manifestKey)
                        .setAcceptDataLoss(lossAccepted)
                        .build();
        RestoreMemberReply reply =
                calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).restoreMember(request));
        return reply.hasProgress()
                ? Optional.of(RebuildProgress.of(reply.getProgress()))
                : Optional.empty();
    }

    /** Marks a replica for rebuild from a checkpoint of its primary. */
    public void markForRebuild(GroupFence fence, Deadline deadline) {
        var request = GiveUpCopyRequest.newBuilder().setFence(fence.toMessage()).build();
        GiveUpCopyReply _ =
                calls.call(CallErrors.Kind.WRITE, () -> calls.stub(deadline).giveUpCopy(request));
    }

    /**
     * Sends the node its group assignment and returns its status. Never throws, because the prober
     * needs to know how a probe failed.
     */
    public ProbeOutcome probe(GroupAssignment assignment, Deadline deadline) {
        return probe(assignment, transports.current(), deadline);
    }

    /** Like {@link #probe(View, Deadline)}, but over the given transport. */
    public ProbeOutcome probe(GroupAssignment assignment, Transport transport, Deadline deadline) {
        return probe(transport, assignment.probeRequest(address), deadline);
    }

    /** Like {@link #probe(View, Deadline)}, but without sending an assignment. */
    public ProbeOutcome probe(Deadline deadline) {
        return probe(transports.current(), ProbeRequest.getDefaultInstance(), deadline);
    }

    /**
     * Selects the transport for subsequent calls from the result of a probe.
     *
     * @param httpResponded whether the node responded over HTTP after it failed to respond over
     *     gRPC
     */
    public void updateTransport(ProbeOutcome grpcOutcome, boolean httpResponded) {
        transports.updateTransport(grpcOutcome, httpResponded);
    }

    private ProbeOutcome probe(Transport transport, ProbeRequest request, Deadline deadline) {
        try {
            return new ProbeOutcome.Responded(
                    NodeReport.of(transports.stub(transport, deadline).probe(request)));
        } catch (StatusException | StatusRuntimeException failed) {
            Status status = Status.fromThrowable(failed);
            String tlsFailure = TlsFailure.reasonOfCall(status);
            if (tlsFailure != null) {
                return new ProbeOutcome.Rejected(NodeState.WRONG_CERTIFICATE, tlsFailure);
            }
            return switch (status.getCode()) {
                case UNAUTHENTICATED, PERMISSION_DENIED ->
                        new ProbeOutcome.Rejected(
                                NodeState.WRONG_KEY,
                                "the node rejected this coordinator's API key; check"
                                        + " --shard-api-key");
                case UNIMPLEMENTED ->
                        new ProbeOutcome.Rejected(
                                NodeState.WRONG_VERSION,
                                "the node uses an incompatible protocol version");
                default ->
                        new ProbeOutcome.NoResponse(
                                CallErrors.reason(status), transports.contact(transport, status));
            };
        } catch (IllegalArgumentException malformed) {
            return new ProbeOutcome.Rejected(
                    NodeState.WRONG_VERSION,
                    "the node's probe response is malformed: " + malformed.getMessage());
        }
    }

    /**
     * Returns a client for this node in its role as a metadata owner. That client uses only gRPC.
     */
    public OwnerClient owner() {
        return new OwnerClient(address.process(), transports.grpc(), polledOwner);
    }

    HostClient host() {
        return new HostClient(address.process(), transports.grpc(), polledOwner);
    }
}
