package io.lynse.engine.vector.hnsw;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.vector.AttachedVectors;
import io.lynse.engine.vector.VectorDocs;
import io.lynse.engine.vector.graph.GraphLayout;
import io.lynse.engine.vector.graph.LoadedGraph;
import io.lynse.engine.vector.graph.scoring.CodeScan;
import io.lynse.engine.vector.kernels.RowBatches;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The graph of one dense vector in one segment, ready for searches. Its nodes are the ordinals of
 * {@link #docs}. It is mapped from its {@link SidecarGraphFile}, and {@link GraphMemory} adds and
 * removes a copy in memory at any time. After it is closed, searches get null, and scan.
 * Thread-safe.
 */
public final class SegmentGraph {
    private final GraphDefinition definition;
    private final SidecarGraphFile.Contents contents;
    private final @Nullable SidecarFile file;
    private final GraphHandle stored;
    private final GraphMemory memory;
    private volatile @Nullable GraphHandle copy;
    private volatile boolean isOnDisk;
    private volatile boolean isSearched;

    @GuardedBy("this")
    private boolean isClosed;

    /**
     * @param file null if the contents are in memory, because the disk had no room
     */
    SegmentGraph(
            GraphDefinition definition,
            SidecarGraphFile.Contents contents,
            @Nullable SidecarFile file,
            GraphHandle stored,
            GraphMemory memory) {
        this.definition = definition;
        this.contents = contents;
        this.file = file;
        this.stored = stored;
        this.memory = memory;
    }

    /**
     * Returns a segment's graph for a metric, or null if none is ready.
     *
     * @param field null for the main vector
     */
    public static @Nullable SegmentGraph find(
            LeafReader segment, @Nullable AttachedVectors field, Metric metric) {
        for (SegmentGraph graph : CollectionGraphs.readyIn(segment)) {
            if (graph.definition.metric() == metric
                    && Objects.equals(graph.definition.field(), field)) return graph;
        }
        return null;
    }

    static @Nullable SegmentGraph find(List<SegmentGraph> graphs, GraphDefinition definition) {
        for (SegmentGraph graph : graphs) {
            if (graph.definition.equals(definition)) return graph;
        }
        return null;
    }

    /** Returns whether a segment has, or is meant to have, the graph of any vector. */
    public static boolean existsIn(LeafReader segment) {
        return segment instanceof SegmentReader reader
                && (GraphSpec.isMarked(reader.getSegmentInfo().info)
                        || !CollectionGraphs.readyIn(segment).isEmpty());
    }

    public VectorDocs docs() {
        return contents.docs();
    }

    /** Returns the size of the links and the codes. */
    public long bytes() {
        return layout().bytes();
    }

    public boolean hasLinks() {
        return layout().m() > 0;
    }

    public boolean hasCodes() {
        return layout().content() == GraphLayout.Content.CODES;
    }

    /** Returns whether searches read the file, and not a copy in memory. */
    public boolean isMapped() {
        return file != null && copy == null;
    }

    /** Returns the factor by which the data needs a wider beam than a small set of embeddings. */
    public double beamFactor() {
        return stored.graph().beamFactor();
    }

    /** See {@link GraphSearch#duplicatesOf}. */
    public @Nullable IntStream duplicatesOf(int candidate) {
        return duplicates().hasDuplicates(candidate) ? duplicates().of(candidate) : null;
    }

    /** See {@link CodeScan#candidates}. Only an index with {@code on_disk} gives up exactness. */
    public int @Nullable [] scanCodes(
            RowBatches rows,
            @Nullable FilterCodes filterCodes,
            float[] query,
            int k,
            float worstScore,
            boolean approximate)
            throws IOException {
        try (GraphHandle handle = acquire()) {
            if (handle == null) return null;
            return CodeScan.candidates(
                    handle.graph().vectors(),
                    rows,
                    filterCodes == null ? null : filterCodes.transposed(),
                    query,
                    k,
                    worstScore,
                    approximate && isOnDisk);
        }
    }

    /** See {@link LoadedGraph#nearest}. */
    int @Nullable [] nearest(float[] query, LoadedGraph.Limits limits, @Nullable Bits accepted)
            throws IOException {
        if (!isSearched) isSearched = true;
        try (GraphHandle handle = acquire()) {
            return handle == null
                    ? null
                    : handle.graph()
                            .nearest(
                                    query,
                                    limits,
                                    accepted,
                                    duplicates().unlinkedRepresentatives());
        }
    }

    /** Returns whether the graph was traversed since the last call. */
    boolean takeSearched() {
        boolean was = isSearched;
        isSearched = false;
        return was;
    }

    /** Returns the fastest form, which the caller must close, or null if the graph is closed. */
    @Nullable GraphHandle acquire() {
        GraphHandle resident = copy;
        if (resident != null && resident.tryRetain()) return resident;
        return stored.tryRetain() ? stored : null;
    }

    GraphDefinition definition() {
        return definition;
    }

    GraphLayout layout() {
        return contents.image().layout();
    }

    Duplicates duplicates() {
        return contents.duplicates();
    }

    @Nullable SidecarFile file() {
        return file;
    }

    long heapBytes() {
        return duplicates().heapBytes() + (long) Integer.BYTES * docs().encode().length;
    }

    boolean isOnDisk() {
        return isOnDisk;
    }

    void setOnDisk(boolean onDisk) {
        isOnDisk = onDisk;
    }

    /**
     * Copies the mapped graph to memory.
     *
     * @param onFreed runs once, when the copy is freed or could not be made
     */
    void copyToMemory(Runnable onFreed) {
        if (!stored.tryRetain()) {
            onFreed.run();
            return;
        }
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        Runnable free =
                () -> {
                    arena.close();
                    stored.close();
                    onFreed.run();
                };
        boolean published = false;
        try {
            LoadedGraph copied = contents.image().copied(stored.graph().vectors().values(), arena);
            published = publish(new GraphHandle(copied, free));
        } finally {
            if (!published) free.run();
        }
    }

    synchronized void dropCopy() {
        GraphHandle dropped = copy;
        copy = null;
        if (dropped != null) dropped.close();
    }

    synchronized void close() {
        isClosed = true;
        memory.remove(this);
        dropCopy();
        stored.close();
    }

    private synchronized boolean publish(GraphHandle copied) {
        if (!isClosed) copy = copied;
        return !isClosed;
    }
}
