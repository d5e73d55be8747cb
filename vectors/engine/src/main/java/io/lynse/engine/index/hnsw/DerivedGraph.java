package io.lynse.engine.index.hnsw;

import io.lynse.engine.index.graph.DetachedGraph;
import io.lynse.engine.index.graph.GraphCodes;
import io.lynse.engine.index.graph.GraphVectors;
import io.lynse.engine.index.graph.LinkBuilder;
import io.lynse.engine.index.graph.Links;
import io.lynse.engine.index.graph.LoadedGraph;
import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * A graph that exists only in memory. It holds the links and the codes, and each search supplies
 * the full vectors. A graph without codes holds a copy of the vectors instead, because random
 * access to the attachments is too slow for a traversal. The codes are freed when this object
 * becomes unreachable, because a search may still use an evicted graph. Immutable.
 */
public final class DerivedGraph implements Accountable {

    /** Fewer vectors get no graph, because scanning them is as fast. */
    public static final int ROWS_MIN = 2_048;

    /** A build with codes reads from a temporary copy of the vectors, up to this size. */
    private static final long BUILD_COPY_BYTES_MAX = 64 << 20;

    /** The array header and the reference of one copied vector. */
    private static final long COPY_ROW_BYTES = 24;

    private static final Cleaner CLEANER = Cleaner.create();

    private final DetachedGraph graph;
    private final @Nullable FloatVectorValues copy;
    private final Duplicates duplicates;
    private final Metric metric;
    private final int rows;
    private final long bytes;

    private DerivedGraph(
            DetachedGraph graph,
            @Nullable FloatVectorValues copy,
            Duplicates duplicates,
            Metric metric,
            int rows,
            long bytes) {
        this.copy = copy;
        this.graph = graph;
        this.duplicates = duplicates;
        this.metric = metric;
        this.rows = rows;
        this.bytes = bytes;
    }

    /**
     * Waits until no other graph is being built, and then builds this one on all cores.
     *
     * @param reserve receives the memory of the build, and then 0 periodically on all threads. It
     *     throws to refuse or cancel the build.
     */
    public static DerivedGraph build(
            FloatVectorValues values, GraphSpec spec, GraphBuilds builds, LongConsumer reserve)
            throws IOException {
        long codeBytes =
                builds.memory().allowsCodes() && GraphCodes.supports(spec.metric())
                        ? GraphCodes.bytes(values.size(), values.dimension())
                        : 0;
        long copyBytes = values.size() * (COPY_ROW_BYTES + (long) Float.BYTES * values.dimension());
        boolean copies = codeBytes == 0 || copyBytes <= BUILD_COPY_BYTES_MAX;
        reserve.accept(
                GraphHeapEstimate.bytes(values.size(), spec.m())
                        + codeBytes
                        + (copies ? copyBytes : 0));
        IORunnable checkAborted = () -> reserve.accept(0);
        return builds.buildDerived(
                checkAborted,
                () -> {
                    FloatVectorValues source = copies ? copyOf(values, checkAborted) : values;
                    if (codeBytes == 0) return link(source, null, copyBytes, spec, checkAborted);
                    GraphCodes codes = GraphCodes.of(source, spec.metric(), checkAborted);
                    try {
                        DerivedGraph built = link(source, codes, codeBytes, spec, checkAborted);
                        CLEANER.register(built, codes::close);
                        return built;
                    } catch (IOException | RuntimeException | Error failure) {
                        codes.close();
                        throw failure;
                    }
                });
    }

    private static FloatVectorValues copyOf(FloatVectorValues values, IORunnable checkAborted)
            throws IOException {
        var vectors = new ArrayList<float[]>(values.size());
        for (int row = 0; row < values.size(); row++) {
            if (row % ROWS_MIN == 0) checkAborted.run();
            vectors.add(values.vectorValue(row).clone());
        }
        return FloatVectorValues.fromFloats(vectors, values.dimension());
    }

    /**
     * @param vectorBytes the size of the codes, or of the values if there are no codes
     */
    private static DerivedGraph link(
            FloatVectorValues values,
            @Nullable GraphCodes codes,
            long vectorBytes,
            GraphSpec spec,
            IORunnable checkAborted)
            throws IOException {
        int rows = values.size();
        Duplicates duplicates =
                Duplicates.from(
                        DuplicateFinder.representatives(values, spec.metric(), checkAborted));
        int[] nodes = IntStream.range(0, rows).filter(duplicates::isLinked).toArray();
        var links = new Links(rows, spec.m());
        var vectors = new GraphVectors(values, spec.metric(), codes);
        var settings =
                new LinkBuilder.Settings(
                        spec.efConstruction(),
                        spec.alpha(),
                        Runtime.getRuntime().availableProcessors());
        LinkBuilder.build(
                links,
                new LinkBuilder.Changes(nodes, new boolean[rows]),
                vectors,
                settings,
                _ -> {},
                checkAborted);
        long bytes = Links.heapBytes(rows, spec.m()) + duplicates.heapBytes() + vectorBytes;
        return new DerivedGraph(
                new DetachedGraph(links, vectors, checkAborted),
                codes == null ? values : null,
                duplicates,
                spec.metric(),
                rows,
                bytes);
    }

    /** Returns the number of vectors, including duplicates. */
    public int rows() {
        return rows;
    }

    /** See {@link GraphSearch#beamFactor}. */
    public double beamFactor() {
        return graph.beamFactor();
    }

    /**
     * Like {@link GraphSearch#candidates}.
     *
     * @param values the vectors that the graph was built from
     * @param liveCount an upper bound for the number of rows that may be returned
     */
    public int @Nullable [] candidates(
            FloatVectorValues values,
            float[] query,
            int beam,
            int k,
            @Nullable Bits live,
            int liveCount)
            throws IOException {
        if (GraphSearch.isScanFaster(beam, liveCount, rows)) return null;
        double tolerance = duplicates.isEmpty() ? 0 : 2 * duplicateTolerance(query.length);
        // Far fewer rows than the bound may be live, so the visits are always limited.
        var limits = new LoadedGraph.Limits(beam, k, tolerance, GraphSearch.visitLimit(beam));
        Bits accepted =
                live == null || duplicates.isEmpty()
                        ? live
                        : new GraphSearch.LiveGroups(duplicates, live, rows);
        int[] found;
        try {
            found =
                    graph.nearest(
                            copy == null ? values : copy,
                            query,
                            limits,
                            accepted,
                            duplicates.unlinkedRepresentatives());
        } finally {
            Reference.reachabilityFence(this);
        }
        if (found == null
                || !GraphSearch.hasLiveRows(found, duplicates, live, Math.min(k, liveCount)))
            return null;
        Arrays.sort(found);
        return found;
    }

    /** See {@link GraphSearch#duplicatesOf}. */
    public @Nullable IntStream duplicatesOf(int candidate) {
        return duplicates.hasDuplicates(candidate) ? duplicates.of(candidate) : null;
    }

    /** See {@link GraphSearch#duplicateTolerance}. */
    public double duplicateTolerance(int dimension) {
        return GraphSearch.duplicateTolerance(metric, dimension);
    }

    @Override
    public long ramBytesUsed() {
        return bytes;
    }
}
