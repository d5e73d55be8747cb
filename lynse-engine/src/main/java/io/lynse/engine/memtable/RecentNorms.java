package io.lynse.engine.memtable;

import java.util.Arrays;

/** Caches the Euclidean norms of a memtable's vectors. Each norm is computed once, by the first search that needs it. Thread-safe. */
final class RecentNorms {

    private float[] norms = new float[0];
    private int known;
    private float largest;

    /** Returns the norms of all vectors in the snapshot. The array may also contain those of later vectors. */
    synchronized float[] of(RecentSnapshot snapshot, int dimension) {
        int wanted = snapshot.vectors();
        if (known < wanted) {
            if (norms.length < wanted) norms = Arrays.copyOf(norms, Math.max(wanted, 2 * norms.length));
            var vector = new float[dimension];
            for (int i = known; i < wanted; i++) {
                snapshot.copyRow(i, vector);
                norms[i] = SegmentNorms.norm(vector);
                largest = Math.max(largest, norms[i]);
            }
            known = wanted;
        }
        return norms;
    }

    synchronized float largest(RecentSnapshot snapshot, int dimension) {
        of(snapshot, dimension);
        return largest;
    }
}
