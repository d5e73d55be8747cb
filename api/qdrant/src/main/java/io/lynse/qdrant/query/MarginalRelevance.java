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

    private MarginalRelevance() {}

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
        // The highest similarity of each candidate to a selected one.
        var redundancy = new float[count];
        Arrays.fill(redundancy, Float.NEGATIVE_INFINITY);
        var taken = new boolean[count];
        List<Hit> selected = new ArrayList<>();
        VectorData latest = null;
        while (selected.size() < Math.min(limit, count)) {
            int best = -1;
            double bestGain = 0;
            for (int i = 0; i < count; i++) {
                if (i % CANDIDATES_PER_STEP == 0) beforeStep.run();
                if (taken[i]) continue;
                double gain = relevance[i];
                if (latest != null) {
                    redundancy[i] =
                            Math.max(
                                    redundancy[i],
                                    Scorers.similarity(space, latest, candidates.get(i).vector()));
                    gain = query.lambda() * gain - (1.0 - query.lambda()) * redundancy[i];
                }
                if (best < 0 || gain > bestGain) {
                    best = i;
                    bestGain = gain;
                }
            }
            taken[best] = true;
            latest = candidates.get(best).vector();
            selected.add(candidates.get(best).hit());
        }
        return selected;
    }
}
