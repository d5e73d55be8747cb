package io.lynse.engine.vector.kernels;

import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

import java.util.BitSet;

/**
 * Selects the rows of a segment that a search may return, such as live rows or filter matches. It
 * is called concurrently, and only for a few rows per scan.
 */
@FunctionalInterface
public interface AcceptRows {

    AcceptRows ALL = row -> true;

    /**
     * @param row the zero-based row ordinal
     */
    boolean accepts(int row);

    /**
     * @param bits one bit per ordinal, as returned by {@code KnnVectorValues.getAcceptOrds}, or
     *     null to accept all rows
     */
    static AcceptRows of(@Nullable Bits bits) {
        return bits == null ? ALL : bits::get;
    }

    /**
     * @param bits the accepted rows, which must not change while in use
     */
    static AcceptRows of(BitSet bits) {
        return bits::get;
    }
}
