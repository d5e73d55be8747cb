package io.lynse.engine.segment;

import org.apache.lucene.index.FloatVectorValues;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Caches the Euclidean norms of a segment's vectors, computed on first use. Vectors are immutable,
 * so all readers of a segment share the cache, which takes four bytes per row. Norms are rounded to
 * float32, but a non-zero vector never gets norm 0.
 */
public final class SegmentNorms {

    private volatile float @Nullable [] norms;
    private float largest;

    /** Returns whether the norms have been computed. */
    boolean isComputed() {
        return norms != null;
    }

    /** Returns one norm per document. */
    public synchronized float[] of(LuceneSegment segment) throws IOException {
        float[] cached = norms;
        if (cached != null) return cached;
        FloatVectorValues values = LuceneSegment.vectorValues(segment.reader());
        var computed = new float[segment.size()];
        for (int doc = 0; doc < computed.length; doc++) {
            computed[doc] = norm(values.vectorValue(doc));
            largest = Math.max(largest, computed[doc]);
        }
        norms = computed;
        return computed;
    }

    /** Returns the largest norm of any document, including masked ones. */
    public synchronized float largest(LuceneSegment segment) throws IOException {
        of(segment);
        return largest;
    }

    /** Returns the Euclidean norm of a vector. */
    public static float norm(float[] vector) {
        double even = 0;
        double odd = 0;
        int i = 0;
        for (; i + 1 < vector.length; i += 2) {
            even += (double) vector[i] * vector[i];
            odd += (double) vector[i + 1] * vector[i + 1];
        }
        if (i < vector.length) even += (double) vector[i] * vector[i];
        double squares = even + odd;
        return squares == 0 ? 0 : Math.max((float) Math.sqrt(squares), Float.MIN_VALUE);
    }
}
