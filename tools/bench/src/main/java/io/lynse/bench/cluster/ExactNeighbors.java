package io.lynse.bench.cluster;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Computes ground truth by brute force, without any code of the engine under test. */
final class ExactNeighbors {

    private ExactNeighbors() {}

    /**
     * Returns the ids of the k rows with the highest inner product, best first, for each of the
     * first {@code queries} queries. Ties go to the lower id.
     */
    static int[][] compute(ScaledDataSet data, int queries, int k) {
        return compute(data, queries, k, _ -> true);
    }

    /** Considers only the selected rows, of which there must be at least k. */
    static int[][] compute(ScaledDataSet data, int queries, int k, IntPredicate selected) {
        if (queries == 0) return new int[0][];
        // With the queries transposed, the inner loop has no reduction, so the JIT vectorizes it.
        var components = new float[data.dimension()][queries];
        for (int query = 0; query < queries; query++) {
            float[] vector = data.query(query);
            for (int i = 0; i < vector.length; i++) components[i][query] = vector[i];
        }
        var ids = new int[queries][k];
        var best = new float[queries][k];
        for (float[] scores : best) Arrays.fill(scores, Float.NEGATIVE_INFINITY);
        int blockRows = 4_096;
        for (int from = 0; from < data.rows(); from += blockRows) {
            int[] rows =
                    IntStream.range(from, Math.min(from + blockRows, data.rows()))
                            .filter(selected)
                            .toArray();
            float[][] block =
                    IntStream.of(rows)
                            .parallel()
                            .mapToObj(id -> scores(data.row(id), components))
                            .toArray(float[][]::new);
            for (int row = 0; row < block.length; row++) {
                for (int query = 0; query < queries; query++) {
                    insert(ids[query], best[query], rows[row], block[row][query]);
                }
            }
        }
        return ids;
    }

    private static float[] scores(float[] row, float[][] components) {
        var scores = new float[components[0].length];
        for (int i = 0; i < row.length; i++) {
            float factor = row[i];
            float[] column = components[i];
            for (int query = 0; query < scores.length; query++)
                scores[query] += factor * column[query];
        }
        return scores;
    }

    private static void insert(int[] ids, float[] scores, int id, float score) {
        int rank = ids.length - 1;
        if (score <= scores[rank]) return;
        for (; rank > 0 && scores[rank - 1] < score; rank--) {
            ids[rank] = ids[rank - 1];
            scores[rank] = scores[rank - 1];
        }
        ids[rank] = id;
        scores[rank] = score;
    }
}
