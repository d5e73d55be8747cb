package io.lynse.engine.derived.codes;

import io.lynse.engine.derived.cache.SegmentIndexCache;
import io.lynse.engine.vector.hnsw.IndexState;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.resource.TaskGroup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the code indexes of one engine's segments in line with the catalog. A periodic check
 * requests the missing indexes and removes the unwanted ones, which covers flushes, merges,
 * restarts and changes of the mode alike. Thread-safe.
 */
public final class CodeIndexer implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CodeIndexer.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration WAIT_INTERVAL = Duration.ofMillis(20);

    /** A build can take minutes, so it stops if its segment or its mode is gone. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /** The collections of an engine. */
    public interface IndexedCollections {
        List<CollectionId> ids();

        /** Returns the indexes that each segment should have. None if the collection is dropped. */
        List<CodeIndexKey> wanted(CollectionId id);

        /** Returns a retained view, or throws if the collection is unavailable. */
        ReadView view(CollectionId id);

        void flush(CollectionId id);
    }

    /** The rows of a view by the state of their segment's index, summed over all wanted indexes. */
    private static final class Coverage {
        long rows;
        long indexed;
        long pending;
        long refused;
        boolean mainRefused;
    }

    private final IndexedCollections collections;
    private final SegmentIndexCache cache;
    private final TaskGroup tasks;
    private final Map<CollectionId, CompletableFuture<IndexState>> waiters =
            new ConcurrentHashMap<>();

    /**
     * @param cache holds only the indexes of this class
     * @param tasks runs on one thread, and is closed together with this
     */
    public CodeIndexer(IndexedCollections collections, SegmentIndexCache cache, TaskGroup tasks) {
        this.collections = collections;
        this.cache = cache;
        this.tasks = tasks;
    }

    /** Starts the periodic checks. */
    public void start() {
        tasks.execute(this::checkAll);
        tasks.repeat(this::checkAll, CHECK_INTERVAL);
    }

    /** Returns the state of all code indexes of a collection. */
    public IndexState state(CollectionId id) {
        List<CodeIndexKey> keys = collections.wanted(id);
        if (keys.isEmpty()) return IndexState.NONE;
        Coverage coverage = inspect(id, keys, false);
        // A few new segments do not make an index unready.
        return state(coverage, waiters.containsKey(id) || coverage.pending > coverage.indexed);
    }

    /** Returns the progress of all code indexes for the live rows of a view. */
    public IndexState progress(CollectionId id, ReadView view) {
        List<CodeIndexKey> keys = collections.wanted(id);
        if (keys.isEmpty()) return IndexState.NONE;
        int memtableRows = view.memtables().stream().mapToInt(MemtableView::size).sum();
        long unindexed = memtableRows;
        var coverage = new Coverage();
        for (SegmentView segment : view.segments()) {
            long missingBefore = coverage.pending + coverage.refused;
            boolean large = false;
            for (CodeIndexKey key : keys) {
                if (segment.size() < CodeIndex.ROWS_MIN) continue;
                large = true;
                count(segment, key, coverage);
            }
            // A field that few rows of a large segment have needs no index there.
            if (!large || coverage.pending + coverage.refused > missingBefore)
                unindexed += segment.maxLiveRows();
        }
        boolean building = coverage.pending > 0 || memtableRows >= CodeIndex.ROWS_MIN;
        IndexState state = state(coverage, building);
        long live = view.counts().live();
        return new IndexState(state.phase(), live, Math.max(0, live - unindexed), state.problem());
    }

    /**
     * Flushes the collection, and returns a future that completes when its rows are indexed or
     * cannot be. Does not block.
     */
    public CompletableFuture<IndexState> built(CollectionId id) {
        if (collections.wanted(id).isEmpty())
            return CompletableFuture.completedFuture(IndexState.NONE);
        var waiter = new CompletableFuture<IndexState>();
        CompletableFuture<IndexState> previous = waiters.put(id, waiter);
        if (previous != null) {
            var _ = waiter.thenAccept(previous::complete);
        }
        if (!tasks.execute(() -> await(id, waiter, null))) finish(id, waiter, IndexState.NONE);
        return waiter.copy();
    }

    @Override
    public void close() {
        tasks.closeAndWait();
        var interrupted = new IndexState(IndexState.Phase.BUILDING, 0, 0, null);
        waiters.forEach((id, waiter) -> finish(id, waiter, interrupted));
    }

    /**
     * @param target the number of rows to index, or null on the first call. Later writes do not
     *     extend the wait.
     */
    @SuppressWarnings("ReferenceEquality") // A waiter is identified by its instance.
    private void await(
            CollectionId id, CompletableFuture<IndexState> waiter, @Nullable Long target) {
        if (waiters.get(id) != waiter) return; // A later waiter completes this one.
        try {
            if (target == null) collections.flush(id);
            Coverage coverage = inspect(id, collections.wanted(id), true);
            long rows = target == null ? coverage.indexed + coverage.pending : target;
            if (coverage.pending == 0 || coverage.indexed >= rows) {
                finish(id, waiter, state(coverage, false));
            } else {
                tasks.schedule(() -> await(id, waiter, rows), WAIT_INTERVAL);
            }
        } catch (RuntimeException unavailable) {
            logSkipped(id, unavailable);
            finish(id, waiter, IndexState.NONE);
        }
    }

    private void finish(CollectionId id, CompletableFuture<IndexState> waiter, IndexState state) {
        waiters.remove(id, waiter);
        waiter.complete(state);
    }

    private void checkAll() {
        for (CollectionId id : collections.ids()) {
            List<CodeIndexKey> keys = collections.wanted(id);
            if (keys.isEmpty() && cache.bytes() == 0) continue;
            try {
                inspect(id, keys, true);
            } catch (RuntimeException unavailable) {
                logSkipped(id, unavailable);
            }
        }
        cache.cancelUnrequested(REQUEST_TIMEOUT);
    }

    /**
     * @param update whether to request the missing indexes and remove all others
     */
    private Coverage inspect(CollectionId id, List<CodeIndexKey> keys, boolean update) {
        var coverage = new Coverage();
        try (ReadView view = collections.view(id)) {
            if (update) view.segments().forEach(segment -> cache.retainOnly(segment, keys));
            for (SegmentView segment : view.segments()) {
                for (CodeIndexKey key : keys) {
                    coverage.rows += segment.size();
                    if (segment.size() < CodeIndex.ROWS_MIN) continue;
                    count(segment, key, coverage);
                    if (update) cache.buildRequired(segment, key);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot release a view of collection " + id, failure);
        }
        return coverage;
    }

    private void count(SegmentView segment, CodeIndexKey key, Coverage coverage) {
        switch (cache.status(segment, key)) {
            case READY -> {
                // This counts as a use, so the cache never evicts a wanted index.
                CodeIndex index = cache.find(segment, key);
                if (index != null) coverage.indexed += index.rows();
            }
            case PENDING -> coverage.pending += segment.size();
            case REFUSED -> {
                coverage.refused += segment.size();
                coverage.mainRefused |= key.vectors().equals(IndexedVectors.MAIN);
            }
            case IMPOSSIBLE -> {}
        }
    }

    private IndexState state(Coverage coverage, boolean building) {
        IndexState.Problem problem =
                coverage.refused == 0
                        ? null
                        : new IndexState.Problem(
                                IndexState.Cause.HEAP,
                                "the index of "
                                        + coverage.refused
                                        + " rows failed (see the log) or does not fit in the "
                                        + (cache.bytesMax() >> 20)
                                        + " MiB that quantized, IVF and SPANN indexes share;"
                                        + " increase the heap or"
                                        + " lynse.code-index-memory, or choose a mode with smaller"
                                        + " codes");
        IndexState.Phase phase =
                building
                        ? IndexState.Phase.BUILDING
                        : coverage.mainRefused && coverage.indexed == 0
                                ? IndexState.Phase.FAILED
                                : IndexState.Phase.READY;
        return new IndexState(phase, coverage.rows, coverage.indexed, problem);
    }

    /** Reads and the scrubber report an unavailable or corrupt collection. */
    private static void logSkipped(CollectionId id, RuntimeException cause) {
        log.atDebug().addKeyValue("collection", id).setCause(cause).log("skipped code indexing");
    }
}
