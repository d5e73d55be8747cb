package io.lynse.qdrant.query;

import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Selects points by maximal marginal relevance (MMR). */
final class MarginalRelevance {
    private static final int CANDIDATES_PER_STEP = 256;

    record Candidate(Hit hit, VectorData vector) {}

    private final float lambda;
    private final float[] relevance;

    /** The highest similarity of each candidate to a selected one. */
    private final float[] redundancy;

    private final boolean[] taken;

    /**
     * Starts a selection. Candidates are identified by their positions.
     *
     * @param relevance the similarity of the query to each candidate
     */
    MarginalRelevance(float lambda, float[] relevance) {
        this.lambda = lambda;
        this.relevance = relevance;
        this.redundancy = new float[relevance.length];
        this.taken = new boolean[relevance.length];
        Arrays.fill(redundancy, Float.NEGATIVE_INFINITY);
    }

    boolean isRemaining(int candidate) {
        return !taken[candidate];
    }

    /** Removes a candidate without selecting it. */
    void drop(int candidate) {
        taken[candidate] = true;
    }

    /** Records the similarity of a candidate to the latest selected one. */
    void compare(int candidate, float similarity) {
        redundancy[candidate] = Math.max(redundancy[candidate], similarity);
    }

    /** Selects the best remaining candidate, or returns -1 if there is none. */
    int next() {
        int best = -1;
        double bestGain = 0;
        for (int i = 0; i < relevance.length; i++) {
            if (taken[i]) continue;
            double gain =
                    redundancy[i] == Float.NEGATIVE_INFINITY
                            ? relevance[i]
                            : (double) lambda * relevance[i] - (1.0 - lambda) * redundancy[i];
            if (best < 0 || gain > bestGain) {
                best = i;
                bestGain = gain;
            }
        }
        if (best >= 0) taken[best] = true;
        return best;
    }

    /**
     * Returns hits in the order of their selection, with their original scores. The first is the
     * most relevant one. If candidates are equally good, the earlier one is selected.
     *
     * @param beforeStep runs before each selection and during it, and may throw to end a long
     *     computation
     */
    static List<Hit> select(
            Scoring.Diverse query, List<Candidate> candidates, int limit, Runnable beforeStep) {
        VectorSpace space = query.nearest().space();
        int count = candidates.size();
        var relevance = new float[count];
        for (int i = 0; i < count; i++) {
            relevance[i] =
                    Scorers.similarity(space, query.nearest().vector(), candidates.get(i).vector());
        }
        var selection = new MarginalRelevance(query.lambda(), relevance);
        List<Hit> selected = new ArrayList<>();
        while (selected.size() < Math.min(limit, count)) {
            beforeStep.run();
            Candidate latest = candidates.get(selection.next());
            selected.add(latest.hit());
            for (int i = 0; i < count && selected.size() < limit; i++) {
                if (i % CANDIDATES_PER_STEP == 0) beforeStep.run();
                if (selection.isRemaining(i))
                    selection.compare(
                            i,
                            Scorers.similarity(space, latest.vector(), candidates.get(i).vector()));
            }
        }
        return selected;
    }
}
