package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.BudgetUsage;
import io.lynse.engine.index.graph.CalibratedCodes;
import io.lynse.engine.index.graph.GraphCodes;
import io.lynse.engine.index.graph.GraphVectors;
import io.lynse.engine.index.graph.Links;
import io.lynse.engine.index.graph.LoadedGraph;
import io.lynse.engine.index.kernels.ScanKernels;
import io.lynse.engine.row.RowDocument;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Loads stored graphs into memory, within two budgets per process: one off-heap for the codes and
 * level 0, and one on the heap for the upper levels. The running build has a third budget for its
 * codes. A loaded graph belongs to its {@link GraphReader}, and is freed when Lucene closes the
 * segment's core. {@link GraphSearch} has a fallback for the graphs that are not loaded.
 * Thread-safe.
 */
final class GraphMemory {

    private static final Logger log = LoggerFactory.getLogger(GraphMemory.class);

    /** The maximum number of queued graphs. The next search requests a rejected graph again. */
    private static final int QUEUE_MAX = 1_024;

    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final int IDLE_SECONDS = 5;

    /** A load alternates between the disk and the CPU, so it does not occupy a whole core. */
    private static final int THREADS = Math.min(4, Runtime.getRuntime().availableProcessors() + 1);

    /** A smaller graph is built in less time than its warm-up would take. */
    private static final int WARM_UP_ROWS_MIN = 20_000;

    private final MemoryAccount offHeap;
    private final MemoryAccount heap;
    private final MemoryAccount builds;
    private final boolean allowsCodes;

    private final Executor loads = newExecutor();

    /** The number of loads and warm-ups that are queued or running in the background. */
    private final AtomicInteger pendingTasks = new AtomicInteger();

    private final AtomicBoolean warmUpRequested = new AtomicBoolean();

    // Guarded by this.
    private long refusals;

    /** The bytes that graphs take from each budget. */
    record Size(long offHeap, long heap) {
        static final Size ZERO = new Size(0, 0);

        Size plus(Size other) {
            return new Size(offHeap + other.offHeap, heap + other.heap);
        }
    }

    /** A share of the budgets, with the memory that was allocated for it. */
    final class Lease implements AutoCloseable {

        private final Size size;
        private final Arena links = Arena.ofShared();
        private @Nullable GraphCodes codes;
        private @Nullable BuildMemory build;

        private Lease(Size size) {
            this.size = size;
        }

        @Nullable GraphCodes codes() {
            return codes;
        }

        Size size() {
            return size;
        }

        @Override
        public void close() {
            if (codes != null) codes.close();
            links.close();
            release(size);
            if (build != null) build.close();
        }
    }

    GraphMemory(long offHeapBytesMax, long heapBytesMax, long buildBytesMax, boolean codes) {
        MemoryPool pool = MemoryPool.ofThisProcess();
        offHeap = pool.open(MemoryUse.OFF_HEAP_LOADED_GRAPHS, offHeapBytesMax);
        heap = pool.open(MemoryUse.LOADED_GRAPHS, heapBytesMax);
        builds = pool.open(MemoryUse.OFF_HEAP_GRAPH_BUILDS, buildBytesMax);
        allowsCodes = codes && ScanKernels.best() == ScanKernels.SIMD;
    }

    /** The threads end when they are idle, so the executor needs no shutdown. */
    private static Executor newExecutor() {
        var executor =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(QUEUE_MAX),
                        Thread.ofPlatform().daemon().name("lynse-graph-load-", 0).factory());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** Returns whether any graph is being loaded or warmed up in the background. */
    boolean isLoading() {
        return pendingTasks.get() > 0;
    }

    /** Returns false if graphs must use the full vectors for every metric. */
    boolean allowsCodes() {
        return allowsCodes;
    }

    /** Returns the reserved part of both budgets for loaded graphs. */
    synchronized long bytes() {
        return offHeap.usedBytes() + heap.usedBytes();
    }

    synchronized BudgetUsage usage() {
        return new BudgetUsage(offHeap.usedBytes(), offHeap.bytesMax(), refusals);
    }

    /** Returns the number of rows whose codes fit in the budget of a build. */
    long buildRowsMax(int dimension) {
        return allowsCodes ? builds.bytesMax() / GraphCodes.bytes(1, dimension) : Long.MAX_VALUE;
    }

    /**
     * Quantizes the vectors for the running build. If one source segment exceeds the budget of a
     * build, the rest comes from the budget for loaded graphs.
     *
     * @return null if the build must use the full vectors
     */
    @Nullable Lease tryLeaseForBuild(
            FloatVectorValues vectors, GraphSpec spec, IORunnable checkAborted) throws IOException {
        if (!allowsCodes || !GraphCodes.supports(spec.metric())) return null;
        long bytes = GraphCodes.bytes(vectors.size(), vectors.dimension());
        var excess = new Size(Math.max(0, bytes - builds.bytesMax()), 0);
        if (excess.offHeap > 0 && !reserve(excess, Size.ZERO)) {
            log.atWarn()
                    .addKeyValue("rows", vectors.size())
                    .addKeyValue("bytes", bytes)
                    .log(
                            "building graph without codes, which is slow; raise"
                                    + " lynse.graph-build-memory");
            return null;
        }
        var lease = new Lease(excess);
        try {
            lease.build = BuildMemory.await(builds, bytes - excess.offHeap, checkAborted);
            lease.codes = GraphCodes.of(vectors, spec.metric(), CORES, checkAborted);
            return lease;
        } catch (IOException | RuntimeException | Error failure) {
            lease.close();
            throw failure;
        }
    }

    /**
     * Loads a merged segment's graph on all cores, if it fits. Blocks, and only logs failures.
     *
     * @param replaced the memory of the graphs that this one replaces. They serve searches until
     *     the load ends, so the budgets can be exceeded by this much.
     */
    void load(LeafReader segment, Size replaced, IORunnable checkAborted) {
        GraphReader graph = loadableGraph(segment);
        if (graph != null && graph.tryBeginLoad(this, segment))
            load(segment, graph, replaced, CORES, checkAborted);
    }

    /** Starts to load a segment's graph, unless it is loaded or does not fit. Does not block. */
    void requestLoad(LeafReader segment) {
        GraphReader graph = loadableGraph(segment);
        if (graph == null || !graph.tryBeginLoad(this, segment)) return;
        Size size = size(segment, graph.spec());
        if (!fits(size)) {
            refuse(segment, graph, size);
            return;
        }
        if (!tryExecute(() -> loadRetained(graph))) graph.cancelLoad();
    }

    /** Returns false if the queue is full. */
    private boolean tryExecute(Runnable task) {
        pendingTasks.incrementAndGet();
        try {
            loads.execute(
                    () -> {
                        try {
                            task.run();
                        } finally {
                            pendingTasks.decrementAndGet();
                        }
                    });
            return true;
        } catch (RejectedExecutionException rejected) {
            pendingTasks.decrementAndGet();
            return false;
        }
    }

    /** If codes are disabled, Lucene searches the graphs that would have them. */
    private @Nullable GraphReader loadableGraph(LeafReader segment) {
        GraphReader graph = GraphReader.of(segment);
        return graph == null || (!allowsCodes && GraphCodes.supports(graph.spec().metric()))
                ? null
                : graph;
    }

    private void loadRetained(GraphReader graph) {
        LeafReader segment = graph.latestSegment();
        if (!segment.tryIncRef()) {
            graph.cancelLoad();
            return;
        }
        try (AutoCloseable _ = segment::decRef) {
            load(segment, graph, Size.ZERO, 1, () -> abortIfUnused(segment, graph.latestSegment()));
        } catch (Exception failure) {
            log.atWarn()
                    .addKeyValue("segment", segment)
                    .setCause(failure)
                    .log("failed to release segment after loading its graph");
        }
    }

    /** Each delete replaces the segment's reader, which must not restart a long load. */
    private static void abortIfUnused(LeafReader retained, LeafReader latest) throws IOException {
        if (retained.getRefCount() == 1 && (latest.equals(retained) || latest.getRefCount() == 0)) {
            throw new MergePolicy.MergeAbortedException("the segment's reader was closed");
        }
    }

    private void load(
            LeafReader segment,
            GraphReader graph,
            Size replaced,
            int threads,
            IORunnable checkAborted) {
        Size size = size(segment, graph.spec());
        if (!reserve(size, replaced)) {
            refuse(segment, graph, size);
            return;
        }
        var lease = new Lease(size);
        try {
            graph.completeLoad(read(segment, graph, lease, threads, checkAborted), lease);
            lease = null;
        } catch (MergePolicy.MergeAbortedException aborted) {
            graph.cancelLoad();
        } catch (IOException | RuntimeException | InternalError | OutOfMemoryError failure) {
            // The load stays marked as running, so it is not retried.
            log.atWarn()
                    .addKeyValue("rows", segment.maxDoc())
                    .setCause(failure)
                    .log("failed to load graph into memory; its searches will be slower");
        } finally {
            if (lease != null) lease.close();
        }
    }

    /** Reads the links, and reads or computes the codes and the beam factor. */
    private LoadedGraph read(
            LeafReader segment,
            GraphReader graph,
            Lease lease,
            int threads,
            IORunnable checkAborted)
            throws IOException {
        Metric metric = graph.spec().metric();
        Links links = graph.readLinks(lease.links, checkAborted);
        FloatVectorValues vectors = graph.randomAccessVectors();
        if (!GraphCodes.supports(metric))
            return new LoadedGraph(
                    links, new GraphVectors(vectors, metric, null), threads, checkAborted);
        GraphCodeFile file = GraphCodeFile.of(segment, vectors.dimension(), metric);
        CalibratedCodes stored = file == null ? null : file.tryRead();
        if (stored != null) {
            lease.codes = stored.codes();
            var loaded =
                    new LoadedGraph(
                            links,
                            new GraphVectors(vectors, metric, stored.codes()),
                            stored.beamFactor());
            requestWarmUp(graph, loaded);
            return loaded;
        }
        GraphCodes codes =
                GraphCodes.of(
                        graph.getFloatVectorValues(RowDocument.VECTOR),
                        metric,
                        threads,
                        checkAborted);
        lease.codes = codes;
        var loaded =
                new LoadedGraph(
                        links, new GraphVectors(vectors, metric, codes), threads, checkAborted);
        if (file != null) file.tryWrite(new CalibratedCodes(codes, loaded.beamFactor()));
        // The index is reported as ready only after this, so its first searches run compiled code.
        if (links.rows() >= WARM_UP_ROWS_MIN && !warmUpRequested.getAndSet(true))
            loaded.warmUp(checkAborted);
        return loaded;
    }

    /** After a restart, searches must not wait for the warm-up. */
    private void requestWarmUp(GraphReader graph, LoadedGraph loaded) {
        if (warmUpRequested.getAndSet(true)) return;
        if (!tryExecute(() -> warmUp(graph, loaded))) warmUpRequested.set(false);
    }

    private static void warmUp(GraphReader graph, LoadedGraph loaded) {
        LeafReader segment = graph.latestSegment();
        if (!segment.tryIncRef()) return;
        try (AutoCloseable _ = segment::decRef) {
            IORunnable checkAborted = () -> abortIfUnused(segment, graph.latestSegment());
            loaded.warmUpTraversal(checkAborted);
            loaded.warmUp(checkAborted);
        } catch (Exception | InternalError stopped) {
            log.atDebug().setCause(stopped).log("graph warm-up stopped");
        }
    }

    private static Size size(LeafReader segment, GraphSpec spec) {
        int rows = segment.maxDoc();
        int dimension = segment.getFieldInfos().fieldInfo(RowDocument.VECTOR).getVectorDimension();
        long codes = GraphCodes.supports(spec.metric()) ? GraphCodes.bytes(rows, dimension) : 0;
        long levelZero = Links.levelZeroBytes(rows, spec.m());
        return new Size(codes + levelZero, Links.heapBytes(rows, spec.m()) - levelZero);
    }

    /** Every search of a refused graph requests it again, so only the first refusal is logged. */
    private void refuse(LeafReader segment, GraphReader graph, Size size) {
        String reason =
                "a graph of "
                        + segment.maxDoc()
                        + " rows is searched on disk because it needs "
                        + countRefusal(size);
        if (graph.refusal() == null)
            log.atWarn().addKeyValue("reason", reason).log("graph does not fit in memory");
        graph.refuseLoad(reason);
    }

    /** Returns a description of the budget that the graph exceeds. */
    private synchronized String countRefusal(Size size) {
        refusals++;
        boolean lacksHeap = size.heap > heap.capacity() - heap.usedBytes();
        (lacksHeap ? heap : offHeap).countRefusal();
        return lacksHeap
                ? shortage(size.heap, heap) + "; start the node with a larger heap (-Xmx)"
                : shortage(size.offHeap, offHeap) + "; add memory, or raise lynse.graph-memory";
    }

    private static String shortage(long needed, MemoryAccount account) {
        return Math.ceilDiv(needed, 1 << 20)
                + " MiB, and other graphs use "
                + (account.usedBytes() >> 20)
                + " of "
                + (account.capacity() >> 20)
                + " MiB";
    }

    private boolean fits(Size size) {
        return size.offHeap <= offHeap.capacity() - offHeap.usedBytes()
                && size.heap <= heap.capacity() - heap.usedBytes();
    }

    private synchronized boolean reserve(Size size, Size replaced) {
        if (!offHeap.tryReserve(size.offHeap, replaced.offHeap)) return false;
        if (heap.tryReserve(size.heap, replaced.heap)) return true;
        offHeap.release(size.offHeap);
        return false;
    }

    private synchronized void release(Size size) {
        offHeap.release(size.offHeap);
        heap.release(size.heap);
    }
}
