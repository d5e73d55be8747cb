package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;

/**
 * The worst acceptable score, inclusive, in the metric's own direction. It comes from a range
 * search, or from the best k rows of the segments searched so far. Rows beyond it are pruned at
 * almost no cost.
 *
 * @param score the worst acceptable score, or NaN to accept any score
 */
public record ScoreFloor(double score) {

    public static final ScoreFloor NONE = new ScoreFloor(Double.NaN);

    /** Returns the largest acceptable distance key. See {@link ExactScore}. */
    double maxDistanceKey(Metric metric) {
        if (Double.isNaN(score)) return Double.POSITIVE_INFINITY;
        return metric.higherIsBetter() ? -score : score;
    }
}
