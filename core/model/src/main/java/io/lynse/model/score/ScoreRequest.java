package io.lynse.model.score;

import io.lynse.model.filter.Condition;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;

/**
 * A request for the live rows with the highest scores. The score of a hit is always exact.
 *
 * @param where the filter, or null for no filter
 * @param candidates the only rows to score, or null for all rows
 * @param k the maximum number of hits, at least 0
 * @param withFields whether each hit includes its fields
 * @param exact whether the result must equal that of scoring every selected row
 * @param beam the number of candidates that an approximate index keeps, or 0 for the index's own
 *     setting
 */
public record ScoreRequest(
        Scorer scorer,
        @Nullable Condition where,
        @Nullable Candidates candidates,
        int k,
        boolean withFields,
        boolean exact,
        int beam) {
    public ScoreRequest {
        if (k < 0) throw new IllegalArgumentException("k must not be negative: " + k);
        if (beam < 0) throw new IllegalArgumentException("nprobe must not be negative: " + beam);
    }

    /** Creates an exact request. */
    public ScoreRequest(
            Scorer scorer,
            @Nullable Condition where,
            @Nullable Candidates candidates,
            int k,
            boolean withFields) {
        this(scorer, where, candidates, k, withFields, true, 0);
    }

    /** Returns a request for which an approximate index may select the rows to score. */
    public ScoreRequest approximately(int beamWidth) {
        return new ScoreRequest(scorer, where, candidates, k, withFields, false, beamWidth);
    }

    /** Returns whether an approximate index may be used. Given candidates are all scored. */
    public boolean allowsApproximation() {
        return !exact
                && candidates == null
                && new Query.Options(k, false, beam).where(where).allowsApproximation();
    }

    public ScoreRequest among(Candidates other) {
        return new ScoreRequest(scorer, where, other, k, withFields, exact, beam);
    }
}
