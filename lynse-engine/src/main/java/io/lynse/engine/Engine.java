package io.lynse.engine;

import com.google.protobuf.ByteString;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.flush.FoldObserver;
import io.lynse.engine.index.hnsw.GraphTally;
import io.lynse.engine.index.hnsw.IndexFigures;
import io.lynse.engine.index.hnsw.IndexState;
import io.lynse.engine.search.ScanCost;
import io.lynse.engine.search.SegmentCopies;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionStats;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.Hits;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.Query;
import io.lynse.model.RequestId;
import io.lynse.model.RowId;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import io.lynse.storage.NodeCopy;
import io.lynse.storage.StorageSettings;
import io.lynse.storage.Store;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.dedup.WriteMemory;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Storage and search of one node. Safe for use by many threads, virtual ones included; blocking calls are marked.
 *
 * <p>A read sees every write whose future had completed when the read began.
 *
 * <p>The data directory: {@code node.id} and {@code lynse.lock}, {@code log/}, {@code catalog}, {@code collections/ID/} with
 * the Lucene files of each collection.
 */
public final class Engine implements AutoCloseable {

    private final EngineResources resources;
    private final boolean ownsResources;
    private final NodeCopy copy;
    private final EngineHealth health;

    private Engine(EngineSettings settings, StorageSettings storage, FoldObserver observer, EngineResources resources, boolean ownsResources) {
        this.resources = resources;
        this.ownsResources = ownsResources;
        copy = NodeCopy.open(storage, new VectorFormat(settings, resources, observer), resources.storage);
        health = new EngineHealth(copy, resources);
    }

    /**
     * Opens a data directory and brings it to the state of its last committed log entry: by the rule that it had, see {@link CommitRule}.
     * @return in {@linkplain #quarantine quarantine} if the log or the catalog is damaged; a damaged collection is unavailable by itself
     * @throws EngineOpenException if the directory is in use, not ours, not readable or writable, or written by a newer program
     */
    public static Engine open(EngineSettings settings) {
        return open(settings, FoldObserver.NONE);
    }

    /**
     * Opens an engine that shares thread pools and memory budgets with others. Closing the engine leaves them running.
     * {@link #open(EngineSettings)} creates private ones instead.
     */
    public static Engine open(EngineSettings settings, EngineResources resources) {
        StorageSettings storage = settings.storage(LogSettings.DEFAULT, DiskSpace.of(settings.directory()));
        return new Engine(settings, storage, FoldObserver.NONE, resources, false);
    }

    /** @param observer holds folds up in a test */
    static Engine open(EngineSettings settings, FoldObserver observer) {
        return open(settings, LogSettings.DEFAULT, observer);
    }

    static Engine open(EngineSettings settings, LogSettings logSettings, FoldObserver observer) {
        return open(settings, logSettings, observer, DiskSpace.of(settings.directory()));
    }

    /** @param space a test fills the disk there */
    static Engine open(EngineSettings settings, LogSettings logSettings, FoldObserver observer, DiskSpace space) {
        var resources = new EngineResources(settings, observer);
        try {
            return new Engine(settings, settings.storage(logSettings, space), observer, resources, true);
        } catch (RuntimeException failure) {
            resources.close();
            throw failure;
        }
    }

    /** Why this node's copy serves nothing, and what to do, for people; null: it is sound. Then every other call fails with Unavailable. */
    public @Nullable String quarantine() {
        return copy.quarantineReason();
    }

    private Store store() {
        return copy.served();
    }

    private VectorDataset dataset() {
        return store().dataset(VectorDataset.class);
    }

    /** Returns the storage below this engine: all that replication needs. */
    public NodeCopy storage() {
        return copy;
    }

    public EngineHealth health() {
        return health;
    }

    public NodeId nodeId() {
        return copy.nodeId();
    }

    public Path directory() {
        return copy.directory();
    }

    /**
     * Appends an entry to the log, forces it to disk together with its neighbours, and applies it. Waits a while for room when the
     * queue is full.
     *
     * @return completes when the entry is applied, on the thread that applies: hand longer work over. A request that came before, by
     *         its write id, gets what the first one got, and its LSN. Fails with LynseException:
     *         Overloaded, Unavailable, StaleEpoch (the log has a later one) or InvalidArgument (a payload that is no such message)
     *         KeyReused, or Conflict on a member of a shard group, when nothing was appended; OutcomeUnknown when it was appended and
     *         then the disk failed, or the entry was truncated
     */
    public CompletableFuture<Applied> submit(Epoch epoch, ParsedEntry entry) {
        Store store;
        try {
            store = store();
        } catch (LynseException inQuarantine) {
            return CompletableFuture.failedFuture(inQuarantine);
        }
        return store.submit(epoch, entry);
    }

    /** As above, of bytes that nobody has read yet. */
    public CompletableFuture<Applied> submit(Epoch epoch, int type, int version, ByteBuffer payload) {
        return submit(epoch, EntryDecoder.parse(type, version, payload));
    }

    /** Whether a request with this write id came before and is remembered: {@link #submit} would then append nothing. */
    public boolean knows(RequestId request) {
        return store().isDuplicate(WriteId.of(ByteString.copyFrom(request.writeId())));
    }

    /** What replication needs of the log. */
    public ReplicatedLog log() {
        return copy.log();
    }

    /** Of the last appended entry. */
    public Lsn lastLsn() {
        return copy.lastLsn();
    }

    /** Whether a write that may have been taken behind that LSN would be known again, and not done twice, if it came now. */
    public boolean remembers(Lsn since) {
        return WriteMemory.covers(since, lastLsn());
    }

    /** Of the last applied entry. */
    public Lsn appliedLsn() {
        return copy.appliedLsn();
    }

    /** Clock of the largest order stamp ever applied; a hybrid clock must be ahead of it. 0: none. */
    public long largestStamp() {
        return copy.largestStamp();
    }

    /** Of the collections here; 0: there are none, or this copy is lost. */
    public long largestCollectionId() {
        Store store = copy.storeIfOpen();
        return store == null ? 0 : store.dataset(VectorDataset.class).catalog().collections().stream().mapToLong(info -> info.id().value()).max().orElse(0);
    }

    public Catalog catalog() {
        return dataset().catalog();
    }

    /**
     * The best hits of one query. Blocks.
     * @throws LynseException NotFound; InvalidArgument (dimension, filter); Overloaded; Unavailable (this collection's files); DeadlineExceeded (filter)
     */
    public Hits search(CollectionId id, Query query) {
        return search(id, query, RequestMemory.unbounded(), unhurried());
    }

    /** @param memory counts what the answer takes */
    public Hits search(CollectionId id, Query query, RequestMemory memory, Deadline deadline) {
        return dataset().reads.search(id, query, memory, deadline);
    }

    /** As below, within no bounds. */
    public List<Hits> batchSearch(CollectionId id, Vectors queries, Query.Options options) {
        return batchSearch(id, queries, options, RequestMemory.unbounded(), unhurried());
    }

    /**
     * One answer per query, in the order of the queries, all from one state; errors as {@link #search}. Blocks.
     *
     * @param memory counts what the answers take
     * @throws LynseException also PayloadTooLarge, Overloaded when they do not fit into it: before anything is searched, but for fields;
     *         DeadlineExceeded
     */
    public List<Hits> batchSearch(CollectionId id, Vectors queries, Query.Options options, RequestMemory memory, Deadline deadline) {
        return dataset().reads.batchSearch(id, queries, options, memory, deadline);
    }

    /**
     * Stored rows. Ids that do not exist are left out. Blocks.
     * @throws LynseException NotFound; Unavailable; PayloadTooLarge when the vectors would not fit into 2 GiB
     */
    public Rows read(CollectionId id, RowSelection selection, boolean withVectors, boolean withFields) {
        return read(id, selection, withVectors, withFields, RequestMemory.unbounded(), unhurried());
    }

    private static Deadline unhurried() {
        return Deadline.after(Duration.ofDays(1));
    }

    /**
     * @param memory where the rows lie
     * @throws LynseException as above; PayloadTooLarge, Overloaded when they do not fit into it; of a filter also InvalidArgument, DeadlineExceeded
     */
    public Rows read(CollectionId id, RowSelection selection, boolean withVectors, boolean withFields, RequestMemory memory, Deadline deadline) {
        return dataset().reads.read(id, selection, withVectors, withFields, memory, deadline);
    }

    /** Whether the collection has the row, tombstoned or not. Blocks. */
    public boolean hasRow(CollectionId id, RowId row) {
        return dataset().reads.hasRow(id, row);
    }

    /** Counts; {@code withFieldNames} reads every row. Blocks. */
    public CollectionStats stats(CollectionId id, boolean withFieldNames) {
        return dataset().reads.stats(id, withFieldNames);
    }

    /** What the next exact search of the collection reads. Asks for the copies that it would use. Blocks. */
    public ScanCost scanCost(CollectionId id) {
        return dataset().reads.scanCost(id);
    }

    /**
     * How the collection's searches are answered now.
     * @throws LynseException NotFound; Unavailable
     */
    public IndexState indexState(CollectionId id) {
        return dataset().collections.get(id).indexState();
    }

    /**
     * The wanted index of a collection, as of the last applied entry.
     * @return completes when searches are answered by it, or never will be: see the state's phase. Also when the collection is dropped
     * @throws LynseException NotFound; Unavailable
     */
    public CompletableFuture<IndexState> indexBuilt(CollectionId id) {
        return dataset().collections.get(id).indexBuilt();
    }

    /**
     * The index of a collection in figures. Does not wait.
     * @throws LynseException NotFound; Unavailable
     */
    public IndexFigures indexFigures(CollectionId id) {
        return dataset().reads.indexFigures(id);
    }

    /** What was built on this node since its start, and how far the build is that runs. */
    public GraphTally.Counts indexBuilds() {
        return resources.graphBuilds.counts();
    }

    /** Bytes of heap that the build of one graph may take. */
    public long indexHeapMax() {
        return resources.graphBuilds.heapMax();
    }

    /**
     * Puts everything applied into files that a plain copy of the directory finds complete, and drops the log that they replace. Blocks.
     * @return the last LSN that is covered
     */
    public Lsn checkpoint() {
        return store().pinCheckpoint();
    }

    /** Applies what was submitted, takes a checkpoint and closes every file. Reads under way keep what they use until they end. */
    @Override
    public void close() {
        try {
            copy.close();
        } finally {
            if (ownsResources) resources.close();
        }
    }

    /** Brings every row to Lucene that is applied by now, without forcing anything to disk. */
    void fold() {
        dataset().collections.all().forEach(Collection::fold);
    }

    /** Asks for a fold in the background. */
    void foldSoon(CollectionId id) {
        dataset().collections.get(id).foldSoon();
    }

    SegmentCopies copies() {
        return resources.quantizedVectors;
    }
}
