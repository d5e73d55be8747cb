package io.lynse.engine.score;

import io.lynse.engine.search.BatchPlan;
import io.lynse.memory.RequestMemory;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.VectorScorer;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;

/**
 * Answers a scoring request by scoring only the hits of the searches of a {@link ProbePlan}.
 *
 * <p>This is a threshold algorithm. The last hit of each probe bounds the score of all rows that
 * were not found. The probes are repeated with more hits until k candidates reach that bound. A row
 * is therefore missed only if the index misses it in an ordinary search, and difficult examples
 * cost time instead of recall.
 *
 * <p>All functions must read the rows that match the request's filter, in the same view.
 */
public record ProbeSearch(
        ScoreRequest request, Neighbors neighbors, FirstIds firstIds, Scoring scoring) {

    /** Up to this number of selected rows, a scan is preferred because it is exact. */
    private static final int SCANNED_ROWS_MAX = 2_048;

    /** If a round needs more than one in this many rows as candidates, a scan replaces it. */
    private static final int ROWS_PER_CANDIDATE = 4;

    /** Limits the memory of a round. */
    private static final int CANDIDATES_MAX = 1 << 15;

    /** An estimate for an id as an object and in packed form. */
    private static final long ID_BYTES = 128;

    private static final int DEPTH_GROWTH = 4;
    private static final int CONTEXT_DEPTH = 128;

    /** Searches the scorer's vector field. */
    public interface Neighbors {
        Hits nearest(Query query, RequestMemory memory);
    }

    /** Returns the smallest ids of the live rows. */
    public interface FirstIds {
        Ids first(int count, RequestMemory memory);
    }

    /** Scores the candidates of a request. */
    public interface Scoring {
        Hits score(ScoreRequest request, RequestMemory memory);
    }

    /**
     * Returns the best rows, or null if the caller must score all selected rows.
     *
     * @param selected an upper bound for the number of rows
     */
    public @Nullable Hits run(long selected, RequestMemory memory) {
        if (request.k() == 0 || selected <= SCANNED_ROWS_MAX) return null;
        long candidatesMax = Math.min(CANDIDATES_MAX, selected / ROWS_PER_CANDIDATE);
        if (request.scorer() instanceof VectorScorer scorer
                && scorer.objective() instanceof Objective.Context
                && scorer.vectors().getFirst() instanceof QueryVector.Dense)
            return deepen(CONTEXT_DEPTH, candidatesMax, this::findFirstSatisfying, memory);
        ProbePlan plan =
                request.scorer() instanceof VectorScorer scorer ? ProbePlan.of(scorer) : null;
        if (plan == null) return null;
        return deepen(
                plan.depthMin(),
                candidatesMax / plan.probes().size(),
                (depth, scratch) -> findBest(plan, depth, scratch),
                memory);
    }

    private interface Round {
        @Nullable Ids findBest(int depth, RequestMemory memory);
    }

    private @Nullable Hits deepen(int depthMin, long depthMax, Round round, RequestMemory memory) {
        // One further hit keeps the bound below the k-th score in spite of rounding.
        for (long depth = Math.max(request.k() + 1L, depthMin);
                depth <= depthMax;
                depth *= DEPTH_GROWTH) {
            Ids best;
            try (RequestMemory scratch = memory.sibling()) {
                best = round.findBest((int) depth, scratch);
            }
            if (best != null) return scoring.score(request.among(Candidates.of(best)), memory);
        }
        return null;
    }

    /**
     * Returns candidates that include the best rows, or null if another row could have a higher
     * score.
     */
    private @Nullable Ids findBest(ProbePlan plan, int depth, RequestMemory memory) {
        var batch = new BatchPlan(1, depth);
        memory.countHeap(batch.scratchBytes() + ID_BYTES * depth * plan.probes().size());
        Query.Options options =
                new Query.Options(depth, false, request.beam()).withMetric(plan.metric());
        if (plan.pointsAway()) options = options.exactly();
        var found = new LinkedHashSet<RowId>();
        double bound = Double.NEGATIVE_INFINITY;
        for (float[] probe : plan.probes()) {
            Hits hits = neighbors.nearest(new Query(probe, options), memory);
            // Few rows have the vector, and the probe has found all of them.
            if (hits.size() < depth) return hits.ids();
            found.addAll(hits.ids().toList());
            bound = Math.max(bound, plan.boundAfter(hits.scores()[depth - 1]));
        }
        Ids ids = Ids.of(List.copyOf(found));
        return bound == Double.NEGATIVE_INFINITY ? ids : bestIfAtLeast(bound, ids, memory);
    }

    /**
     * All rows that satisfy a context tie at the best score, 0, so the result is those with the
     * smallest ids. A graph would find others for each k, and the pages of a query would overlap.
     */
    private @Nullable Ids findFirstSatisfying(int depth, RequestMemory memory) {
        memory.countHeap(ID_BYTES * depth);
        return bestIfAtLeast(0, firstIds.first(depth, memory), memory);
    }

    private @Nullable Ids bestIfAtLeast(double bound, Ids ids, RequestMemory memory) {
        int k = request.k();
        Hits best =
                scoring.score(
                        new ScoreRequest(
                                request.scorer(), request.where(), Candidates.of(ids), k, false),
                        memory);
        return best.size() == k && best.scores()[k - 1] >= bound ? best.ids() : null;
    }
}
