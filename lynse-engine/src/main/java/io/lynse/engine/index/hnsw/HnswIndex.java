package io.lynse.engine.index.hnsw;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;

import org.jspecify.annotations.Nullable;

/**
 * The HNSW index requested for a collection. Parameter names and defaults match LynseDB, except for
 * the default beam width.
 *
 * @param beam the minimum number of candidates that a search keeps. The request's k and nprobe can
 *     raise it.
 */
public record HnswIndex(GraphSpec graph, int beam) {

    static final int M = 16;
    static final int EF_CONSTRUCTION = 128;

    /**
     * The default beam width. On 61,436 real embeddings of 384 dimensions, recall@10 is 0.951 at
     * 32, 0.971 at 50 (LynseDB's default), 0.979 at 64 and 0.986 at 100.
     */
    static final int BEAM = 64;

    /**
     * Returns the index for a mode, or null if there is no mode or the engine serves it with exact
     * search.
     */
    public static @Nullable HnswIndex of(@Nullable IndexMode mode, IndexParameters parameters) {
        if (mode == null || !mode.usesGraph()) return null;
        int m = parameters.intValue(IndexParameter.M, M);
        int efConstruction = parameters.intValue(IndexParameter.EF_CONSTRUCTION, EF_CONSTRUCTION);
        // MAX_LEVEL is ignored, because Lucene does not limit the number of levels.
        return new HnswIndex(
                new GraphSpec(mode.metric(), m, efConstruction),
                parameters.intValue(IndexParameter.EF_SEARCH, BEAM));
    }
}
