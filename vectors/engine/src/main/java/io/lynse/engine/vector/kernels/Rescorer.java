package io.lynse.engine.vector.kernels;

import io.lynse.engine.vector.Distances;
import io.lynse.model.index.Metric;
import io.lynse.model.score.Similarity;

/**
 * Computes exact scores of selected rows for one query. The additions for one row form a dependency
 * chain that must not be reordered (see {@link ExactScore}), so four rows are scored at a time to
 * keep the CPU's adders busy. Rows are first copied to the heap, so that the loops see only one
 * kind of memory and are compiled once.
 */
final class Rescorer {

    private static final int BLOCK = 4;

    private final SegmentVectors vectors;
    private final Metric metric;
    private final float[] query;
    private final double querySquares;
    private final BestRows best;
    private final double maxKey;

    private final float[][] block;
    private final int[] pending = new int[BLOCK];
    private final double[] sums = new double[BLOCK];
    private final double[] squares = new double[BLOCK];
    private final ScanPacer pacer;
    private int count;

    Rescorer(SegmentVectors vectors, float[] query, ScanOptions options) {
        this.vectors = vectors;
        this.metric = options.metric();
        this.query = query;
        this.querySquares = metric == Metric.COSINE ? Similarity.innerProduct(query, query) : 0;
        this.best = new BestRows(options.k(), options.ties());
        this.maxKey = options.scoreFloor().maxDistanceKey(metric);
        this.block = new float[BLOCK][vectors.dimension()];
        this.pacer = new ScanPacer(vectors.dimension());
    }

    /** Queues a row. It is scored no later than the next {@link #flush}. */
    void add(int row) {
        vectors.copyRow(row, block[count]);
        pending[count++] = row;
        if (count == BLOCK) flush();
    }

    void flush() {
        if (count == 0) return;
        pacer.spend(count);
        float[] a = block[0];
        float[] b = block[1];
        float[] c = block[2];
        float[] d = block[3];
        switch (metric) {
            case L2 -> distances(query, a, b, c, d, sums);
            case COSINE -> {
                dots(query, a, b, c, d, sums);
                squares(a, b, c, d, squares);
            }
            default -> dots(query, a, b, c, d, sums);
        }
        for (int i = 0; i < count; i++) {
            double score =
                    metric == Metric.COSINE
                            ? Distances.cosineDistance(sums[i], querySquares, squares[i])
                            : sums[i];
            float key = ExactScore.distanceKey(metric, (float) score);
            if (key <= maxKey) best.offer(key, pending[i]);
        }
        count = 0;
    }

    /** Returns the distance key above which no further row can change the result. */
    double limit() {
        return Math.min(maxKey, best.limit());
    }

    SegmentHits best() {
        flush();
        return best.drain(metric);
    }

    private static void dots(
            float[] query, float[] a, float[] b, float[] c, float[] d, double[] sums) {
        pairOfDots(query, a, query, b, sums, 0);
        pairOfDots(query, c, query, d, sums, 2);
    }

    private static void squares(float[] a, float[] b, float[] c, float[] d, double[] sums) {
        pairOfDots(a, a, b, b, sums, 0);
        pairOfDots(c, c, d, d, sums, 2);
    }

    /**
     * Sums even and odd components separately, like {@link Similarity#innerProduct}. Two rows give
     * four independent chains.
     */
    private static void pairOfDots(
            float[] a, float[] x, float[] b, float[] y, double[] sums, int outOffset) {
        double evenX = 0;
        double oddX = 0;
        double evenY = 0;
        double oddY = 0;
        int i = 0;
        for (; i + 1 < a.length; i += 2) {
            evenX += (double) a[i] * x[i];
            oddX += (double) a[i + 1] * x[i + 1];
            evenY += (double) b[i] * y[i];
            oddY += (double) b[i + 1] * y[i + 1];
        }
        if (i < a.length) {
            evenX += (double) a[i] * x[i];
            evenY += (double) b[i] * y[i];
        }
        sums[outOffset] = evenX + oddX;
        sums[outOffset + 1] = evenY + oddY;
    }

    private static void distances(
            float[] query, float[] a, float[] b, float[] c, float[] d, double[] sums) {
        double sumA = 0;
        double sumB = 0;
        double sumC = 0;
        double sumD = 0;
        for (int i = 0; i < query.length; i++) {
            double q = query[i];
            double deltaA = q - a[i];
            double deltaB = q - b[i];
            double deltaC = q - c[i];
            double deltaD = q - d[i];
            sumA += deltaA * deltaA;
            sumB += deltaB * deltaB;
            sumC += deltaC * deltaC;
            sumD += deltaD * deltaD;
        }
        sums[0] = sumA;
        sums[1] = sumB;
        sums[2] = sumC;
        sums[3] = sumD;
    }
}
