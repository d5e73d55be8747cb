package io.lynse.model.score;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Combines the similarities between a row and the vectors of a {@link VectorScorer} into one score.
 * Each case defines the meaning of the vectors by their positions.
 */
public sealed interface Objective {

    /** Returns whether this objective is defined for a number of vectors, which is at least 1. */
    boolean accepts(int vectors);

    /**
     * @param similarities one finite similarity for each vector, where higher is closer
     */
    double combine(float[] similarities);

    /** The similarity to the only vector. */
    record Nearest() implements Objective {
        @Override
        public boolean accepts(int vectors) {
            return vectors == 1;
        }

        @Override
        public double combine(float[] similarities) {
            return similarities[0];
        }
    }

    /**
     * The similarity of the only vector to the row, with the row as the query. It differs from
     * {@link Nearest} only for multivectors, because MaxSim is not symmetric.
     */
    record ReverseNearest() implements Objective {
        @Override
        public boolean accepts(int vectors) {
            return vectors == 1;
        }

        @Override
        public double combine(float[] similarities) {
            return similarities[0];
        }
    }

    /**
     * A score in (0, 1) if the closest vector is a positive example, and in (-1, 0) otherwise.
     *
     * @param positives the number of positive examples, which precede the negative ones
     */
    record BestScore(int positives) implements Objective {
        @Override
        public boolean accepts(int vectors) {
            return positives >= 0 && positives <= vectors;
        }

        @Override
        public double combine(float[] similarities) {
            double positive = max(similarities, 0, positives);
            double negative = max(similarities, positives, similarities.length);
            return positive > negative ? unitSigmoid(positive) : -unitSigmoid(negative);
        }

        private static double max(float[] values, int from, int to) {
            double max = Double.NEGATIVE_INFINITY;
            for (int i = from; i < to; i++) max = Math.max(max, values[i]);
            return max;
        }
    }

    /**
     * The sum of the similarities, each multiplied by the weight of its vector.
     *
     * @param weights one weight for each vector, within the range of float32
     */
    record WeightedSum(List<Double> weights) implements Objective {
        public WeightedSum {
            weights = List.copyOf(weights);
            // Within this range, no sum overflows a double.
            if (!weights.stream().allMatch(weight -> Math.abs(weight) <= Float.MAX_VALUE)) {
                throw new LynseException(
                        LynseError.invalid(
                                "query",
                                "query: the weight of an example exceeds the range of float32; use"
                                        + " smaller feedback scores or coefficients"));
            }
        }

        /** Adds the similarities to positive examples, and subtracts those to the negative ones. */
        public static WeightedSum ofExamples(int positives, int negatives) {
            return new WeightedSum(
                    IntStream.range(0, positives + negatives)
                            .mapToObj(i -> i < positives ? 1.0 : -1.0)
                            .toList());
        }

        /**
         * Relevance feedback. The vectors are a target, followed by rated examples. The target has
         * the weight {@code a}. Each pair of examples whose ratings differ by {@code d} adds {@code
         * c * d^b} to the weight of the better one, and subtracts it from that of the other.
         */
        public static WeightedSum ofFeedback(float[] ratings, double a, double b, double c) {
            var weights = new double[1 + ratings.length];
            weights[0] = a;
            for (int better = 0; better < ratings.length; better++) {
                for (int worse = 0; worse < ratings.length; worse++) {
                    double difference = (double) ratings[better] - ratings[worse];
                    if (difference <= 0) continue;
                    double weight = c * StrictMath.pow(difference, b);
                    weights[1 + better] += weight;
                    weights[1 + worse] -= weight;
                }
            }
            return new WeightedSum(Arrays.stream(weights).boxed().toList());
        }

        @Override
        public boolean accepts(int vectors) {
            return weights.size() == vectors;
        }

        @Override
        public double combine(float[] similarities) {
            double sum = 0;
            for (int i = 0; i < similarities.length; i++) sum += weights.get(i) * similarities[i];
            return sum;
        }
    }

    /**
     * The vectors are a target, followed by pairs of a positive and a negative example. A pair adds
     * 1 if the row is closer to its positive example, and subtracts 1 if the row is closer to its
     * negative one. The similarity to the target adds a value in (0, 1).
     */
    record Discover() implements Objective {
        @Override
        public boolean accepts(int vectors) {
            return vectors % 2 == 1;
        }

        @Override
        public double combine(float[] similarities) {
            double rank = 0;
            for (int i = 1; i < similarities.length; i += 2)
                rank += Math.signum((double) similarities[i] - similarities[i + 1]);
            return rank + unitSigmoid(similarities[0]);
        }
    }

    /**
     * The vectors are pairs of a positive and a negative example. A pair adds a loss in (-1, 0)
     * unless the row is closer to its positive example, so the best score is 0.
     */
    record Context() implements Objective {
        /** A row that is equally close to both examples has a small loss. */
        private static final double MARGIN = Math.ulp(1f);

        @Override
        public boolean accepts(int vectors) {
            return vectors % 2 == 0;
        }

        @Override
        public double combine(float[] similarities) {
            double sum = 0;
            for (int i = 0; i < similarities.length; i += 2) {
                double lead = (double) similarities[i] - similarities[i + 1] - MARGIN;
                if (lead < 0) sum += sigmoid(lead);
            }
            return sum;
        }
    }

    /** Maps a number to (-1, 1), and keeps the order. */
    private static double sigmoid(double value) {
        return value / (1 + Math.abs(value));
    }

    /** Maps a number to (0, 1), and keeps the order. */
    private static double unitSigmoid(double value) {
        return (sigmoid(value) + 1) / 2;
    }
}
