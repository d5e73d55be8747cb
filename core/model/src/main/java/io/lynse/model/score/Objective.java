package io.lynse.model.score;

import java.util.List;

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
     * @param weights one finite weight for each vector
     */
    record WeightedSum(List<Double> weights) implements Objective {
        public WeightedSum {
            weights = List.copyOf(weights);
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
