package io.lynse.engine.codeindex;

import io.lynse.engine.memtable.VectorPart;
import io.lynse.engine.memtable.VectorRows;

import org.apache.lucene.index.FloatVectorValues;

import java.io.IOException;

/** Presents the vectors of a part to the graph code. Each thread needs its own {@link #copy}. */
public final class PartVectorValues extends FloatVectorValues {

    private final VectorPart part;
    private final VectorRows rows;
    private final int dimension;

    public PartVectorValues(VectorPart part, int dimension) {
        this.part = part;
        this.rows = part.rows();
        this.dimension = dimension;
    }

    @Override
    public int dimension() {
        return dimension;
    }

    @Override
    public int size() {
        return part.size();
    }

    @Override
    public float[] vectorValue(int row) throws IOException {
        return rows.vector(row);
    }

    @Override
    public PartVectorValues copy() {
        return new PartVectorValues(part, dimension);
    }
}
