package io.lynse.engine;

import com.google.protobuf.ByteString;

import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.CollectionLease;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.indexfiles.IndexDeclarations;
import io.lynse.engine.read.PurgeScan;
import io.lynse.engine.search.ScanCost;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.change.RowChange;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.RowSource;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.Query;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.StorageSettings;
import io.lynse.storage.Store;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.combined.CombinedFormat;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dedup.DeduplicationTable;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogSettings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The storage and search engine of one node. Thread-safe, including for virtual threads. Methods
 * that block say so.
 *
 * <p>A read sees every write whose future completed before the read started. If the {@linkplain
 * Catalog#access access} of a collection accepts no reads, they fail with Sealed.
 *
 * <p>The data directory contains {@code node.id}, {@code lynse.lock}, {@code log/}, {@code
 * catalog}, and the Lucene files of each collection in {@code collections/ID/}.
 */
public final class Engine implements RowSource, AutoCloseable {

    private final EngineResources resources;
    private final boolean ownsResources;
    private final LocalReplica replica;
    private final EngineHealth health;
    private final EngineIndexes indexes;
    private final InFlightWrites inFlightWrites = new InFlightWrites();

    private Engine(
            EngineSettings settings,
            StorageSettings storage,
            FlushObserver observer,
            EngineResources resources,
            boolean ownsResources,
            @Nullable DatasetFormat secondFormat) {
        this.resources = resources;
        this.ownsResources = ownsResources;
        var declarations = new IndexDeclarations(resources.indexDecoder);
        var vectors =
                new VectorFormat(settings, storage.space(), resources, declarations, observer);
        replica =
                LocalReplica.open(
                        storage,
                        secondFormat == null ? vectors : new CombinedFormat(vectors, secondFormat),
                        resources.storage);
        health = new EngineHealth(replica, resources);
        indexes = new EngineIndexes(replica, resources, declarations);
        resources.capacity.add(this);
    }

    /**
     * Opens a data directory and recovers it to its last committed entry, according to its stored
     * {@link CommitRule}.
     *
     * @return the engine. It is {@linkplain #quarantine quarantined} if the log or the catalog is
     *     corrupt. A corrupt collection only makes that collection unavailable.
     * @throws StorageOpenException if the directory is in use, belongs to another program, is not
     *     readable and writable, or was written by a newer version
     */
    public static Engine open(EngineSettings settings) {
        return open(settings, FlushObserver.NONE);
    }

    /**
     * Opens an engine that shares thread pools and memory budgets with others. Closing the engine
     * leaves them running. {@link #open(EngineSettings)} creates private ones instead.
     */
    public static Engine open(EngineSettings settings, EngineResources resources) {
        return open(settings, resources, LogSettings.DEFAULT);
    }

    /** Opens an engine with shared resources and the given log segment and buffer sizes. */
    public static Engine open(EngineSettings settings, EngineResources resources, LogSettings log) {
        StorageSettings storage = settings.storage(log, DiskSpace.of(settings.directory()));
        return new Engine(settings, storage, FlushObserver.NONE, resources, false, null);
    }

    /**
     * Opens an engine whose store also holds a second dataset, such as log streams. See {@link
     * CombinedFormat}. A directory in which the second dataset has data opens only with its format.
     */
    public static Engine open(
            EngineSettings settings,
            EngineResources resources,
            LogSettings log,
            DatasetFormat secondFormat) {
        StorageSettings storage = settings.storage(log, DiskSpace.of(settings.directory()));
        return new Engine(settings, storage, FlushObserver.NONE, resources, false, secondFormat);
    }

    /** Opens an engine with private thread pools and a second dataset. */
    public static Engine open(EngineSettings settings, DatasetFormat secondFormat) {
        return open(
                settings,
                LogSettings.DEFAULT,
                FlushObserver.NONE,
                DiskSpace.of(settings.directory()),
                secondFormat);
    }

    /**
     * @param observer lets a test pause flushes
     */
    static Engine open(EngineSettings settings, FlushObserver observer) {
        return open(settings, LogSettings.DEFAULT, observer);
    }

    static Engine open(EngineSettings settings, LogSettings logSettings, FlushObserver observer) {
        return open(settings, logSettings, observer, DiskSpace.of(settings.directory()));
    }

    /**
     * @param space lets a test simulate a full disk
     */
    public static Engine open(
            EngineSettings settings,
            LogSettings logSettings,
            FlushObserver observer,
            DiskSpace space) {
        return open(settings, logSettings, observer, space, null);
    }

    private static Engine open(
            EngineSettings settings,
            LogSettings logSettings,
            FlushObserver observer,
            DiskSpace space,
            @Nullable DatasetFormat secondFormat) {
        var resources = new EngineResources(settings, observer);
        try {
            return new Engine(
                    settings,
                    settings.storage(logSettings, space),
                    observer,
                    resources,
                    true,
                    secondFormat);
        } catch (RuntimeException failure) {
            resources.close();
            throw failure;
        }
    }

    /**
     * Returns why this node's data is quarantined and what the operator should do, or null if it is
     * not. In quarantine, calls that need the data fail with Unavailable.
     */
    public @Nullable String quarantine() {
        return replica.quarantineReason();
    }

    private Store store() {
        return replica.requireStore();
    }

    private VectorDataset dataset() {
        return store().dataset(VectorDataset.class);
    }

    /** Returns this engine's storage layer, which is all that replication needs. */
    public LocalReplica storage() {
        return replica;
    }

    public EngineHealth health() {
        return health;
    }

    /** Returns the counts of all engines that share this engine's resources. */
    public NodeCapacity nodeCapacity() {
        return resources.capacity;
    }

    public EngineIndexes indexes() {
        return indexes;
    }

    public NodeId nodeId() {
        return replica.nodeId();
    }

    public Path directory() {
        return replica.directory();
    }

    /**
     * Appends an entry to the log, fsyncs it in a group commit, and applies it. If the queue is
     * full, blocks for a limited time.
     *
     * <p>A retry with a known write id gets the result and LSN of the first attempt. On failure,
     * the future completes with a LynseException:
     *
     * <ul>
     *   <li>If nothing was appended, the error is Overloaded, Unavailable, StaleEpoch (the log has
     *       a later epoch), InvalidArgument (a malformed payload), KeyReused, or Conflict (on a
     *       shard group member).
     *   <li>If the entry was appended and then the disk failed or the entry was truncated, the
     *       error is OutcomeUnknown.
     * </ul>
     *
     * @return a future that completes on the apply thread when the entry is applied. Dependent
     *     actions must hand off long work.
     */
    public CompletableFuture<ApplyResult> submit(Epoch epoch, ParsedEntry entry) {
        Store store;
        try {
            store = store();
        } catch (LynseException inQuarantine) {
            return CompletableFuture.failedFuture(inQuarantine);
        }
        return store.submit(epoch, entry);
    }

    /**
     * Runs the submission of an entry that tests rows with a filter, once the filter is known to be
     * valid and not too slow for the apply thread. Blocks.
     *
     * @param ids the rows that the entry tests
     * @throws LynseException InvalidArgument, Overloaded or DeadlineExceeded; nothing was submitted
     */
    public CompletableFuture<ApplyResult> submitFiltered(
            CollectionId id,
            Ids ids,
            Condition where,
            RequestMemory memory,
            Deadline deadline,
            Supplier<CompletableFuture<ApplyResult>> submission) {
        return dataset().writeFilters.submit(id, ids, where, memory, deadline, submission);
    }

    /**
     * Reads the stored rows that a change rewrites, and waits while their collection's flush lags.
     * Call it before the submission. Blocks for about half of the remaining time at most.
     */
    public void prepareChange(CollectionId id, RowChange change, Deadline deadline) {
        VectorDataset vectors;
        try {
            vectors = dataset();
        } catch (LynseException inQuarantine) {
            return; // The submission reports it.
        }
        vectors.rewrites.prepare(id, change, deadline);
    }

    /**
     * Waits while the collection's memtable is nearly full. Call it before the submission of rows.
     * Blocks for about half of the remaining time at most.
     */
    public void awaitMemtableRoom(CollectionId id, Deadline deadline) {
        Deadline limit = deadline.atMost(Duration.ofNanos(deadline.remainingNanos() / 2));
        try {
            dataset().collections.awaitMemtableRoom(id, limit);
        } catch (LynseException inQuarantine) {
            // The submission reports it.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Decodes and submits an entry. See {@link #submit(Epoch, ParsedEntry)}. */
    public CompletableFuture<ApplyResult> submit(
            Epoch epoch, int type, int version, ByteBuffer payload) {
        return submit(epoch, EntryDecoder.parse(type, version, payload));
    }

    /**
     * Returns whether the request's write id is already known, in which case {@link #submit} would
     * append nothing.
     */
    public boolean isDuplicate(RequestId request) {
        return store().isDuplicate(WriteId.of(ByteString.copyFrom(request.writeId())));
    }

    /** Returns the view of the log that replication uses. */
    public ReplicatedLog log() {
        return replica.log();
    }

    /** Returns the LSN of the last appended entry. */
    public Lsn lastLsn() {
        return replica.lastLsn();
    }

    /**
     * Returns whether a write that may have been accepted after the given LSN would still be
     * deduplicated if it were retried now.
     */
    public boolean isWithinDeduplicationWindow(Lsn since) {
        return DeduplicationTable.covers(since, lastLsn());
    }

    /** Returns the LSN of the last applied entry. */
    public Lsn appliedLsn() {
        return replica.appliedLsn();
    }

    /**
     * Returns the largest order stamp clock ever applied, or 0 if none. A hybrid clock must stay
     * ahead of it.
     */
    public long largestStamp() {
        return replica.largestStamp();
    }

    /**
     * Returns the largest id of an existing collection, or 0 if there is none or the node is
     * quarantined.
     */
    public long largestCollectionId() {
        Store store = replica.storeIfOpen();
        return store == null ? 0 : store.dataset(VectorDataset.class).catalog().largestId();
    }

    /** Cancels the warm-up of the search kernels, unless it has begun. Does not block. */
    public void cancelWarmUp() {
        Store store = replica.storeIfOpen();
        if (store != null) store.dataset(VectorDataset.class).cancelWarmUp();
    }

    /**
     * Returns an LSN that grows after each change of a collection's rows, and possibly at a
     * restart. Does not open the collection.
     */
    public Lsn changedLsn(CollectionId id) {
        return dataset().collections.changedLsn(id);
    }

    /** See {@link io.lynse.engine.collection.OpenCollections#storedBytes}. Blocks. */
    public OptionalLong storedBytes(CollectionId id) {
        return dataset().collections.storedBytes(id);
    }

    public InFlightWrites inFlightWrites() {
        return inFlightWrites;
    }

    /** Runs one step of a scan on the calling thread. Blocks. */
    public PurgeScan.Batch findUnpurged(CollectionId id, PurgeScan scan) {
        return dataset()
                .views
                .withView(
                        id,
                        (_, view) -> {
                            try {
                                return scan.next(view);
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        });
    }

    public Catalog catalog() {
        return dataset().catalog();
    }

    /**
     * Returns the reads of a resharding. Use the result for one call, because a checkpoint transfer
     * can replace the data.
     */
    public GenerationReader generations() {
        return new GenerationReader(dataset(), replica::appliedLsn);
    }

    /**
     * Returns the best hits for one query. Blocks.
     *
     * @throws LynseException NotFound, InvalidArgument (dimension or filter), Overloaded,
     *     Unavailable (the collection has failed) or DeadlineExceeded (filter)
     */
    public Hits search(CollectionId id, Query query) {
        return search(id, query, RequestMemory.unbounded(), distantDeadline());
    }

    /**
     * @param memory charged for the result
     */
    public Hits search(CollectionId id, Query query, RequestMemory memory, Deadline deadline) {
        return dataset().reads.search(id, query, memory, deadline);
    }

    /** Runs a batch search without memory or time limits. */
    public List<Hits> batchSearch(CollectionId id, Vectors queries, Query.Options options) {
        return batchSearch(id, queries, options, RequestMemory.unbounded(), distantDeadline());
    }

    /**
     * Returns one result per query, in order, all from the same view. Throws the same errors as
     * {@link #search}. Blocks.
     *
     * @param memory charged for the results
     * @throws LynseException also DeadlineExceeded, and PayloadTooLarge or Overloaded if the
     *     results do not fit in memory. Except for fields, the size is checked before the search
     *     starts.
     */
    public List<Hits> batchSearch(
            CollectionId id,
            Vectors queries,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.batchSearch(id, queries, options, memory, deadline);
    }

    /**
     * Reads stored rows, skipping ids that do not exist. Blocks.
     *
     * @throws LynseException NotFound, Unavailable, or PayloadTooLarge if the vectors would exceed
     *     2 GiB
     */
    public Rows read(
            CollectionId id, RowSelection selection, boolean withVectors, boolean withFields) {
        return read(
                id,
                selection,
                withVectors,
                withFields,
                RequestMemory.unbounded(),
                distantDeadline());
    }

    private static Deadline distantDeadline() {
        return Deadline.after(Duration.ofDays(1));
    }

    /**
     * Reads stored rows within memory and time limits. Blocks.
     *
     * @param memory the request's memory, in which the rows are allocated
     * @throws LynseException NotFound, Unavailable, PayloadTooLarge or Overloaded if the rows do
     *     not fit, and InvalidArgument or DeadlineExceeded for a filter
     */
    @Override
    public Rows read(
            CollectionId id,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.read(id, selection, withVectors, withFields, memory, deadline);
    }

    /**
     * Searches the live rows that have a vector in a named field, by default with its metric.
     * Throws the same errors as {@link #search}. Blocks.
     */
    public Hits searchVectorField(
            CollectionId id, String field, Query query, RequestMemory memory, Deadline deadline) {
        return dataset().reads.searchVectorField(id, field, query, memory, deadline);
    }

    /**
     * Returns the live rows whose sparse vectors have the highest inner product. Only the hits of a
     * named vector include rows that score 0. Throws the same errors as {@link #search}. Blocks.
     *
     * @param field null for the unnamed vector
     */
    public Hits searchSparse(
            CollectionId id,
            @Nullable String field,
            SparseVector query,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.searchSparse(id, field, query, options, memory, deadline);
    }

    /**
     * Returns the document frequencies of a sparse query's indices on this node. Throws the same
     * errors as {@link #search}. Blocks.
     *
     * @param corpus selects the rows that count, or null for all
     */
    public SparseStatistics sparseStatistics(
            CollectionId id,
            @Nullable String field,
            SparseVector query,
            @Nullable Condition corpus,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.sparseStatistics(id, field, query, corpus, memory, deadline);
    }

    /**
     * Returns the live rows with the highest scores. Throws the same errors as {@link #search}.
     * Blocks.
     */
    public Hits score(
            CollectionId id, ScoreRequest request, RequestMemory memory, Deadline deadline) {
        return dataset().scores.score(id, request, memory, deadline);
    }

    /**
     * Returns this node's BM25 statistics for a query. Throws the same errors as {@link #search}.
     * Blocks.
     */
    public TextStatistics textStatistics(
            CollectionId id, TextQuery query, RequestMemory memory, Deadline deadline) {
        return dataset().reads.textStatistics(id, query, memory, deadline);
    }

    /**
     * Returns the live rows with the highest BM25 score. Throws the same errors as {@link #search}.
     * Blocks.
     *
     * @param global the statistics of all shard groups, or null to use this node's
     */
    public Hits searchText(
            CollectionId id,
            TextQuery query,
            @Nullable TextStatistics global,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.searchText(id, query, global, memory, deadline);
    }

    /**
     * Reads one page of rows in insertion order. Throws the same errors as {@link #read}. Blocks.
     */
    @Override
    public RowPage readPage(
            CollectionId id, PageRequest request, RequestMemory memory, Deadline deadline) {
        return dataset().reads.readPage(id, request, memory, deadline);
    }

    /** Reads live rows by id or in id order. Throws the same errors as {@link #read}. Blocks. */
    @Override
    public List<WholeRow> readWholeRows(
            CollectionId id, WholeRowRequest request, RequestMemory memory, Deadline deadline) {
        return dataset().reads.readWholeRows(id, request, memory, deadline);
    }

    /** Counts a set of rows. Throws the same errors as {@link #read}. Blocks. */
    public long count(CollectionId id, RowScope scope, RequestMemory memory, Deadline deadline) {
        return dataset().reads.count(id, scope, memory, deadline);
    }

    /**
     * Returns the most frequent values at a path. Throws the same errors as {@link #read}. Blocks.
     */
    public List<ValueCount> facet(
            CollectionId id,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.facet(id, path, where, limit, memory, deadline);
    }

    /** Returns the first rows in an order. Throws the same errors as {@link #read}. Blocks. */
    public List<OrderedId> orderBy(
            CollectionId id,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            Deadline deadline) {
        return dataset().reads.orderBy(id, order, where, limit, memory, deadline);
    }

    /**
     * Returns a part of a blob, or empty if the key has no blob or an empty one. Blocks.
     *
     * @param memory the memory that holds the result
     * @throws LynseException NotFound, Unavailable, Overloaded, PayloadTooLarge, or InvalidArgument
     *     if the offset lies beyond the end
     */
    public Optional<ByteBuffer> readBlob(
            CollectionId id, String key, BlobRange range, RequestMemory memory) {
        return dataset().reads.readBlob(id, key, range, memory);
    }

    /**
     * Returns at most {@code limit} blob keys, in the order of their UTF-8 bytes. Blocks.
     *
     * @param after the last key of the previous call, or null to start at the first key
     * @throws LynseException NotFound or Unavailable
     */
    public List<String> listBlobKeys(CollectionId id, @Nullable String after, int limit) {
        return dataset().reads.listBlobKeys(id, after, limit);
    }

    /**
     * Returns the named vector fields, sorted by name.
     *
     * @throws LynseException NotFound
     */
    public List<VectorField> vectorFields(CollectionId id) {
        return dataset().reads.vectorFields(id);
    }

    /** Returns whether the collection contains the row, with or without a tombstone. Blocks. */
    public boolean hasRow(CollectionId id, RowId row) {
        return dataset().reads.hasRow(id, row);
    }

    /**
     * Returns the collection's statistics. With {@code withFieldNames}, this reads every row
     * without a memory budget, so a request must use {@link #fieldNames}. Blocks.
     */
    public CollectionStats stats(CollectionId id, boolean withFieldNames) {
        return dataset().reads.stats(id, withFieldNames);
    }

    /** Returns the sorted names of all fields. This reads every row. Blocks. */
    public List<String> fieldNames(CollectionId id, RequestMemory memory, Deadline deadline) {
        return dataset().reads.fieldNames(id, memory, deadline);
    }

    /**
     * Returns how much data the next exact search of the collection reads, and requests any missing
     * quantization. Blocks.
     */
    public ScanCost scanCost(CollectionId id) {
        return dataset().reads.scanCost(id);
    }

    /** See {@link io.lynse.engine.view.ReadView#segmentReads}. */
    public long segmentReads(CollectionId id) {
        return dataset().views.withView(id, (_, view) -> view.segmentReads());
    }

    /**
     * Takes and pins a checkpoint, so that a plain copy of the directory is recoverable, and trims
     * the log that it covers. Blocks.
     *
     * @return the last LSN that the checkpoint covers
     */
    public Lsn checkpoint() {
        return store().pinCheckpoint();
    }

    /**
     * Applies the submitted entries, takes a checkpoint and closes all files. Reads in progress
     * keep their views until they finish.
     */
    @Override
    public void close() {
        resources.capacity.remove(this);
        try {
            replica.close();
        } finally {
            if (ownsResources) resources.close();
        }
    }

    /** Flushes all applied rows to Lucene, without an fsync. */
    public void flush() {
        dataset().collections.allOpen().forEach(Collection::flush);
    }

    /** Requests a background flush. */
    public void requestFlush(CollectionId id) {
        try (CollectionLease lease = dataset().collections.lease(id)) {
            lease.collection().requestFlush();
        }
    }

    public VectorQuantizer quantizer() {
        return resources.quantizedVectors;
    }
}
