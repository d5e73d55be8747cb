package io.lynse.qdrant.query;

import io.lynse.compute.ComputePool;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.score.Candidates;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Arranges the results of prefetches as the candidates of a formula. */
final class PrefetchScores {
    private PrefetchScores() {}

    /** Returns an upper bound for the scores of {@link #of}, and for their copy in shard calls. */
    static long heapBytes(List<List<Hit>> sources) {
        return 2 * sources.stream().mapToLong(List::size).sum() * sources.size() * Float.BYTES;
    }

    /** Returns each point once, with its score in each prefetch. */
    static Candidates of(List<List<Hit>> sources) {
        Map<RowId, Integer> positions = new LinkedHashMap<>();
        for (List<Hit> hits : sources) {
            ComputePool.checkpoint();
            for (Hit hit : hits) positions.putIfAbsent(hit.id(), positions.size());
        }
        List<float[]> columns = new ArrayList<>(sources.size());
        for (List<Hit> hits : sources) {
            ComputePool.checkpoint();
            var scores = new float[positions.size()];
            Arrays.fill(scores, Float.NaN);
            for (Hit hit : hits)
                scores[Objects.requireNonNull(positions.get(hit.id()))] = hit.score();
            columns.add(scores);
        }
        return new Candidates(Ids.of(List.copyOf(positions.keySet())), columns);
    }
}
