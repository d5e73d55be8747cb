package io.lynse.engine.vector.hnsw;

import io.lynse.engine.derived.lifecycle.IndexThreads;
import io.lynse.engine.resources.BudgetUsage;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.storage.resource.TaskGroup;

import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.IORunnable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Admission control, threads and statistics for the graph builds of a node. Graphs are built on the
 * heap, so one large build runs at a time, and a build that could never fit is rejected. One small
 * build may run beside it. A build waits while running requests hold the memory that it needs.
 * Thread-safe.
 */
public final class GraphBuilds {

    /** A build of up to this many rows takes seconds and little memory. */
    public static final int SMALL_ROWS_MAX = 16_384;

    private static final Logger log = LoggerFactory.getLogger(GraphBuilds.class);
    private static final long CANCEL_CHECK_MILLIS = 50;

    /** A smaller graph is built in less time than its warm-up would take. */
    private static final int WARM_UP_ROWS_MIN = 20_000;

    /** Aborts a build that could never fit in the heap. */
    static final class TooLargeException extends MergePolicy.MergeAbortedException {
        private static final long serialVersionUID = 1;

        TooLargeException(int rows) {
            super(
                    "a graph of "
                            + rows
                            + " rows would not fit in the heap; start the node with a larger heap"
                            + " (-Xmx)");
        }
    }

    private final MemoryAccount heap;
    private final GraphMemory memory;
    private final Semaphore largePermit = new Semaphore(1, true);
    private final Semaphore smallPermit = new Semaphore(1, true);
    private final TaskGroup warmUps;
    private final AtomicInteger runningLoads = new AtomicInteger();
    private final AtomicInteger largeMerges = new AtomicInteger();
    private final AtomicBoolean isWarm = new AtomicBoolean();

    private final GraphBuildCounter nodeCounter = new GraphBuildCounter();

    /**
     * @param heapMax the heap in bytes that one graph build may use
     */
    public GraphBuilds(IndexThreads threads, long heapMax, GraphMemory memory) {
        warmUps = threads.graphWarmUps.newGroup();
        this.heap = MemoryPool.ofThisProcess().open(MemoryUse.GRAPH_BUILDS, heapMax);
        this.memory = memory;
    }

    /**
     * Returns an instance with the heap limits of the memory plan.
     *
     * @param loadedBytesMax the off-heap limit for all loaded graphs
     * @param buildBytesMax the off-heap limit for the codes of one build
     * @param codes false if builds and searches must use the full vectors
     */
    public static GraphBuilds of(
            IndexThreads threads, long loadedBytesMax, long buildBytesMax, boolean codes) {
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        return new GraphBuilds(
                threads,
                plan.bytesMax(MemoryUse.GRAPH_BUILDS),
                new GraphMemory(
                        threads,
                        loadedBytesMax,
                        plan.bytesMax(MemoryUse.LOADED_GRAPHS),
                        buildBytesMax,
                        codes));
    }

    /** Returns the use of the off-heap budget for loaded graphs. */
    public BudgetUsage usage() {
        return memory.usage();
    }

    /** Returns the memory of all loaded graphs, on and off the heap. */
    public long loadedBytes() {
        return memory.bytes();
    }

    /** Returns whether any graph is being loaded in the background. */
    public boolean isLoadingGraphs() {
        return runningLoads.get() > 0;
    }

    void runLoad(IORunnable load) throws IOException {
        runningLoads.incrementAndGet();
        try {
            load.run();
        } finally {
            runningLoads.decrementAndGet();
        }
    }

    /** Returns whether any collection is running a merge that an optional one should follow. */
    public boolean hasLargeMerge() {
        return largeMerges.get() > 0;
    }

    public void onLargeMergeStarted() {
        largeMerges.incrementAndGet();
    }

    public void onLargeMergeEnded() {
        largeMerges.decrementAndGet();
    }

    public GraphMemory memory() {
        return memory;
    }

    /** Returns the heap in bytes that one graph build may use. */
    public long heapMax() {
        return heap.bytesMax();
    }

    /** Returns the totals for all collections, including dropped ones. */
    public GraphBuildCounter.Counts counts() {
        return nodeCounter.counts();
    }

    /**
     * Waits until no other build of its size is running, then runs this one.
     *
     * @param collectionCounter the collection's counter, which is updated in addition to the node's
     * @param checkAborted throws if the build has been cancelled
     */
    public void build(
            GraphBuildCounter collectionCounter,
            GraphSpec spec,
            int rows,
            GraphBuildCounter.Progress progress,
            IORunnable checkAborted,
            IORunnable build)
            throws IOException {
        // The merge is larger than planned. Abort it instead of failing it, because a failed merge
        // closes the IndexWriter.
        long heapBytes = GraphHeapEstimate.bytes(rows, spec.m());
        if (heapBytes > heapMax()) {
            heap.countRefusal();
            throw new TooLargeException(rows);
        }
        Semaphore permit = rows <= SMALL_ROWS_MAX ? smallPermit : largePermit;
        acquire(permit, checkAborted);
        long startNanos = System.nanoTime();
        nodeCounter.begin(rows, progress);
        collectionCounter.begin(rows, progress);
        boolean done = false;
        try (var _ = BuildMemory.await(heap, heapBytes, checkAborted)) {
            build.run();
            done = true;
        } finally {
            long nanos = System.nanoTime() - startNanos;
            collectionCounter.end(progress, done, nanos);
            nodeCounter.end(progress, done, nanos);
            permit.release();
        }
    }

    /** Runs the first searches of the process on a new graph, so that users get compiled code. */
    void warmUpBuilt(SegmentGraph graph, IORunnable checkAborted) {
        if (graph.layout().rows() >= WARM_UP_ROWS_MIN && beginWarmUp(graph))
            warmUp(graph, false, checkAborted);
    }

    /** Like {@link #warmUpBuilt}, in the background: after a restart, searches must not wait. */
    void warmUpLoaded(SegmentGraph graph, IORunnable checkAborted) {
        if (graph.layout().rows() < WARM_UP_ROWS_MIN || !beginWarmUp(graph)) return;
        runningLoads.incrementAndGet();
        warmUps.execute(() -> {
            try {
                warmUp(graph, true, checkAborted);
            } finally {
                runningLoads.decrementAndGet();
            }
        });
    }

    private boolean beginWarmUp(SegmentGraph graph) {
        return graph.hasLinks() && graph.hasCodes() && !isWarm.getAndSet(true);
    }

    private static void warmUp(SegmentGraph graph, boolean withTraversal, IORunnable checkAborted) {
        try (GraphHandle handle = graph.acquire()) {
            if (handle == null) return;
            if (withTraversal) handle.graph().warmUpTraversal(checkAborted);
            handle.graph().warmUp(checkAborted);
        } catch (IOException | RuntimeException | InternalError stopped) {
            log.atDebug().setCause(stopped).log("graph warm-up stopped");
        }
    }

    /** Records a failed graph merge. */
    public void recordFailure(GraphBuildCounter collectionCounter) {
        nodeCounter.failed();
        collectionCounter.failed();
    }

    private static void acquire(Semaphore permit, IORunnable checkAborted) throws IOException {
        try {
            do {
                checkAborted.run();
            } while (!permit.tryAcquire(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new MergePolicy.MergeAbortedException(
                    "interrupted while waiting for another graph build");
        }
    }
}
