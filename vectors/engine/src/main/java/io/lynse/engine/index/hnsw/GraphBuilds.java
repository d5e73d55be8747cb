package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.BudgetUsage;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOSupplier;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Admission control and statistics for the graph builds of a node. Graphs are built on the heap, so
 * only one build runs at a time, and a build that could never fit is rejected. A build waits while
 * running requests hold the memory that it needs. Thread-safe.
 */
public final class GraphBuilds {

    private static final long CANCEL_CHECK_MILLIS = 50;

    private final MemoryAccount heap;
    private final GraphMemory memory;
    private final Semaphore buildPermit = new Semaphore(1, true);

    private final GraphBuildCounter nodeCounter = new GraphBuildCounter();

    /**
     * @param heapMax the heap in bytes that one graph build may use
     */
    GraphBuilds(long heapMax, GraphMemory memory) {
        this.heap = MemoryPool.ofThisProcess().open(MemoryUse.GRAPH_BUILDS, heapMax);
        this.memory = memory;
    }

    /** Returns an instance with the default limits. */
    public static GraphBuilds ofThisProcess() {
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        return ofThisProcess(
                plan.bytesMax(MemoryUse.OFF_HEAP_LOADED_GRAPHS),
                plan.bytesMax(MemoryUse.OFF_HEAP_GRAPH_BUILDS),
                true);
    }

    /**
     * Returns an instance with the heap limits of the memory plan.
     *
     * @param loadedBytesMax the off-heap limit for all loaded graphs
     * @param buildBytesMax the off-heap limit for the codes of one build
     * @param codes false if builds and searches must use the full vectors
     */
    public static GraphBuilds ofThisProcess(
            long loadedBytesMax, long buildBytesMax, boolean codes) {
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        return new GraphBuilds(
                plan.bytesMax(MemoryUse.GRAPH_BUILDS),
                new GraphMemory(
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
        return memory.isLoading();
    }

    GraphMemory memory() {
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
     * Waits until no other build is running, then runs this one.
     *
     * @param collectionCounter the collection's counter, which is updated in addition to the node's
     * @param checkAborted throws if the build has been cancelled
     */
    void build(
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
            throw new MergePolicy.MergeAbortedException(
                    "a graph of " + rows + " rows would not fit in the heap");
        }
        acquirePermit(checkAborted);
        long startNanos = System.nanoTime();
        nodeCounter.begin(rows, progress);
        collectionCounter.begin(rows, progress);
        boolean done = false;
        try (var _ = BuildMemory.await(heap, heapBytes, checkAborted)) {
            build.run();
            done = true;
        } finally {
            long nanos = System.nanoTime() - startNanos;
            collectionCounter.end(done, nanos);
            nodeCounter.end(done, nanos);
            buildPermit.release();
        }
    }

    /** Waits until no other build is running, then builds a graph that is not stored. */
    <T> T buildDerived(IORunnable checkAborted, IOSupplier<T> build) throws IOException {
        acquirePermit(checkAborted);
        try {
            return build.get();
        } finally {
            buildPermit.release();
        }
    }

    /** Records a failed graph merge. */
    void recordFailure(GraphBuildCounter collectionCounter) {
        nodeCounter.failed();
        collectionCounter.failed();
    }

    private void acquirePermit(IORunnable checkAborted) throws IOException {
        try {
            do {
                checkAborted.run();
            } while (!buildPermit.tryAcquire(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new MergePolicy.MergeAbortedException(
                    "interrupted while waiting for another graph build");
        }
    }
}
