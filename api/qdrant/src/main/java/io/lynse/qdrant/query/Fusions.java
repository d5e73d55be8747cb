package io.lynse.qdrant.query;

import io.lynse.compute.ComputePool;
import io.lynse.model.row.RowId;
import io.lynse.model.score.VectorScorer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Merges the results of prefetches. The merged hits are ordered by score, and then by id. */
final class Fusions {
    /** DBSF maps this many standard deviations on each side of the mean to the range 0 to 1. */
    private static final int DEVIATIONS = 3;

    private static final int COMPARISONS_PER_CHECKPOINT = 1 << 14;

    private Fusions() {}

    /** Applies reciprocal rank fusion. A weight divides the ranks of its list. */
    static List<Hit> byRank(List<List<Hit>> lists, long k, List<Float> weights) {
        Map<RowId, Float> sums = new HashMap<>();
        for (int list = 0; list < lists.size(); list++) {
            ComputePool.checkpoint();
            float weight = weights.get(list);
            int rank = 0;
            for (Hit hit : lists.get(list)) {
                rank++;
                float score = weight > 0 ? 1 / (rank / weight + (k - 1)) : 0;
                sums.merge(hit.id(), score, Float::sum);
            }
        }
        return ranked(sums);
    }

    /**
     * Applies distribution-based score fusion. As in Qdrant, a higher score counts as better even
     * if it is a distance. A weight multiplies the normalized scores of its list.
     */
    static List<Hit> byScore(List<List<Hit>> lists, List<Float> weights) {
        Map<RowId, Float> sums = new HashMap<>();
        for (int list = 0; list < lists.size(); list++) {
            List<Hit> hits = lists.get(list);
            ComputePool.checkpoint();
            double mean = hits.stream().mapToDouble(Hit::score).average().orElse(0);
            double squares =
                    hits.stream().mapToDouble(hit -> Math.pow(hit.score() - mean, 2)).sum();
            double width = 2 * DEVIATIONS * Math.sqrt(squares / Math.max(1, hits.size() - 1));
            for (Hit hit : hits) {
                double score = width > 0 ? 0.5 + (hit.score() - mean) / width : 0.5;
                sums.merge(hit.id(), (float) (score * weights.get(list)), Float::sum);
            }
        }
        return ranked(sums);
    }

    private static List<Hit> ranked(Map<RowId, Float> scores) {
        var comparisons = new int[1];
        return scores.entrySet().stream()
                .map(entry -> new Hit(entry.getKey(), VectorScorer.finite(entry.getValue())))
                .sorted((a, b) -> {
                    if (++comparisons[0] % COMPARISONS_PER_CHECKPOINT == 0)
                        ComputePool.checkpoint();
                    return Hit.HIGHEST_FIRST.compare(a, b);
                })
                .toList();
    }
}
