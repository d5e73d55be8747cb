package io.lynse.engine.vector.hnsw.codec;

import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.GraphBuilds;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

/**
 * The {@link VectorsFormat} for float16 collections. It has a distinct name, so that float16
 * vectors are never read as float32.
 */
public final class HalfVectorsFormat extends VectorsFormat {

    /**
     * Must never change: it appears in file names, and Lucene looks it up when it opens a segment.
     */
    private static final String NAME = "LynseHalfVectors";

    /** Creates a read-only instance. Called by Lucene's service loader. */
    public HalfVectorsFormat() {
        this(null, new GraphBuildCounter());
    }

    HalfVectorsFormat(@Nullable GraphBuilds builds, GraphBuildCounter buildCounter) {
        super(NAME, ElementType.FLOAT16, builds, buildCounter);
    }
}
