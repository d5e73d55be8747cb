package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * Like {@link LoadedGraph}, but each search supplies the full vectors. The graph can therefore
 * outlive the reader that it was built from. Thread-safe. The codes must stay open during use.
 */
public final class DetachedGraph {

    private final Links links;
    private final Metric metric;
    private final @Nullable GraphCodes codes;
    private final double beamFactor;
    private final Queue<BeamSearch> idle =
            new ArrayBlockingQueue<>(2 * Runtime.getRuntime().availableProcessors());

    /**
     * Measures the graph's recall, and keeps only the metric and the codes of the vectors.
     *
     * @param checkAborted throws to cancel the work
     */
    public DetachedGraph(Links links, GraphVectors vectors, IORunnable checkAborted)
            throws IOException {
        this.links = links;
        metric = vectors.metric();
        codes = vectors.codes();
        beamFactor = BeamCalibration.factor(links, vectors, LoadedGraph.BEAM, 1, checkAborted);
    }

    /** See {@link LoadedGraph#beamFactor}. */
    public double beamFactor() {
        return beamFactor;
    }

    /**
     * See {@link LoadedGraph#nearest}.
     *
     * @param values the vectors that the graph was built from
     */
    public int @Nullable [] nearest(
            FloatVectorValues values,
            float[] query,
            LoadedGraph.Limits limits,
            @Nullable Bits accepted,
            int[] unlinked)
            throws IOException {
        if (links.entry() == Links.NONE) return null;
        BeamSearch traversal = idle.poll();
        if (traversal == null) traversal = new BeamSearch(links);
        var search = new RerankedSearch(traversal, new GraphVectors(values, metric, codes));
        boolean found =
                search.search(query, limits.beam(), limits.k(), accepted, limits.visitsMax());
        int[] rows = found ? LoadedGraph.competitive(search, limits, unlinked) : null;
        idle.offer(traversal);
        return rows;
    }
}
