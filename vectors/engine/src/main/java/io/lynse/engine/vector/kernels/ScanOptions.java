package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;

/**
 * The parameters of one scan.
 *
 * @param metric inner product, squared L2 distance or cosine distance
 * @param k the maximum number of rows, at least 0. {@code Integer.MAX_VALUE} with a floor gives an
 *     unlimited range search.
 * @param ties orders rows with equal scores, including at the k-th position
 */
public record ScanOptions(
        Metric metric, int k, AcceptRows accept, ScoreFloor scoreFloor, TieOrder ties) {

    public ScanOptions {
        if (!supports(metric)) throw new IllegalArgumentException("no kernel for metric " + metric);
        if (k < 0) throw new IllegalArgumentException("k must not be negative: " + k);
    }

    public ScanOptions(Metric metric, int k) {
        this(metric, k, AcceptRows.ALL, ScoreFloor.NONE, TieOrder.ORDINALS);
    }

    /** Returns whether the kernels support the metric. */
    public static boolean supports(Metric metric) {
        return metric == Metric.IP || metric == Metric.L2 || metric == Metric.COSINE;
    }

    public ScanOptions accept(AcceptRows rows) {
        return new ScanOptions(metric, k, rows, scoreFloor, ties);
    }

    public ScanOptions scoreFloor(ScoreFloor worst) {
        return new ScanOptions(metric, k, accept, worst, ties);
    }

    public ScanOptions ties(TieOrder order) {
        return new ScanOptions(metric, k, accept, scoreFloor, order);
    }
}
