package io.lynse.engine.codeindex;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.index.hnsw.DerivedGraph;
import io.lynse.engine.index.hnsw.GraphBuilds;
import io.lynse.engine.index.hnsw.GraphSpec;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorPart;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Identifies the graph of a named field. The beam is not part of it, so a change needs no build.
 */
public record GraphKey(IndexedVectors vectors, GraphSpec spec, GraphBuilds builds)
        implements VectorIndexKey<DerivedGraph> {

    /** Returns null if there are too few vectors. */
    @Override
    public @Nullable DerivedGraph build(SegmentView segment, BuildMemory memory)
            throws IOException {
        VectorPart part = vectors.open(segment, memory);
        if (part.size() < rowsMin()) return null;
        var values = new PartVectorValues(part, part.rows().vector(0).length);
        return DerivedGraph.build(values, spec, builds, memory::reserve);
    }

    @Override
    public int rowsMin() {
        return DerivedGraph.ROWS_MIN;
    }

    @Override
    public int rows(DerivedGraph graph) {
        return graph.rows();
    }
}
