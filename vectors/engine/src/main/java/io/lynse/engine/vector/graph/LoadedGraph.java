package io.lynse.engine.vector.graph;

import io.lynse.engine.vector.graph.scoring.GraphVectors;
import io.lynse.engine.vector.graph.scoring.NodeKeys;
import io.lynse.engine.vector.graph.scoring.VectorScorer;
import io.lynse.engine.vector.kernels.RowScoringWarmUp;
import io.lynse.engine.vector.kernels.ScanOptions;
import io.lynse.engine.vector.kernels.SegmentVectors;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * A graph, mapped or in memory, that is ready for searches. Searches reuse their buffers and
 * allocate only their result. Thread-safe. The codes and vectors must stay open during use.
 */
public final class LoadedGraph {

    /** The default beam width, for which {@link #beamFactor} is measured. */
    public static final int BEAM = 64;

    /** C2 compiles a method with a loop after 2,000 calls. */
    private static final int WARM_UP_SEARCHES = 2_500;

    /** The warm-up repeats a few queries, so that it reads few vectors from disk. */
    private static final int WARM_UP_QUERIES = 32;

    private static final Limits WARM_UP_LIMITS = new Limits(BEAM, 10, 0, Integer.MAX_VALUE);

    private final Links links;
    private final GraphVectors vectors;
    private final double beamFactor;
    private final Queue<RerankedSearch> idle =
            new ArrayBlockingQueue<>(2 * Runtime.getRuntime().availableProcessors());
    private volatile boolean searched;

    /**
     * Measures the graph's recall, which takes as long as about 100 scans of the codes in cache.
     *
     * @param checkAborted throws to cancel the work, on any of the threads
     */
    public LoadedGraph(Links links, GraphVectors vectors, int threads, IORunnable checkAborted)
            throws IOException {
        this(links, vectors, BeamCalibration.factor(links, vectors, BEAM, threads, checkAborted));
    }

    /**
     * @param beamFactor the {@link #beamFactor} from an earlier load of the same graph
     */
    public LoadedGraph(Links links, GraphVectors vectors, double beamFactor) {
        this.links = links;
        this.vectors = vectors;
        this.beamFactor = beamFactor;
    }

    /** Returns the least {@link #beamFactor} of a graph of this size. */
    public static double beamFactorMin(int rows) {
        return BeamCalibration.sizeFactor(rows);
    }

    public Links links() {
        return links;
    }

    public GraphVectors vectors() {
        return vectors;
    }

    /** Returns the factor by which the default beam must grow to reach a recall of about 0.95. */
    public double beamFactor() {
        return beamFactor;
    }

    /**
     * The limits of one search.
     *
     * @param beam the number of nodes that the traversal keeps, at least k
     * @param k the number of nodes to return
     * @param tolerance further nodes are returned if they are within this distance of the k-th
     * @param visitsMax the number of visited nodes at which the search gives up
     * @param distanceMax farther nodes may be omitted
     */
    public record Limits(int beam, int k, double tolerance, int visitsMax, float distanceMax) {
        public Limits(int beam, int k, double tolerance, int visitsMax) {
            this(beam, k, tolerance, visitsMax, Float.POSITIVE_INFINITY);
        }

        double roundedDistanceMax() {
            return distanceMax + Math.abs(distanceMax) * VectorScorer.RELATIVE_ERROR + tolerance;
        }
    }

    /**
     * Finds the nearest nodes.
     *
     * @param accepted the nodes that may be returned, or null for all
     * @param unlinked rows outside the graph that compete with the nodes. They do not count toward
     *     k, and they need not be accepted.
     * @return the rows in no particular order, or null if the caller should scan: the search gave
     *     up, or it found only ties
     */
    public int @Nullable [] nearest(
            float[] query, Limits limits, @Nullable Bits accepted, int[] unlinked)
            throws IOException {
        if (!searched) searched = true;
        return search(query, limits, accepted, unlinked);
    }

    private int @Nullable [] search(
            float[] query, Limits limits, @Nullable Bits accepted, int[] unlinked)
            throws IOException {
        if (links.entry() == Links.NONE) return null;
        RerankedSearch search = idle.poll();
        if (search == null) search = new RerankedSearch(links, vectors);
        boolean found = search.search(query, limits, accepted);
        int[] rows = found ? competitive(search, limits, unlinked) : null;
        idle.offer(search);
        return rows;
    }

    /** Searches for some of the graph's own rows, so that the JIT compiles the search. */
    public void warmUp(IORunnable checkAborted) throws IOException {
        var options = new ScanOptions(vectors.metric(), WARM_UP_LIMITS.k);
        warmUp(
                SegmentVectors.of(vectors.values().copy())
                        .map(mapped -> new RowScoringWarmUp(mapped, options)),
                checkAborted);
    }

    /** Warms up only the traversal, which every search needs. */
    public void warmUpTraversal(IORunnable checkAborted) throws IOException {
        warmUp(Optional.empty(), checkAborted);
    }

    /** Stops at the first real search, because such searches compile the code that they need. */
    private void warmUp(Optional<RowScoringWarmUp> scoring, IORunnable checkAborted)
            throws IOException {
        FloatVectorValues values = vectors.values().copy();
        for (int i = 0; i < WARM_UP_SEARCHES && !searched; i++) {
            checkAborted.run();
            int row = links.rows() / WARM_UP_QUERIES * (i % WARM_UP_QUERIES);
            float[] query = values.vectorValue(row);
            int[] found = search(query, WARM_UP_LIMITS, null, new int[0]);
            if (found != null) scoring.ifPresent(kernels -> kernels.run(query, found));
        }
    }

    private static int[] competitive(RerankedSearch search, Limits limits, int[] unlinked)
            throws IOException {
        double bound = Double.POSITIVE_INFINITY;
        if (search.resultCount() >= limits.k) {
            float last = NodeKeys.distance(search.result(limits.k - 1));
            bound = last + Math.abs(last) * VectorScorer.RELATIVE_ERROR + limits.tolerance;
        }
        int count = Math.min(limits.k, search.resultCount());
        while (count < search.resultCount() && !(NodeKeys.distance(search.result(count)) > bound)) {
            count++;
        }
        var rows = new int[count + unlinked.length];
        for (int rank = 0; rank < count; rank++) rows[rank] = NodeKeys.node(search.result(rank));
        for (int row : unlinked) {
            if (!(search.distance(row) > bound)) rows[count++] = row;
        }
        return count == rows.length ? rows : Arrays.copyOf(rows, count);
    }
}
