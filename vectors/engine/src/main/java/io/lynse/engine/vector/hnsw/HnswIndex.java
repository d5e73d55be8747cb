package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.graph.LoadedGraph;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

/**
 * The graph index requested for a collection, by an HNSW or a DiskANN mode. Parameter names match
 * LynseDB. So do the defaults, unless they are too low for a recall of 0.95.
 *
 * @param beam the minimum number of candidates that a search keeps, or {@link #AUTOMATIC}. The
 *     request's k and nprobe can raise it.
 */
public record HnswIndex(GraphSpec graph, int beam) {

    /** The beam of an index without {@code ef_search}. It depends on k and on the data. */
    static final int AUTOMATIC = 0;

    public static final int M = 16;
    static final int EF_CONSTRUCTION = 128;
    static final float ALPHA = 1.2f;

    /** Returns the index for a mode, or null if there is no mode or the mode has no graph. */
    public static @Nullable HnswIndex of(@Nullable IndexMode mode, IndexParameters parameters) {
        if (mode == null || !mode.usesGraph()) return null;
        if (mode.family() == IndexMode.Family.DISKANN) {
            return new HnswIndex(diskAnn(mode.metric(), parameters), AUTOMATIC);
        }
        int m = parameters.intValue(IndexParameter.M, M);
        int efConstruction = parameters.intValue(IndexParameter.EF_CONSTRUCTION, EF_CONSTRUCTION);
        // MAX_LEVEL is ignored, because fewer levels would only make searches slower.
        return new HnswIndex(
                new GraphSpec(mode.metric(), m, efConstruction),
                parameters.intValue(IndexParameter.EF_SEARCH, AUTOMATIC));
    }

    /**
     * Returns the number of candidates that a search keeps.
     *
     * @param requested the request's nprobe, or 0
     * @param factor see {@link SegmentGraph#beamFactor}
     */
    public int width(int k, int requested, double factor) {
        int least = beam != AUTOMATIC ? beam : (int) (factor * Math.max(LoadedGraph.BEAM, 2.0 * k));
        return Math.max(k, Math.max(requested, least));
    }

    /** Returns whether neither the index nor the request's nprobe sets a beam. */
    public boolean isAutomatic(int requested) {
        return beam == AUTOMATIC && requested == 0;
    }

    /** Values beyond the limits of the graph are lowered, because DiskANN modes accept them. */
    private static GraphSpec diskAnn(Metric metric, IndexParameters parameters) {
        int cap = parameters.intValue(IndexParameter.MAX_DEGREE, Integer.MAX_VALUE);
        int degree = Math.min(cap, parameters.intValue(IndexParameter.R, 2 * M));
        int candidates = parameters.intValue(IndexParameter.L, EF_CONSTRUCTION);
        return new GraphSpec(
                metric,
                Math.clamp(degree / 2, 1, GraphSpec.M_MAX),
                Math.min(candidates, GraphSpec.EF_CONSTRUCTION_MAX),
                parameters.values().getOrDefault(IndexParameter.ALPHA, ALPHA).floatValue());
    }
}
