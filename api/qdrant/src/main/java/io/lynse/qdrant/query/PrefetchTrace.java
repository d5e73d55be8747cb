package io.lynse.qdrant.query;

import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.PrefetchResult;
import io.qdrant.client.grpc.Common.PointId;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records what the prefetches of one stage returned, for {@code with_prefetch_scores}. */
final class PrefetchTrace {
    private record Source(Map<PointId, Float> scores, boolean isScored, PrefetchTrace inner) {}

    private final List<Source> sources = new ArrayList<>();

    /**
     * Records the next prefetch.
     *
     * @param inner the trace of that prefetch's own prefetches
     */
    void add(Scoring scoring, List<Hit> hits, PrefetchTrace inner) {
        var scores = new HashMap<PointId, Float>();
        for (Hit hit : hits) scores.put(PointIds.toPointId(hit.id()), hit.score());
        boolean isScored =
                !(scoring instanceof Scoring.ById
                        || scoring instanceof Scoring.ByValue
                        || scoring instanceof Scoring.Sample);
        sources.add(new Source(scores, isScored, inner));
    }

    /** Returns one result for each prefetch. */
    List<PrefetchResult> resultsOf(PointId id) {
        List<PrefetchResult> results = new ArrayList<>(sources.size());
        for (Source source : sources) {
            Float score = source.scores.get(id);
            results.add(
                    score == null
                            ? PrefetchResult.NOT_FOUND
                            : new PrefetchResult(
                                    true,
                                    source.isScored ? score : null,
                                    source.inner.resultsOf(id)));
        }
        return results;
    }
}
