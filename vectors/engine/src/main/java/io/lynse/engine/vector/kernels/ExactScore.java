package io.lynse.engine.vector.kernels;

import io.lynse.engine.vector.Distances;
import io.lynse.model.index.Metric;

/**
 * Exact scores in this package use the same additions in the same order as {@link Distances}, so
 * the results are bit-identical on every machine. Double sums of finite floats cannot overflow, but
 * the final float can.
 *
 * <p>This package ranks rows by a <em>distance key</em>, for which lower is better under every
 * metric. For inner product, it is the negated score.
 */
final class ExactScore {

    private ExactScore() {}

    static float distanceKey(Metric metric, float score) {
        return metric.higherIsBetter() ? -score : score;
    }
}
