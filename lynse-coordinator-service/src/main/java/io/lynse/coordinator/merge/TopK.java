package io.lynse.coordinator.merge;

import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.index.Metric;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;

/** Merges the hits of several shard groups into one page. */
public final class TopK {

    private TopK() {}

    /**
     * Returns the best hits over all lists. Costs one comparison per list for each returned hit.
     *
     * <p>If an id occurs in several lists, only its best hit is kept. Routing assigns each id to
     * one group, so this is only a safeguard.
     *
     * @param lists one list per shard group, in any order; each is sorted as {@link Hits} specifies
     * @param k the page size, at least 0
     * @return at most {@code k} hits, best first; ties are ordered by id, so the result does not
     *     depend on which group responded first
     */
    public static Hits merge(List<Hits> lists, Metric metric, int k) {
        if (lists.size() == 1 && lists.getFirst().size() <= k) return lists.getFirst();
        var heads = new int[lists.size()];
        int limit = (int) Math.min(k, lists.stream().mapToLong(Hits::size).sum());
        var ids = new ArrayList<RowId>(limit);
        var scores = new float[limit];
        var fields = new ArrayList<@Nullable Fields>(limit);
        var seen = new HashSet<RowId>(limit * 2);
        while (ids.size() < limit) {
            int best = bestList(lists, heads, metric);
            if (best < 0) break;
            Hits list = lists.get(best);
            int at = heads[best]++;
            RowId id = list.ids().get(at);
            if (!seen.add(id)) continue;
            scores[ids.size()] = list.scores()[at];
            ids.add(id);
            fields.add(list.fields().get(at));
        }
        boolean withFields = lists.stream().anyMatch(list -> !list.fields().isNone());
        return new Hits(
                Ids.of(ids),
                ids.size() == limit ? scores : Arrays.copyOf(scores, ids.size()),
                withFields ? FieldBlock.of(fields) : FieldBlock.NONE);
    }

    /** Returns the index of the list with the best next hit, or -1 if all lists are exhausted. */
    private static int bestList(List<Hits> lists, int[] heads, Metric metric) {
        int best = -1;
        for (int list = 0; list < heads.length; list++) {
            if (heads[list] == lists.get(list).size()) continue;
            if (best < 0
                    || compare(lists.get(list), heads[list], lists.get(best), heads[best], metric)
                            < 0) {
                best = list;
            }
        }
        return best;
    }

    private static int compare(Hits a, int atA, Hits b, int atB, Metric metric) {
        int byScore = metric.compareScores(a.scores()[atA], b.scores()[atB]);
        return byScore != 0 ? byScore : RowId.ORDER.compare(a.ids().get(atA), b.ids().get(atB));
    }
}
