package io.lynse.engine.segment;

import org.apache.lucene.util.BytesRef;

import java.io.IOException;

/**
 * Reads individual rows of one {@code VectorPart}. Ascending order is fastest. Not thread-safe, and
 * the view must stay retained during use.
 */
public interface VectorRows {

    /**
     * Returns the row's id as a {@link io.lynse.engine.row.RowKey}. The result is valid until the
     * next call.
     */
    BytesRef key(int row) throws IOException;

    /** Returns the row's vector. The array is valid until the next call. */
    float[] vector(int row) throws IOException;
}
