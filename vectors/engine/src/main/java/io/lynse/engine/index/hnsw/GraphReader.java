package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.graph.Links;
import io.lynse.engine.index.graph.LoadedGraph;
import io.lynse.engine.row.RowDocument;

import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.store.DataAccessHint;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Wraps Lucene's reader of a segment with a graph, and adds the graph's parameters, its {@link
 * Duplicates} and, once {@link GraphMemory} has loaded it, the graph in memory.
 */
final class GraphReader extends KnnVectorsReader {

    private final KnnVectorsReader in;
    private final @Nullable KnnVectorsReader randomAccess;
    private final IndexInput linkFile;
    private final GraphSpec spec;
    private final AtomicBoolean loadBegun = new AtomicBoolean();
    private volatile @Nullable Duplicates duplicates;
    private volatile @Nullable GraphMemory memory;
    private volatile @Nullable LeafReader latestSegment;
    private volatile @Nullable String refusal;
    private volatile @Nullable LoadedGraph loaded;
    private volatile GraphMemory.@Nullable Lease lease;

    /** Receives a neighbor list, which it may change. */
    interface ListConsumer {
        void accept(int level, int node, int[] neighbors, int count);
    }

    /**
     * @param in a {@link HnswGraphProvider}
     * @param randomAccess a reader of the same files without read-ahead, or null to use the first
     *     reader for searches too
     * @param linkFile the {@code .vex} file
     */
    GraphReader(
            KnnVectorsReader in,
            @Nullable KnnVectorsReader randomAccess,
            IndexInput linkFile,
            GraphSpec spec) {
        this.in = in;
        this.randomAccess = randomAccess;
        this.linkFile = linkFile;
        this.spec = spec;
    }

    /**
     * Returns the graph reader behind a segment's vector reader, or null if the segment has no
     * graph.
     */
    static @Nullable GraphReader of(@Nullable KnnVectorsReader vectors) {
        return vectors instanceof PerFieldKnnVectorsFormat.FieldsReader fields
                        && fields.getFieldReader(RowDocument.VECTOR) instanceof GraphReader graph
                ? graph
                : null;
    }

    /** Returns the graph reader of a segment, or null if the segment has no graph. */
    static @Nullable GraphReader of(LeafReader segment) {
        return segment instanceof CodecReader codec ? of(codec.getVectorReader()) : null;
    }

    GraphSpec spec() {
        return spec;
    }

    /** Returns the graph, for use by one thread. */
    HnswGraph graph() throws IOException {
        return ((HnswGraphProvider) in).getGraph(RowDocument.VECTOR);
    }

    /** Returns the unlinked rows. The first call reads level 0 of the graph. */
    Duplicates duplicates() throws IOException {
        Duplicates known = duplicates;
        return known != null ? known : readDuplicates();
    }

    /** Reads the neighbor lists of the linked rows, level by level from level 0. */
    void forEachList(IORunnable checkAborted, ListConsumer consumer) throws IOException {
        Duplicates unlinked = duplicates();
        HnswGraph graph = graph();
        var neighbors = new int[2 * spec.m()];
        for (int level = 0; level < graph.numLevels(); level++) {
            for (HnswGraph.NodesIterator nodes = graph.getNodesOnLevel(level); nodes.hasNext(); ) {
                checkAborted.run();
                int node = nodes.nextInt();
                if (!unlinked.isLinked(node)) continue;
                graph.seek(level, node);
                int count = graph.neighborCount();
                for (int i = 0; i < count; i++) neighbors[i] = graph.nextNeighbor();
                consumer.accept(level, node, neighbors, count);
            }
        }
    }

    /** Returns the vectors for a caller that reads few rows, in no order. */
    FloatVectorValues randomAccessVectors() throws IOException {
        return Objects.requireNonNullElse(randomAccess, in)
                .getFloatVectorValues(RowDocument.VECTOR);
    }

    /** Reads the whole graph, with level 0 in the arena, after verifying its file. */
    Links readLinks(Arena arena, IORunnable checkAborted) throws IOException {
        var links = new Links(graph().size(), spec.m(), arena);
        duplicates = GraphFileReader.read(linkFile.clone(), graph(), links, checkAborted);
        return links;
    }

    /** Returns the graph in memory, or null if it is not loaded. */
    @Nullable LoadedGraph loaded() {
        return loaded;
    }

    /** Returns whether a load has begun or is queued, and has not succeeded. */
    boolean isLoading() {
        return loadBegun.get() && loaded == null;
    }

    /** Requests a load again if an earlier one was cancelled or did not fit. Does not block. */
    void retryLoad(LeafReader segment) {
        GraphMemory requested = memory;
        if (requested != null && !loadBegun.get()) requested.requestLoad(segment);
    }

    /** Returns false if a load is running, has completed or has failed. */
    boolean tryBeginLoad(GraphMemory into, LeafReader segment) {
        latestSegment = segment;
        memory = into;
        return loadBegun.compareAndSet(false, true);
    }

    /** Returns the reader from the last call of {@link #tryBeginLoad}. It may be closed. */
    LeafReader latestSegment() {
        return Objects.requireNonNull(latestSegment);
    }

    /** Returns why the graph does not fit in memory, or null if it was not refused. */
    @Nullable String refusal() {
        return refusal;
    }

    /** Returns the memory of the loaded graph, which is zero before the load. */
    GraphMemory.Size loadedSize() {
        GraphMemory.Lease held = lease;
        return held == null ? GraphMemory.Size.ZERO : held.size();
    }

    void refuseLoad(String reason) {
        refusal = reason;
        cancelLoad();
    }

    void cancelLoad() {
        loadBegun.set(false);
    }

    /** Publishes the graph and takes over the lease. The caller must retain the segment. */
    void completeLoad(LoadedGraph graph, GraphMemory.Lease graphLease) {
        lease = graphLease;
        refusal = null;
        loaded = graph;
    }

    private synchronized Duplicates readDuplicates() throws IOException {
        if (duplicates == null) duplicates = Duplicates.read(graph());
        return duplicates;
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field) throws IOException {
        return in.getFloatVectorValues(field);
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field, DataAccessHint hint)
            throws IOException {
        return in.getFloatVectorValues(field, hint);
    }

    @Override
    public ByteVectorValues getByteVectorValues(String field) throws IOException {
        return in.getByteVectorValues(field);
    }

    @Override
    public void search(String field, float[] target, KnnCollector collector, AcceptDocs accept)
            throws IOException {
        Objects.requireNonNullElse(randomAccess, in).search(field, target, collector, accept);
    }

    @Override
    public void search(String field, byte[] target, KnnCollector collector, AcceptDocs accept)
            throws IOException {
        in.search(field, target, collector, accept);
    }

    @Override
    public KnnVectorsReader getMergeInstance() throws IOException {
        return new GraphReader(in.getMergeInstance(), null, linkFile.clone(), spec);
    }

    @Override
    public void finishMerge() throws IOException {
        in.finishMerge();
    }

    @Override
    public void checkIntegrity() throws IOException {
        in.checkIntegrity();
    }

    @Override
    public int getVectorCount(FieldInfo field) throws IOException {
        return in.getVectorCount(field);
    }

    @Override
    public Map<String, Long> getOffHeapByteSize(FieldInfo field) {
        return in.getOffHeapByteSize(field);
    }

    @Override
    public void close() throws IOException {
        GraphMemory.Lease held = lease;
        lease = null;
        loaded = null;
        try (held;
                randomAccess;
                linkFile) {
            in.close();
        }
    }
}
