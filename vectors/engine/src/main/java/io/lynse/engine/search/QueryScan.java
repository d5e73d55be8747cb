package io.lynse.engine.search;

import io.lynse.engine.segment.SegmentNorms;
import io.lynse.engine.segment.VectorRows;
import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.kernels.ScanKernel;
import io.lynse.engine.vector.kernels.ScanOptions;
import io.lynse.engine.vector.kernels.ScoreFloor;
import io.lynse.engine.vector.kernels.SegmentHits;
import io.lynse.model.index.Metric;
import io.lynse.model.search.Query;

import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/** The state of one query during a search. Not thread-safe. */
final class QueryScan {

    /** A minor part has at most a quarter of the rows that indexes have already searched. */
    private static final int MINOR_DIVISOR = 4;

    private final float[] query;
    private final Metric metric;
    private final Query.Options options;
    private final Distances.Distance distance;
    private final double norm;
    private final double error;
    private final TopRows top;
    private @Nullable VectorProfile profile;
    private long indexedRows;

    QueryScan(Metric metric, float[] query, Query.Options options) {
        this.metric = metric;
        this.options = options;
        this.query = query;
        this.distance = Distances.of(metric);
        this.norm = SegmentNorms.norm(query);
        // The extra 1% covers rounding in the norms and bounds.
        this.error = ScanKernel.errorBound(query.length) * 1.01;
        this.top = new TopRows(metric, options.k(), options.threshold());
    }

    QueryScan profiledBy(@Nullable VectorProfile requested) {
        profile = requested;
        return this;
    }

    @Nullable VectorProfile profile() {
        return profile;
    }

    void record(String method, SearchedPart part, long rowsRead) {
        if (profile != null) profile.record(method, part.size(), rowsRead);
    }

    float[] query() {
        return query;
    }

    float worstAcceptableScore() {
        return top.worstAcceptableScore();
    }

    /** Records that an index has found the candidates of a part. */
    void countIndexed(SearchedPart part) {
        indexedRows += part.size();
    }

    /** See {@link ApproximateIndex#candidatesOfMinorPart}. */
    boolean isMinor(SearchedPart part) {
        return part.size() <= indexedRows / MINOR_DIVISOR && Float.isFinite(worstAcceptableScore());
    }

    int k() {
        return options.k();
    }

    List<TopRows.Hit> bestFirst() {
        return top.bestFirst();
    }

    /** Returns an empty state for the same query, for another thread. */
    QueryScan fork() {
        return new QueryScan(metric, query, options);
    }

    /** Adds the rows that a {@link #fork} found. */
    void addAll(QueryScan fork) {
        for (TopRows.Hit hit : fork.bestFirst()) top.offer(hit);
    }

    /** Returns the options that find the rows of a part that can still enter the result. */
    ScanOptions scanOptions(SearchedPart part) {
        return new ScanOptions(
                metric,
                options.k(),
                part,
                new ScoreFloor(top.worstAcceptableScore()),
                new KeyOrder(part.part()));
    }

    /**
     * @param largest the largest norm of any vector in the part
     */
    void innerProducts(
            SearchedPart part,
            VectorRows rows,
            int from,
            int count,
            float[] results,
            double largest)
            throws IOException {
        double slack = error * norm * largest + Float.MIN_NORMAL;
        float cutoff = innerProductCutoff(slack);
        for (int r = 0; r < count; r++) {
            if (isBelow(results[r], cutoff) || !part.accepts(from + r)) continue;
            if (score(part, rows, from + r)) cutoff = innerProductCutoff(slack);
        }
    }

    private float innerProductCutoff(double slack) {
        double worstScore = top.worstAcceptableScore();
        return Math.nextDown((float) (worstScore - slack - Math.abs(worstScore) * 0x1p-23));
    }

    void squaredDistances(SearchedPart part, VectorRows rows, int from, int count, float[] results)
            throws IOException {
        float cutoff = squaredDistanceCutoff();
        for (int r = 0; r < count; r++) {
            if (results[r] > cutoff || !part.accepts(from + r)) continue;
            if (score(part, rows, from + r)) cutoff = squaredDistanceCutoff();
        }
    }

    private float squaredDistanceCutoff() {
        return Math.nextUp(
                (float)
                        (top.worstAcceptableScore() * (1 + 2 * error)
                                + query.length * (double) Float.MIN_NORMAL));
    }

    void cosines(
            SearchedPart part, VectorRows rows, int from, int count, float[] results, float[] norms)
            throws IOException {
        double cutoff = cosineCutoff();
        for (int r = 0; r < count; r++) {
            if (isBelow(results[r], cutoff * norms[from + r] - Float.MIN_NORMAL)
                    || !part.accepts(from + r)) {
                continue;
            }
            if (score(part, rows, from + r)) cutoff = cosineCutoff();
        }
    }

    /** Returns the smallest inner product, per unit of row norm, that is worth rescoring. */
    private double cosineCutoff() {
        return (1 - top.worstAcceptableScore() - 2 * error - 0x1p-20) * norm;
    }

    /**
     * Returns whether a result is safely below the cutoff. Overflow proves nothing: a partial sum
     * can be NaN or infinite although the exact sum is finite, and the cutoff can overflow too.
     */
    private static boolean isBelow(float result, double cutoff) {
        return result < cutoff
                && result != Float.NEGATIVE_INFINITY
                && cutoff != Double.POSITIVE_INFINITY;
    }

    /** Offers rows with their exact scores, in any order. */
    void offerAll(SearchedPart part, VectorRows rows, SegmentHits hits) throws IOException {
        int[] found = hits.rows();
        float[] scores = hits.scores();
        // Sort by row number, because keys are read fastest in that order.
        var rowsAndIndexes = new long[found.length];
        for (int i = 0; i < found.length; i++) rowsAndIndexes[i] = (long) found[i] << 32 | i;
        Arrays.sort(rowsAndIndexes);
        for (long packed : rowsAndIndexes) {
            int row = (int) (packed >>> 32);
            float score = scores[(int) packed];
            if (top.admits(score)) {
                top.offer(
                        new TopRows.Hit(
                                score, part.partIndex(), row, BytesRef.deepCopyOf(rows.key(row))));
            }
        }
    }

    /**
     * Returns whether a row could enter the best k if its score is within the tolerance of this
     * vector's.
     */
    boolean isCompetitive(float[] vector, double tolerance) {
        double score = distance.between(query, vector);
        return top.admits((float) (score - tolerance)) || top.admits((float) (score + tolerance));
    }

    /** Scores a row exactly and returns whether it was admitted to the best k. */
    boolean score(SearchedPart part, VectorRows rows, int row) throws IOException {
        float score = (float) distance.between(query, rows.vector(row));
        if (!top.admits(score)) return false;
        top.offer(
                new TopRows.Hit(score, part.partIndex(), row, BytesRef.deepCopyOf(rows.key(row))));
        return true;
    }
}
