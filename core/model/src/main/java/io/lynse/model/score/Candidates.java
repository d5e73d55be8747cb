package io.lynse.model.score;

import io.lynse.model.row.Ids;

import java.util.List;

/**
 * The rows that an earlier stage of a query selected.
 *
 * @param ids distinct ids. An id without a live row is skipped.
 * @param priorScores for each earlier search, one score per id, or NaN if that search did not
 *     return the id. The list is empty if the scorer needs no such scores.
 */
public record Candidates(Ids ids, List<float[]> priorScores) {
    public Candidates {
        priorScores = List.copyOf(priorScores);
        for (float[] scores : priorScores) {
            if (scores.length != ids.size()) {
                throw new IllegalArgumentException(
                        ids.size() + " candidates, " + scores.length + " scores");
            }
        }
    }

    public static Candidates of(Ids ids) {
        return new Candidates(ids, List.of());
    }

    /** Returns the candidates at the given positions. */
    public Candidates pick(int[] positions) {
        return new Candidates(
                ids.pick(positions),
                priorScores.stream().map(scores -> pick(scores, positions)).toList());
    }

    private static float[] pick(float[] scores, int[] positions) {
        var picked = new float[positions.length];
        for (int i = 0; i < picked.length; i++) picked[i] = scores[positions[i]];
        return picked;
    }
}
