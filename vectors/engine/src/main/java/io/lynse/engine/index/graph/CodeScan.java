package io.lynse.engine.index.graph;

import io.lynse.engine.index.kernels.ScanPacer;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.LongHeap;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/**
 * Narrows an exact search of selected rows with the codes of a graph, because the full vectors may
 * be on disk. The first pass keeps the rows with the lowest bounds for their distance. The second
 * reads their full vectors in that order, until no other row can be among the best k.
 */
public final class CodeScan {

    private static final int BATCH = 64;

    /** The first pass keeps this many rows in addition to twice k. */
    private static final int SPARE_ROWS = 512;

    /** The effect of float32 rounding on a cosine distance. */
    private static final double COSINE_ROUNDING = 1e-6;

    /** With a norm beyond this factor of 1, a float32 distance can overflow or underflow. */
    private static final double SAFE_RANGE = 1e15;

    private final GraphVectors vectors;
    private final GraphCodes codes;
    private final float[] query;
    private final double queryNorm;
    private final double centerNorm;

    private CodeScan(GraphVectors vectors, GraphCodes codes, float[] query) {
        this.vectors = vectors;
        this.codes = codes;
        this.query = query;
        queryNorm = Math.sqrt(GraphCodes.dot(query, query));
        centerNorm = Math.sqrt(GraphCodes.dot(codes.center(), codes.center()));
    }

    /**
     * Returns rows in ascending order that include the best k and their ties, or null if the codes
     * cannot exclude enough rows.
     *
     * @param nextRow returns the first selected row at or after its argument, or -1
     * @param worstScore rows with a worse score may be omitted
     */
    public static int @Nullable [] candidates(
            GraphVectors vectors, IntUnaryOperator nextRow, float[] query, int k, float worstScore)
            throws IOException {
        if (vectors.codes() == null) return null;
        var scan = new CodeScan(vectors, vectors.codes(), query);
        if (!isSafe(scan.queryNorm)) return null;
        float limit = vectors.metric().higherIsBetter() ? -worstScore : worstScore;
        int capacity = 2 * k + SPARE_ROWS;
        int[] rows = scan.rerank(scan.lowestBounds(nextRow, capacity, limit), k);
        return rows.length == capacity ? null : rows;
    }

    /** Returns the keys of the rows with the lowest bounds, in ascending order. */
    private long[] lowestBounds(IntUnaryOperator nextRow, int capacity, float limit)
            throws IOException {
        NodeScorer scorer = vectors.newFastScorer();
        scorer.fromQuery(query);
        var lowest = new LongHeap(capacity);
        var batch = new int[BATCH];
        var estimates = new float[BATCH];
        var pacer = new ScanPacer(query.length);
        for (int row = nextRow.applyAsInt(0); row >= 0; ) {
            int count = 0;
            for (; row >= 0 && count < BATCH; row = nextRow.applyAsInt(row + 1))
                batch[count++] = row;
            pacer.spend(count);
            scorer.distances(batch, count, estimates);
            for (int i = 0; i < count; i++) {
                float bound = withRounding(batch[i], scorer.lowerBound(batch[i], estimates[i]));
                if (!(bound > limit)) lowest.insertWithOverflow(~BeamSearch.key(bound, batch[i]));
            }
        }
        var keys = new long[lowest.size()];
        for (int i = keys.length - 1; i >= 0; i--) keys[i] = ~lowest.pop();
        return keys;
    }

    /**
     * Lowers a bound by the rounding errors of its terms and of the distance of the full vector.
     */
    private float withRounding(int row, float bound) {
        if (!Float.isFinite(bound) || !isSafe(codes.inverseNorm(row)))
            return Float.NEGATIVE_INFINITY;
        double radius = codes.radius(row);
        double terms =
                vectors.metric() == Metric.IP ? queryNorm * (radius + centerNorm) : radius * radius;
        double error = 2 * VectorScorer.RELATIVE_ERROR * (Math.abs(bound) + terms);
        return (float) (bound - error - (vectors.metric() == Metric.COSINE ? COSINE_ROUNDING : 0));
    }

    private int[] rerank(long[] bounds, int k) throws IOException {
        VectorScorer scorer = vectors.newPreciseScorer();
        scorer.fromQuery(query);
        var best = new LongHeap(k);
        int count = 0;
        for (; count < bounds.length; count++) {
            if (count >= k && BeamSearch.distance(bounds[count]) > BeamSearch.distance(~best.top()))
                break;
            int row = BeamSearch.node(bounds[count]);
            best.insertWithOverflow(~BeamSearch.key(scorer.distance(row), row));
        }
        return Arrays.stream(bounds, 0, count).mapToInt(BeamSearch::node).sorted().toArray();
    }

    private static boolean isSafe(double norm) {
        return norm > 1 / SAFE_RANGE && norm < SAFE_RANGE;
    }
}
