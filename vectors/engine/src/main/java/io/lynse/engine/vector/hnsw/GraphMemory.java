package io.lynse.engine.vector.hnsw;

import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.derived.lifecycle.IndexThreads;
import io.lynse.engine.resources.BudgetUsage;
import io.lynse.engine.vector.graph.GraphLayout;
import io.lynse.engine.vector.graph.PackedValues;
import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.graph.scoring.GraphVectors;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.index.Metric;
import io.lynse.storage.resource.TaskGroup;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of a process's graphs. Those that {@link Residency} chooses are copied from their
 * files into an off-heap budget. The running builds have a second budget. Thread-safe.
 */
public final class GraphMemory {
    private static final Logger log = LoggerFactory.getLogger(GraphMemory.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

    private final MemoryAccount offHeap;
    private final MemoryAccount heap;
    private final MemoryAccount builds;
    private final boolean allowsCodes;
    private final Set<SegmentGraph> graphs = ConcurrentHashMap.newKeySet();
    private final Set<SegmentGraph> refused = ConcurrentHashMap.newKeySet();
    private final Set<SegmentGraph> failed = ConcurrentHashMap.newKeySet();
    private final AtomicLong refusals = new AtomicLong();
    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final AtomicBoolean isUpdateQueued = new AtomicBoolean();
    private final TaskGroup updates;
    private volatile long workingSetBytes;

    public GraphMemory(
            IndexThreads threads,
            long offHeapBytesMax,
            long heapBytesMax,
            long buildBytesMax,
            boolean codes) {
        updates = threads.graphCopies.newGroup();
        MemoryPool pool = MemoryPool.ofThisProcess();
        offHeap = pool.open(MemoryUse.OFF_HEAP_LOADED_GRAPHS, offHeapBytesMax);
        heap = pool.open(MemoryUse.LOADED_GRAPHS, heapBytesMax);
        builds = pool.open(MemoryUse.OFF_HEAP_GRAPH_BUILDS, buildBytesMax);
        allowsCodes = codes && ScanKernels.best() == ScanKernels.SIMD;
    }

    boolean usesCodes(Metric metric) {
        return allowsCodes && GraphCodes.supports(metric);
    }

    /** Returns the memory of all graphs, without the page cache. */
    public long bytes() {
        return offHeap.usedBytes() + heap.usedBytes();
    }

    public BudgetUsage usage() {
        return new BudgetUsage(offHeap.usedBytes(), offHeap.bytesMax(), refusals.get());
    }

    /** Returns the number of rows whose codes fit in the budget of a build. */
    public long buildRowsMax(int dimension) {
        return allowsCodes ? builds.bytesMax() / GraphCodes.bytes(1, dimension) : Long.MAX_VALUE;
    }

    /**
     * Runs a build with a compact copy of the vectors. If one source segment exceeds the budget of
     * a build, the rest comes from the budget for graphs. Beyond that, the build reads the files.
     *
     * @param isSlow whether random access to the vectors is so slow that a full copy pays off
     */
    void withBuildVectors(
            FloatVectorValues vectors,
            Metric metric,
            boolean isSlow,
            IORunnable checkAborted,
            IOConsumer<GraphVectors> build)
            throws IOException {
        int rows = vectors.size();
        long bytes =
                usesCodes(metric)
                        ? GraphCodes.bytes(rows, vectors.dimension())
                        : isSlow ? PackedValues.bytes(rows, vectors.dimension()) : 0;
        long excess = Math.max(0, bytes - builds.bytesMax());
        if (excess > 0 && !tryReserve(excess)) {
            log.atWarn()
                    .addKeyValue("rows", rows)
                    .addKeyValue("bytes", bytes)
                    .log(
                            "building graph without codes, which is slow; raise"
                                    + " lynse.graph-build-memory");
            build.accept(new GraphVectors(vectors, metric, null));
            return;
        }
        int threads = Runtime.getRuntime().availableProcessors();
        try (var _ = BuildMemory.await(builds, bytes - excess, checkAborted);
                Arena arena = Arena.ofShared();
                GraphCodes codes =
                        usesCodes(metric)
                                ? GraphCodes.of(vectors, metric, threads, checkAborted)
                                : null) {
            build.accept(
                    new GraphVectors(
                            codes == null && isSlow
                                    ? PackedValues.copyOf(vectors, 0, rows, arena)
                                    : vectors,
                            metric,
                            codes));
        } finally {
            if (excess > 0) release(excess);
        }
    }

    boolean hasRoomFor(long bytes) {
        return bytes <= offHeap.capacity() - offHeap.usedBytes();
    }

    boolean tryReserve(long bytes) {
        return offHeap.tryReserve(bytes);
    }

    void release(long bytes) {
        offHeap.release(bytes);
        requestUpdate();
    }

    /** Registers a graph. The next {@link #update} may copy it to memory. */
    void add(SegmentGraph graph) {
        heap.add(graph.heapBytes());

        graphs.add(graph);
    }

    void remove(SegmentGraph graph) {
        if (!graphs.remove(graph)) return;
        heap.release(graph.heapBytes());

        requestUpdate();
    }

    /** Returns a problem if a graph should be in memory, and not even the working sets fit. */
    IndexState.@Nullable Problem problemOf(SegmentGraph graph) {
        long needed = workingSetBytes;
        if (needed <= offHeap.bytesMax() || !refused.contains(graph)) return null;
        return new IndexState.Problem(
                IndexState.Cause.MEMORY,
                "a graph of "
                        + graph.layout().rows()
                        + " rows is searched on disk, because the graphs of the node need at least "
                        + Math.ceilDiv(needed, 1 << 20)
                        + " MiB, and the limit is "
                        + (offHeap.bytesMax() >> 20)
                        + " MiB; add memory, or raise lynse.graph-memory");
    }

    /** Runs {@link #update} in the background. */
    void requestUpdate() {
        if (isUpdateQueued.getAndSet(true)) return;
        updates.execute(() -> {
            isUpdateQueued.set(false);
            update();
        });
    }

    /** Adds and removes copies until they match {@link Residency}. */
    synchronized void update() {
        List<SegmentGraph> stored = graphs.stream().filter(graph -> graph.file() != null).toList();
        var described = stored.stream().map(GraphMemory::describe).toList();
        workingSetBytes = Residency.workingSetBytes(described, offHeap.bytesMax());
        Set<SegmentGraph> chosen = Residency.choose(described, offHeap.bytesMax());
        for (SegmentGraph graph : stored) {
            if (!chosen.contains(graph)) graph.dropCopy();
        }
        for (SegmentGraph graph : stored) {
            if (chosen.contains(graph)
                    && graph.isMapped()
                    && graphs.contains(graph)
                    && !failed.contains(graph)) copy(graph);
            if (lacksMemory(graph) && refused.add(graph)) countRefusal(graph);
        }
        failed.retainAll(graphs);
        refused.removeIf(graph -> !lacksMemory(graph));
    }

    private boolean lacksMemory(SegmentGraph graph) {
        return graph.isMapped() && !graph.isOnDisk() && graphs.contains(graph);
    }

    private static Residency.Graph<SegmentGraph> describe(SegmentGraph graph) {
        GraphLayout layout = graph.layout();
        return new Residency.Graph<>(
                graph,
                layout.residentBytes(),
                layout.workingSetBytes(),
                !graph.isMapped(),
                graph.isOnDisk());
    }

    private void copy(SegmentGraph graph) {
        long bytes = graph.layout().residentBytes();
        if (!tryReserve(bytes)) {
            retryLater();
            return;
        }
        try {
            graph.copyToMemory(() -> release(bytes));
        } catch (RuntimeException | InternalError | OutOfMemoryError failure) {
            failed.add(graph); // A retry would most likely fail again.
            log.atWarn()
                    .addKeyValue("rows", graph.layout().rows())
                    .setCause(failure)
                    .log("failed to copy graph into memory; it stays mapped");
        }
    }

    /** Requests and memtables can hold the memory for a while, and report no release. */
    private void retryLater() {
        if (isRetryScheduled.getAndSet(true)) return;
        updates.schedule(
                () -> {
                    isRetryScheduled.set(false);
                    requestUpdate();
                },
                RETRY_DELAY);
    }

    private void countRefusal(SegmentGraph graph) {
        refusals.incrementAndGet();
        offHeap.countRefusal();
        if (refused.size() > 1) return;
        log.atInfo()
                .addKeyValue("rows", graph.layout().rows())
                .addKeyValue("bytes", graph.layout().residentBytes())
                .log("graph does not fit in memory; it stays mapped");
    }
}
