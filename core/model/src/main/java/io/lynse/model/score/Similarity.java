package io.lynse.model.score;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.index.Metric;

/**
 * Compares two vectors in float64, with the same result on every machine. A higher similarity is
 * always closer. Dense vectors are summed in the order of the engine's distances, so that rescoring
 * a hit of a search gives the score of that search.
 */
public final class Similarity {
    private Similarity() {}

    /**
     * Returns the inner product, the cosine, or the negated L1 or squared L2 distance of two
     * vectors of one dimension. The cosine with a zero vector is 0.
     */
    public static float between(Metric metric, float[] a, float[] b) {
        return VectorScorer.finite(
                switch (metric) {
                    case IP -> innerProduct(a, b);
                    case COSINE -> 1 - (float) cosineDistance(a, b);
                    case L2 -> -squaredDistance(a, b);
                    case L1 -> -manhattanDistance(a, b);
                    default -> throw new IllegalArgumentException("no similarity for " + metric);
                });
    }

    /**
     * Returns the inner product of two sparse vectors.
     *
     * @param ifDisjoint the result if the vectors share no index
     */
    public static float between(SparseVector a, SparseVector b, float ifDisjoint) {
        boolean overlaps = false;
        double sum = 0;
        int i = 0;
        int j = 0;
        while (i < a.size() && j < b.size()) {
            if (a.index(i) < b.index(j)) {
                i++;
            } else if (a.index(i) > b.index(j)) {
                j++;
            } else {
                overlaps = true;
                sum += (double) a.value(i++) * b.value(j++);
            }
        }
        return overlaps ? VectorScorer.finite(sum) : ifDisjoint;
    }

    public static double innerProduct(float[] a, float[] b) {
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

    /** Computes three inner products in one pass, which takes about as long as one. */
    private static double cosineDistance(float[] a, float[] b) {
        double evenProducts = 0;
        double oddProducts = 0;
        double evenA = 0;
        double oddA = 0;
        double evenB = 0;
        double oddB = 0;
        for (int i = 0; i < a.length; i += 2) {
            evenProducts += (double) a[i] * b[i];
            evenA += (double) a[i] * a[i];
            evenB += (double) b[i] * b[i];
            if (i + 1 == a.length) break;
            oddProducts += (double) a[i + 1] * b[i + 1];
            oddA += (double) a[i + 1] * a[i + 1];
            oddB += (double) b[i + 1] * b[i + 1];
        }
        double squares = (evenA + oddA) * (evenB + oddB);
        if (squares == 0) return 1;
        return Math.clamp(1 - (evenProducts + oddProducts) / Math.sqrt(squares), 0, 2);
    }

    public static double squaredDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            double difference = (double) a[i] - b[i];
            sum += difference * difference;
        }
        return sum;
    }

    public static double manhattanDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += Math.abs((double) a[i] - b[i]);
        return sum;
    }
}
