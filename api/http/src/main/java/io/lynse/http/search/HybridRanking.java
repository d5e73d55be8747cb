package io.lynse.http.search;

import io.lynse.http.search.Fusion.Fused;
import io.lynse.http.search.Fusion.Ranking;
import io.lynse.model.row.RowId;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A fused ranking whose order does not depend on how much of it is read, so that pages neither
 * repeat nor skip rows.
 *
 * <p>More candidates change the fused order, so the ranking grows in rounds. A round with n
 * candidates per search fills the positions up to n with its best rows that have no position yet.
 * Each round runs its own searches, because the hits of an approximate index are not always a
 * prefix of its hits for a larger k.
 *
 * @param candidates the number of hits per search in the first round, independent of the offset
 * @param candidatesMax the largest number of hits that a search may return
 */
record HybridRanking(Fusion fusion, int candidates, int candidatesMax) {
    private static final long GROWTH = 4;

    /**
     * Returns the first {@code count} rows. Scores are capped so that they never increase.
     *
     * @param searches runs the searches for a given number of hits each
     */
    List<Fused> first(int count, IntFunction<List<Ranking>> searches) {
        var placed = new LinkedHashMap<RowId, Fused>();
        float score = Float.POSITIVE_INFINITY;
        for (int depth = candidates; ; depth = Math.clamp(GROWTH * depth, 1, candidatesMax)) {
            List<Ranking> rankings = searches.apply(depth);
            boolean isLast =
                    depth >= Math.min(count, candidatesMax) || isExhausted(rankings, depth);
            int end = isLast ? count : depth;
            for (Fused row : fusion.fuse(rankings, end)) {
                if (placed.size() == end) break;
                if (placed.containsKey(row.id())) continue;
                score = Math.min(score, row.score());
                placed.put(row.id(), new Fused(row.id(), score, row.source(), row.position()));
            }
            if (isLast) return List.copyOf(placed.values());
        }
    }

    private static boolean isExhausted(List<Ranking> rankings, int depth) {
        return rankings.stream().allMatch(ranking -> ranking.hits().size() < depth);
    }
}
