package io.lynse.cli.dataset;

import java.util.List;

/** Computes the fraction of the true nearest neighbors that searches returned. */
public final class Recall {

    private Recall() {}

    /**
     * Returns recall at {@code k} over all queries of a dataset.
     *
     * @param k at least 1
     * @param found the ids returned for each query, in query order; only the first {@code k} count
     * @param queries provides the ground truth
     * @return the fraction of true neighbors found, from 0 to 1; a repeated id counts once
     * @throws IllegalArgumentException if the number of results differs from the number of queries
     */
    public static double at(int k, List<long[]> found, Queries queries) {
        if (k < 1) throw new IllegalArgumentException("k must be at least 1: " + k);
        if (found.size() != queries.count()) {
            throw new IllegalArgumentException(
                    found.size() + " results for " + queries.count() + " queries");
        }
        long hits = 0;
        long expected = 0;
        for (int query = 0; query < found.size(); query++) {
            int[] nearest = queries.nearest(query, k);
            expected += nearest.length;
            for (int id : nearest) {
                if (contains(found.get(query), k, id)) hits++;
            }
        }
        return expected == 0 ? 1.0 : (double) hits / expected;
    }

    private static boolean contains(long[] ids, int k, long wanted) {
        for (int i = 0; i < Math.min(k, ids.length); i++) {
            if (ids[i] == wanted) return true;
        }
        return false;
    }
}
