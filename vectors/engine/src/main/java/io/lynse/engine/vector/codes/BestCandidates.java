package io.lynse.engine.vector.codes;

import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.LongHeap;
import org.apache.lucene.util.NumericUtils;

import java.util.Arrays;

/**
 * Collects the rows whose scores are within a tolerance of the k-th best. It keeps ties, because
 * the caller breaks them by id. Higher scores are better.
 */
final class BestCandidates {

    private final int k;
    private final double tolerance;
    private final LongHeap best;
    private int[] rows = new int[64];
    private double[] scores = new double[64];
    private int size;
    private double kthBest;

    /**
     * @param floor the k-th best score that is known from other rows, or negative infinity
     * @param tolerance an upper bound for the rounding error of the difference of two scores
     */
    BestCandidates(int k, double floor, double tolerance) {
        kthBest = floor;
        this.k = k;
        this.tolerance = tolerance;
        best = new LongHeap(k);
    }

    /** Offers a row, which must not have been offered before. */
    void offer(int row, double score) {
        if (score < threshold()) return;
        rows = ArrayUtil.grow(rows, size + 1);
        scores = ArrayUtil.grow(scores, size + 1);
        rows[size] = row;
        scores[size++] = score;
        best.insertWithOverflow(NumericUtils.doubleToSortableLong(score));
        if (best.size() == k) {
            kthBest = Math.max(kthBest, NumericUtils.sortableLongToDouble(best.top()));
        }
    }

    double kthBest() {
        return kthBest;
    }

    /** Returns the lowest score that is still collected. */
    double threshold() {
        return kthBest - tolerance;
    }

    /** Returns the collected rows in ascending order. */
    int[] rows() {
        var found = new int[size];
        int count = 0;
        for (int i = 0; i < size; i++) {
            if (scores[i] >= threshold()) found[count++] = rows[i];
        }
        Arrays.sort(found, 0, count);
        return Arrays.copyOf(found, count);
    }
}
