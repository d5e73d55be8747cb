package io.lynse.engine.vector;

import io.lynse.model.index.Metric;
import io.lynse.model.score.Similarity;

/**
 * The reference implementations of the metrics, in float64. They define the scores that searches
 * return. The fast scans only select the candidates that are scored here. All functions are pure
 * and require two vectors of equal length with finite components.
 */
public final class Distances {

    /** The mean radius of the Earth in metres (IUGG). */
    private static final double EARTH_RADIUS_METRES = 6_371_008.8;

    public static final float BIT_THRESHOLD = 0.5f;

    private Distances() {}

    /**
     * Computes the score of two vectors under one metric. Returns NaN if the score is undefined.
     */
    @FunctionalInterface
    public interface Distance {
        double between(float[] a, float[] b);
    }

    public static Distance of(Metric metric) {
        return switch (metric) {
            case IP -> Similarity::innerProduct;
            case L2 -> Similarity::squaredDistance;
            case COSINE -> Distances::cosine;
            case HAMMING -> Distances::hamming;
            case JACCARD, TANIMOTO -> Distances::jaccard;
            case DICE -> Distances::dice;
            case L1 -> Similarity::manhattanDistance;
            case CHEBYSHEV -> Distances::chebyshev;
            case CANBERRA -> Distances::canberra;
            case BRAY_CURTIS -> Distances::brayCurtis;
            case HAVERSINE -> Distances::haversine;
            case CORRELATION -> Distances::correlation;
            case HELLINGER -> Distances::hellinger;
            case WASSERSTEIN -> Distances::wasserstein;
            case JENSEN_SHANNON -> Distances::jensenShannon;
        };
    }

    /** Returns 1 minus the cosine similarity. The similarity to a zero vector is 0. */
    static double cosine(float[] a, float[] b) {
        return cosineDistance(
                Similarity.innerProduct(a, b),
                Similarity.innerProduct(a, a),
                Similarity.innerProduct(b, b));
    }

    /**
     * Returns the cosine distance, from 0 to 2, given the inner product and the squared norms of
     * two vectors. Equal vectors get exactly 0. For other parallel vectors, rounding can push the
     * quotient beyond 1, so it is clamped.
     */
    public static double cosineDistance(
            double innerProduct, double squaredNormA, double squaredNormB) {
        double squares = squaredNormA * squaredNormB;
        return squares == 0 ? 1 : Math.clamp(1 - innerProduct / Math.sqrt(squares), 0, 2);
    }

    static double hamming(float[] a, float[] b) {
        int differing = 0;
        for (int i = 0; i < a.length; i++) {
            if (a[i] > BIT_THRESHOLD != b[i] > BIT_THRESHOLD) differing++;
        }
        return differing;
    }

    /** Returns the Jaccard distance, which is 0 for two empty sets. */
    static double jaccard(float[] a, float[] b) {
        int both = 0;
        int either = 0;
        for (int i = 0; i < a.length; i++) {
            boolean inA = a[i] > BIT_THRESHOLD;
            boolean inB = b[i] > BIT_THRESHOLD;
            if (inA && inB) both++;
            if (inA || inB) either++;
        }
        return either == 0 ? 0 : 1 - (double) both / either;
    }

    /** Returns the Dice distance, which is 0 for two empty sets. */
    static double dice(float[] a, float[] b) {
        int both = 0;
        int members = 0;
        for (int i = 0; i < a.length; i++) {
            boolean inA = a[i] > BIT_THRESHOLD;
            boolean inB = b[i] > BIT_THRESHOLD;
            if (inA && inB) both++;
            members += (inA ? 1 : 0) + (inB ? 1 : 0);
        }
        return members == 0 ? 0 : 1 - 2.0 * both / members;
    }

    static double chebyshev(float[] a, float[] b) {
        double largest = 0;
        for (int i = 0; i < a.length; i++) {
            largest = Math.max(largest, Math.abs((double) a[i] - b[i]));
        }
        return largest;
    }

    /** Returns the Canberra distance. A 0/0 term counts as 0. */
    static double canberra(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            double size = Math.abs((double) a[i]) + Math.abs((double) b[i]);
            if (size != 0) sum += Math.abs((double) a[i] - b[i]) / size;
        }
        return sum;
    }

    /**
     * Returns the Bray-Curtis dissimilarity, treating 0/0 as 0. With negative components, the
     * result is unbounded and can be infinite.
     */
    static double brayCurtis(float[] a, float[] b) {
        double differences = 0;
        double sums = 0;
        for (int i = 0; i < a.length; i++) {
            differences += Math.abs((double) a[i] - b[i]);
            sums += Math.abs((double) a[i] + b[i]);
        }
        return differences == 0 && sums == 0 ? 0 : differences / sums;
    }

    /**
     * Returns the great-circle distance in metres between two [longitude, latitude] points in
     * degrees. Returns NaN if a coordinate is out of range or the dimension is not 2.
     */
    static double haversine(float[] a, float[] b) {
        if (a.length != 2 || !isValidCoordinate(a) || !isValidCoordinate(b)) return Double.NaN;
        double latitudes = Math.sin(Math.toRadians((double) b[1] - a[1]) / 2);
        double longitudes = Math.sin(Math.toRadians((double) b[0] - a[0]) / 2);
        double chord =
                latitudes * latitudes
                        + Math.cos(Math.toRadians(a[1]))
                                * Math.cos(Math.toRadians(b[1]))
                                * longitudes
                                * longitudes;
        return 2 * EARTH_RADIUS_METRES * Math.asin(Math.sqrt(Math.min(1, chord)));
    }

    private static boolean isValidCoordinate(float[] point) {
        return Math.abs(point[0]) <= 180 && Math.abs(point[1]) <= 90;
    }

    /** Returns 1 minus the Pearson correlation. The correlation with a constant vector is 0. */
    static double correlation(float[] a, float[] b) {
        double meanA = sum(a) / a.length;
        double meanB = sum(b) / b.length;
        double products = 0;
        double squaresA = 0;
        double squaresB = 0;
        for (int i = 0; i < a.length; i++) {
            double x = a[i] - meanA;
            double y = b[i] - meanB;
            products += x * y;
            squaresA += x * x;
            squaresB += y * y;
        }
        return cosineDistance(products, squaresA, squaresB);
    }

    /**
     * Returns the Hellinger distance of the vectors normalized to sum to 1. The result is 1 if
     * either vector is zero, and NaN if a component is negative.
     */
    static double hellinger(float[] a, float[] b) {
        if (hasNegative(a) || hasNegative(b)) return Double.NaN;
        double sumA = sum(a);
        double sumB = sum(b);
        if (sumA == 0 || sumB == 0) return 1;
        double shared = 0;
        for (int i = 0; i < a.length; i++) shared += Math.sqrt(a[i] / sumA * (b[i] / sumB));
        return Math.sqrt(Math.max(0, 1 - shared));
    }

    /**
     * Returns the earth mover's distance for ordered bins at unit spacing, without normalization.
     * This is the sum of the absolute differences of the cumulative sums.
     */
    static double wasserstein(float[] a, float[] b) {
        double running = 0;
        double moved = 0;
        for (int i = 0; i < a.length; i++) {
            running += (double) a[i] - b[i];
            moved += Math.abs(running);
        }
        return moved;
    }

    /**
     * Returns the square root of the Jensen-Shannon divergence (natural logarithm) of the vectors
     * normalized to sum to 1. A zero vector counts as disjoint from every vector. The result is NaN
     * if a component is negative.
     */
    static double jensenShannon(float[] a, float[] b) {
        if (hasNegative(a) || hasNegative(b)) return Double.NaN;
        double sumA = sum(a);
        double sumB = sum(b);
        if (sumA == 0 || sumB == 0) return Math.sqrt(Math.log(2));
        double divergence = 0;
        for (int i = 0; i < a.length; i++) {
            double p = a[i] / sumA;
            double q = b[i] / sumB;
            double middle = (p + q) / 2;
            if (p > 0) divergence += p * Math.log(p / middle) / 2;
            if (q > 0) divergence += q * Math.log(q / middle) / 2;
        }
        return Math.sqrt(Math.max(0, divergence));
    }

    private static boolean hasNegative(float[] vector) {
        for (float element : vector) {
            if (element < 0) return true;
        }
        return false;
    }

    private static double sum(float[] vector) {
        double sum = 0;
        for (float element : vector) sum += element;
        return sum;
    }
}
