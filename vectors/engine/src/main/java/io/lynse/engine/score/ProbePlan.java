package io.lynse.engine.score;

import io.lynse.model.index.Metric;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.VectorScorer;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntToDoubleFunction;

/**
 * Translates a scorer of dense vectors into probes: nearest-neighbor queries whose hits are the
 * candidates.
 *
 * @param metric the metric of the probes
 * @param depthMin the minimum number of hits to request from each probe
 * @param bound maps the highest similarity of a row to any probe to an upper bound for the row's
 *     score. It returns negative infinity if that similarity alone determines the order of the
 *     scores.
 * @param pointsAway whether the probe points away from the examples. Its nearest rows are then
 *     scattered outliers, many of which a graph search misses.
 */
record ProbePlan(
        List<float[]> probes,
        Metric metric,
        int depthMin,
        DoubleUnaryOperator bound,
        boolean pointsAway) {

    /** A sum of examples lies between clusters, where a graph search needs a wider beam. */
    private static final int SUM_DEPTH = 128;

    /** The same for a sum whose weights mostly cancel, which is far from all rows. */
    private static final int DIFFERENCE_DEPTH = 512;

    /** Each pair rejects about half of the target's neighbors. */
    private static final int DISCOVER_DEPTH = 64;

    /** If weights cancel beyond this fraction, their mean is too remote for float32 distances. */
    private static final double TOTAL_WEIGHT_MIN = 1e-3;

    private static final DoubleUnaryOperator SAME_ORDER = _ -> Double.NEGATIVE_INFINITY;

    private ProbePlan(
            List<float[]> probes, Metric metric, int depthMin, DoubleUnaryOperator bound) {
        this(probes, metric, depthMin, bound, false);
    }

    /** Returns the plan, or null if no nearest-neighbor query leads to the best rows. */
    static @Nullable ProbePlan of(VectorScorer scorer) {
        if (!(scorer.vectors().getFirst() instanceof QueryVector.Dense)) return null;
        List<float[]> vectors =
                scorer.vectors().stream().map(each -> ((QueryVector.Dense) each).values()).toList();
        Metric metric = scorer.metric();
        return switch (scorer.objective()) {
            case Objective.Nearest _, Objective.ReverseNearest _ ->
                    new ProbePlan(vectors, metric, 0, SAME_ORDER);
            case Objective.BestScore(int positives) when positives == vectors.size() ->
                    new ProbePlan(vectors, metric, 0, SAME_ORDER);
            case Objective.BestScore(int positives) when positives == 0 ->
                    ofNegatives(scorer, vectors);
            case Objective.BestScore(int positives) ->
                    new ProbePlan(
                            vectors.subList(0, positives),
                            metric,
                            0,
                            similarity ->
                                    score(
                                            scorer,
                                            i ->
                                                    i < positives
                                                            ? similarity
                                                            : Double.NEGATIVE_INFINITY));
            case Objective.WeightedSum(List<Double> weights) -> ofSum(vectors, metric, weights);
            // At best, a row is closer to the positive example of every pair.
            case Objective.Discover _ ->
                    new ProbePlan(
                            vectors.subList(0, 1),
                            metric,
                            DISCOVER_DEPTH,
                            similarity -> score(scorer, i -> i == 0 ? similarity : i % 2));
            case Objective.Context _ -> null;
        };
    }

    /** Returns the highest score of a row that ranks after a hit of a probe with this score. */
    double boundAfter(float hitScore) {
        return bound.applyAsDouble(
                switch (metric) {
                    case IP -> hitScore;
                    case COSINE -> 1 - hitScore;
                    default -> -hitScore;
                });
    }

    /** The similarity to the closest negative example is at least the mean of all similarities. */
    private static @Nullable ProbePlan ofNegatives(VectorScorer scorer, List<float[]> vectors) {
        Metric metric = scorer.metric();
        if (!isLinear(metric)) return null;
        float[] opposite = sum(vectors, metric, _ -> -1.0 / vectors.size());
        double scale = metric == Metric.COSINE ? norm(opposite) : 1;
        return pointingAway(
                ofProbe(
                        opposite,
                        metric,
                        SUM_DEPTH,
                        similarity -> score(scorer, _ -> -scale * similarity)));
    }

    /**
     * A sum of inner products is the inner product with the sum. Up to a constant, a sum of squared
     * distances is a multiple of the squared distance from the weighted mean, or an inner product
     * if the weights add up to 0.
     */
    private static @Nullable ProbePlan ofSum(
            List<float[]> vectors, Metric metric, List<Double> weights) {
        double total = weights.stream().mapToDouble(Double::doubleValue).sum();
        double magnitude = weights.stream().mapToDouble(Math::abs).sum();
        int depth = total >= 0 && total < magnitude / 4 ? DIFFERENCE_DEPTH : SUM_DEPTH;
        if (isLinear(metric)) {
            ProbePlan plan = ofProbe(sum(vectors, metric, weights::get), metric, depth, SAME_ORDER);
            return total < 0 ? pointingAway(plan) : plan;
        }
        if (metric != Metric.L2) return null;
        if (total == 0)
            return ofProbe(sum(vectors, metric, weights::get), Metric.IP, depth, SAME_ORDER);
        if (total < TOTAL_WEIGHT_MIN * magnitude) return null;
        return ofProbe(
                sum(vectors, metric, i -> weights.get(i) / total), metric, depth, SAME_ORDER);
    }

    /** Returns null if the examples cancel each other, or if their sum overflows. */
    private static @Nullable ProbePlan ofProbe(
            float[] probe, Metric metric, int depthMin, DoubleUnaryOperator bound) {
        double norm = norm(probe);
        if (norm < Float.MIN_NORMAL || !Double.isFinite(norm)) return null;
        return new ProbePlan(List.of(probe), metric, depthMin, bound);
    }

    private static @Nullable ProbePlan pointingAway(@Nullable ProbePlan plan) {
        return plan == null
                ? null
                : new ProbePlan(plan.probes, plan.metric, plan.depthMin, plan.bound, true);
    }

    private static boolean isLinear(Metric metric) {
        return metric == Metric.IP || metric == Metric.COSINE;
    }

    private static float score(VectorScorer scorer, IntToDoubleFunction similarityOf) {
        var similarities = new float[scorer.vectors().size()];
        for (int i = 0; i < similarities.length; i++)
            similarities[i] = VectorScorer.finite(similarityOf.applyAsDouble(i));
        return scorer.combine(similarities);
    }

    /** Returns the weighted sum. For the cosine, it normalizes the vectors first. */
    private static float[] sum(List<float[]> vectors, Metric metric, IntToDoubleFunction weightOf) {
        var sum = new double[vectors.getFirst().length];
        for (int i = 0; i < vectors.size(); i++) {
            float[] vector = vectors.get(i);
            double norm = metric == Metric.COSINE ? norm(vector) : 1;
            double weight = norm == 0 ? 0 : weightOf.applyAsDouble(i) / norm;
            for (int j = 0; j < sum.length; j++) sum[j] += weight * vector[j];
        }
        var rounded = new float[sum.length];
        for (int j = 0; j < sum.length; j++) rounded[j] = (float) sum[j];
        return rounded;
    }

    private static double norm(float[] vector) {
        double squares = 0;
        for (double component : vector) squares += component * component;
        return Math.sqrt(squares);
    }
}
