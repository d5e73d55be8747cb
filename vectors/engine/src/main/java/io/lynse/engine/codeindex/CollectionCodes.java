package io.lynse.engine.codeindex;

import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexKind;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.vector.codes.CodeIndexKey;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.error.IoErrors;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** The code indexes that a collection wants, and their progress. Thread-safe. */
public final class CollectionCodes {

    /** The rows of some segments by the state of their index, summed over all wanted indexes. */
    private static final class Coverage {
        long rows;
        long indexed;
        long pending;
        long failed;
        boolean hasMainFailed;

        void add(SegmentCodes segment, List<CodeIndexKey> keys) {
            for (CodeIndexKey key : keys) {
                rows += segment.rows();
                switch (segment.status(key)) {
                    case READY -> {
                        if (segment.find(key) instanceof CodeIndex index) indexed += index.rows();
                    }
                    case PENDING -> pending += segment.rows();
                    case FAILED -> {
                        failed += segment.rows();
                        hasMainFailed |= key.field() == null;
                    }
                    case NONE -> {}
                }
            }
        }
    }

    /** The target of a waiter whose rows are not flushed yet. */
    private static final long UNFLUSHED = -1;

    private final DerivedIndexes.Jobs<SegmentCodes> jobs;

    /** Each waiter's number of rows to index. Later writes do not extend a wait. */
    private final Map<CompletableFuture<IndexState>, Long> waiters = new ConcurrentHashMap<>();

    private volatile List<CodeIndexKey> wanted = List.of();
    private volatile boolean isClosed;

    public CollectionCodes(DerivedIndexes indexes, IndexFileResources resources) {
        jobs =
                indexes.register(
                        IndexKind.CODES,
                        segment -> new SegmentCodes(this, segment, resources),
                        this::completeWaiters);
    }

    /** Replaces the wanted indexes. Does not block. */
    public void request(List<CodeIndexKey> keys) {
        wanted = keys;
        jobs.onWantedChanged();
        completeWaiters();
    }

    public IndexState state() {
        if (wanted.isEmpty()) return IndexState.NONE;
        Coverage coverage = coverage();
        // A few new segments do not make an index unready.
        return state(coverage, hasWaiters() || coverage.pending > coverage.indexed);
    }

    private IndexState state(Coverage coverage, boolean isBuilding) {
        IndexState.Problem problem = null;
        if (coverage.failed > 0 && jobs.failure() instanceof Throwable failure) {
            boolean lacksHeap =
                    failure instanceof CodeIndexFile.NoMemoryException
                            || failure instanceof OutOfMemoryError;
            problem =
                    new IndexState.Problem(
                            lacksHeap ? IndexState.Cause.HEAP : IndexState.Cause.DISK,
                            "cannot prepare the index of "
                                    + coverage.failed
                                    + " rows: "
                                    + IoErrors.describe(failure));
        }
        IndexState.Phase phase = IndexState.Phase.READY;
        if (coverage.hasMainFailed && coverage.indexed == 0) phase = IndexState.Phase.FAILED;
        if (isBuilding) phase = IndexState.Phase.BUILDING;
        return new IndexState(phase, coverage.rows, coverage.indexed, problem);
    }

    /** Returns the progress for the live rows of a view. */
    public IndexState progress(ReadView view) {
        List<CodeIndexKey> keys = wanted;
        if (keys.isEmpty()) return IndexState.NONE;
        int memtableRows = view.memtables().stream().mapToInt(MemtableView::size).sum();
        long unindexed = memtableRows;
        var coverage = new Coverage();
        for (SegmentView segment : view.segments()) {
            long missingBefore = coverage.pending + coverage.failed;
            coverage.add(jobs.of(segment.reader()), keys);
            // A field that few rows of a large segment have needs no index there.
            if (segment.size() < CodeIndex.ROWS_MIN
                    || coverage.pending + coverage.failed > missingBefore)
                unindexed += segment.maxLiveRows();
        }
        IndexState state =
                state(coverage, coverage.pending > 0 || memtableRows >= CodeIndex.ROWS_MIN);
        long live = view.counts().live();
        return new IndexState(state.phase(), live, Math.max(0, live - unindexed), state.problem());
    }

    /**
     * Returns a future that completes when the present rows are indexed or cannot be, or when the
     * collection closes. Does not block.
     *
     * @param afterFlush flushes the collection in the background, and then runs a task
     */
    public CompletableFuture<IndexState> built(Executor afterFlush) {
        if (wanted.isEmpty()) return CompletableFuture.completedFuture(IndexState.NONE);
        var waiter = new CompletableFuture<IndexState>();
        waiters.put(waiter, UNFLUSHED);
        if (isClosed) close();
        afterFlush.execute(() -> {
            Coverage coverage = coverage();
            waiters.replace(waiter, coverage.indexed + coverage.pending);
            completeWaiters();
        });
        return waiter;
    }

    public boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /** Releases the callers that wait for a build. */
    public void close() {
        isClosed = true;
        var interrupted = new IndexState(IndexState.Phase.BUILDING, 0, 0, null);
        waiters.keySet().forEach(waiter -> complete(waiter, interrupted));
    }

    List<CodeIndexKey> wanted() {
        return wanted;
    }

    boolean hasFailed(SegmentCodes segment) {
        return jobs.failureOf(segment) != null;
    }

    private Coverage coverage() {
        var coverage = new Coverage();
        List<CodeIndexKey> keys = wanted;
        jobs.published().forEach(segment -> coverage.add(segment, keys));
        return coverage;
    }

    private void completeWaiters() {
        waiters.forEach((waiter, target) -> {
            Coverage coverage = coverage();
            if (target != UNFLUSHED && (coverage.pending == 0 || coverage.indexed >= target))
                complete(waiter, state(coverage, false));
        });
    }

    private void complete(CompletableFuture<IndexState> waiter, IndexState state) {
        waiters.remove(waiter);
        waiter.complete(state);
    }
}
