package io.lynse.engine.memtable;

import io.lynse.engine.segment.SegmentNorms;

import java.util.Arrays;

/**
 * Caches the Euclidean norms of a memtable's vectors. Each norm is computed once, by the first
 * search that needs it. Thread-safe.
 */
public final class MemtableNorms {

    private float[] norms = new float[0];
    private int computed;
    private float largest;

    /**
     * Returns the norms of all vectors in the state. The array may also contain those of later
     * vectors.
     */
    public synchronized float[] of(MemtableState state, int dimension) {
        int required = state.vectors();
        if (computed < required) {
            if (norms.length < required) {
                norms = Arrays.copyOf(norms, Math.max(required, 2 * norms.length));
            }
            var vector = new float[dimension];
            for (int i = computed; i < required; i++) {
                state.copyRow(i, vector);
                norms[i] = SegmentNorms.norm(vector);
                largest = Math.max(largest, norms[i]);
            }
            computed = required;
        }
        return norms;
    }

    public synchronized float largest(MemtableState state, int dimension) {
        of(state, dimension);
        return largest;
    }
}
