package io.lynse.model.score;

import io.lynse.model.Condition;

import org.jspecify.annotations.Nullable;

/**
 * A request for the live rows with the highest scores. Every selected row is scored, so the result
 * is exact.
 *
 * @param where the filter, or null for no filter
 * @param candidates the only rows to score, or null for all rows
 * @param k the maximum number of hits, at least 0
 * @param withFields whether each hit includes its fields
 */
public record ScoreRequest(
        Scorer scorer,
        @Nullable Condition where,
        @Nullable Candidates candidates,
        int k,
        boolean withFields) {
    public ScoreRequest {
        if (k < 0) throw new IllegalArgumentException("k must not be negative: " + k);
    }

    public ScoreRequest among(Candidates other) {
        return new ScoreRequest(scorer, where, other, k, withFields);
    }
}
