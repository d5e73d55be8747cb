package io.lynse.qdrant.query;

import io.lynse.model.filter.Condition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * One node of a validated query. A stage with prefetches considers only their results.
 *
 * @param where the filter, which also applies to all prefetches below this stage
 * @param limit the maximum number of results. At the root, it includes the offset.
 * @param idfCorpus selects the points that this stage's IDF weights count, or null for all
 */
record Stage(
        Scoring scoring,
        List<Stage> prefetches,
        @Nullable Condition where,
        int limit,
        @Nullable Float threshold,
        @Nullable Condition idfCorpus) {
    Stage {
        prefetches = List.copyOf(prefetches);
    }

    Stage withLimit(int other) {
        return new Stage(scoring, prefetches, where, other, threshold, idfCorpus);
    }

    /** Returns this stage with a further filter. */
    Stage and(@Nullable Condition other) {
        return other == null
                ? this
                : new Stage(
                        scoring,
                        prefetches,
                        Conditions.and(where, other),
                        limit,
                        threshold,
                        idfCorpus);
    }

    /** Returns this stage with other limits for its prefetches at every level. */
    Stage withPrefetchLimits(IntUnaryOperator change) {
        List<Stage> changed =
                prefetches.stream()
                        .map(each ->
                                each.withPrefetchLimits(change)
                                        .withLimit(change.applyAsInt(each.limit)))
                        .toList();
        return new Stage(scoring, changed, where, limit, threshold, idfCorpus);
    }
}
