package io.lynse.engine.search;

import io.lynse.model.index.Metric;

import org.apache.lucene.util.BytesRef;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalDouble;
import java.util.PriorityQueue;

/**
 * Collects the best k rows. Ties, including at the k-th position, go to the smaller id, so the
 * result does not depend on the order in which rows are offered. Not thread-safe.
 */
final class TopRows {

    /**
     * @param part the index of the part in the view
     * @param row the row number within the part
     * @param key the encoded row id
     */
    record Hit(float score, int part, int row, BytesRef key) {}

    private final Metric metric;
    private final int k;
    private final OptionalDouble threshold;
    private final Comparator<Hit> bestFirst;
    private final PriorityQueue<Hit> worstFirst;

    /**
     * @param threshold the worst acceptable score. It is compared as float32, so that a client that
     *     passes back a returned score finds that row.
     */
    TopRows(Metric metric, int k, OptionalDouble threshold) {
        this.metric = metric;
        this.k = k;
        this.threshold = threshold;
        this.bestFirst =
                ((Comparator<Hit>) (a, b) -> metric.compareScores(a.score, b.score))
                        .thenComparing(Hit::key);
        this.worstFirst = new PriorityQueue<>(bestFirst.reversed());
    }

    /**
     * Returns the worst score that can still enter the result, or the worst possible infinity if
     * any score can.
     */
    float worstAcceptableScore() {
        if (worstFirst.size() == k) {
            float worst = worstFirst.element().score;
            if (!Float.isNaN(worst)) return worst;
        } else if (threshold.isPresent()) {
            return (float) threshold.getAsDouble();
        }
        return metric.higherIsBetter() ? Float.NEGATIVE_INFINITY : Float.POSITIVE_INFINITY;
    }

    /** Returns whether a row with this score can enter the result. The id decides a tie. */
    boolean admits(float score) {
        if (threshold.isPresent()
                && !(metric.compareScores(score, (float) threshold.getAsDouble()) <= 0)) {
            return false;
        }
        return worstFirst.size() < k
                || metric.compareScores(score, worstFirst.element().score) <= 0;
    }

    /** Adds a row for which {@link #admits} returned true. */
    void offer(Hit row) {
        if (worstFirst.size() < k) {
            worstFirst.add(row);
        } else if (bestFirst.compare(row, worstFirst.element()) < 0) {
            worstFirst.remove();
            worstFirst.add(row);
        }
    }

    List<Hit> bestFirst() {
        var hits = new ArrayList<>(worstFirst);
        hits.sort(bestFirst);
        return hits;
    }
}
