package io.lynse.engine.view;

import io.lynse.engine.segment.VectorBlock;
import io.lynse.engine.segment.VectorRows;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/**
 * Vectors of one dimension that a search can scan: the main vectors of a {@link ViewPart}, or the
 * vectors of a named field in a segment. Rows are numbered from 0, and each has a vector.
 * Thread-safe.
 */
public interface VectorPart {

    /** Returns the number of rows, including masked ones. */
    int size();

    /** Returns whether the row is neither obsolete nor tombstoned. */
    boolean isLive(int row);

    /** Returns the storage type of the vector components. */
    ElementType elements();

    /**
     * Returns all vectors in row order, or null if they are not directly addressable. In that case,
     * read them with {@link #rows}.
     */
    @Nullable List<VectorBlock> vectorBlocks();

    /** Returns a reader for the keys and vectors of individual rows. */
    VectorRows rows();

    /** Adds the rows of a scan that bypasses {@link #rows} to {@link ReadView#segmentReads}. */
    default void countReads(int rows) {}

    /**
     * Returns the Euclidean norm of each vector, rounded as by {@code SegmentNorms.norm}. The array
     * may be longer than the part.
     */
    float[] norms() throws IOException;

    /** Returns an upper bound for the norms of all vectors. */
    float largestNorm() throws IOException;

    /** Returns whether every row is known to be live. */
    default boolean isAllLive() {
        return false;
    }

    /** Returns an upper bound for the number of live rows. */
    default int maxLiveRows() {
        return size();
    }

    /** Returns the graph of these vectors for a metric, or null if none is ready. */
    default @Nullable SegmentGraph graph(Metric metric) {
        return null;
    }

    /** Returns the segment that stores the vectors, or null for a memtable. */
    default @Nullable SegmentView segment() {
        return null;
    }
}
