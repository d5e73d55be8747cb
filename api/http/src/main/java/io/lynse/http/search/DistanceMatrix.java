package io.lynse.http.search;

import io.lynse.model.row.Ids;

import java.util.List;

/**
 * The nearest neighbors of each row of a sample, among the other rows of that sample.
 *
 * @param ids the sample in the order of its ids, or no ids if it has fewer than two rows
 * @param pairs ordered by their row, and then with the best score first
 */
public record DistanceMatrix(Ids ids, List<Pair> pairs) {
    public static final int SAMPLE_DEFAULT = 10;
    public static final int NEIGHBORS_DEFAULT = 3;

    /** The work grows with the square of the sample. */
    public static final int SAMPLE_MAX = 5_000;

    public static final int PAIRS_MAX = 1_000_000;

    /**
     * One cell.
     *
     * @param row the position in {@link #ids} of the row whose vector was the query
     * @param column the position of its neighbor
     * @param score the similarity, as a {@link io.lynse.model.score.VectorScorer} defines it
     */
    public record Pair(int row, int column, float score) {}
}
