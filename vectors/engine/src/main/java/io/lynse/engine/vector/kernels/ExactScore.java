package io.lynse.engine.vector.kernels;

import io.lynse.engine.vector.Distances;
import io.lynse.model.index.Metric;

/**
 * Building blocks for exact scores. They perform the same additions in the same order as {@link
 * Distances}, so the results are bit-identical on every machine. Double sums of finite floats
 * cannot overflow, but the final float can.
 *
 * <p>This package ranks rows by a <em>distance key</em>, for which lower is better under every
 * metric. For inner product, it is the negated score.
 */
final class ExactScore {

    private ExactScore() {}

    static double dot(float[] a, float[] b) {
        double even = 0;
        double odd = 0;
        int i = 0;
        for (; i + 1 < a.length; i += 2) {
            even += (double) a[i] * b[i];
            odd += (double) a[i + 1] * b[i + 1];
        }
        if (i < a.length) even += (double) a[i] * b[i];
        return even + odd;
    }

    static float distanceKey(Metric metric, float score) {
        return metric.higherIsBetter() ? -score : score;
    }
}
