package io.lynse.http.search;

import io.lynse.model.index.Metric;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Combines rankings into one, in which a higher score is better. Reciprocal rank fusion is from
 * Cormack, Clarke and Büttcher (SIGIR 2009).
 */
sealed interface Fusion {

    /** One input: hits, best first, and their weight. */
    record Ranking(Hits hits, float weight) {}

    /** A row of the result, and the position of one of its hits in the inputs. */
    record Fused(RowId id, float score, Hits source, int position) {}

    /** Returns the value of {@code index} in the response. */
    String label();

    /** Returns what each hit of a ranking adds to its row's score. */
    double[] contributions(Ranking ranking);

    /** Scores a hit by its rank alone, which starts at 1. */
    record ReciprocalRank(float constant) implements Fusion {
        @Override
        public String label() {
            return "HYBRID-RRF";
        }

        @Override
        public double[] contributions(Ranking ranking) {
            return IntStream.rangeClosed(1, ranking.hits().size())
                    .mapToDouble(rank -> ranking.weight() / (Math.max(constant, 1.0) + rank))
                    .toArray();
        }
    }

    /** Scales the scores of each ranking so that its best hit has 1 and its worst has 0. */
    record Weighted() implements Fusion {
        @Override
        public String label() {
            return "HYBRID-WEIGHTED";
        }

        @Override
        public double[] contributions(Ranking ranking) {
            // The hits are sorted best first, so the metric's direction is not needed. Scores that
            // are not finite can only be at the two ends.
            float[] scores = ranking.hits().scores();
            int best = 0;
            while (best < scores.length && !Float.isFinite(scores[best])) best++;
            int worst = scores.length - 1;
            while (worst >= 0 && !Float.isFinite(scores[worst])) worst--;
            var contributions = new double[scores.length];
            for (int i = 0; i <= worst; i++) {
                double range = (double) scores[best] - scores[worst];
                double scaled =
                        i < best || range == 0 ? 1 : ((double) scores[i] - scores[worst]) / range;
                contributions[i] = scaled * Math.max(ranking.weight(), 0);
            }
            return contributions;
        }
    }

    /** Returns the best {@code k} rows of all rankings, each once, with ties ordered by id. */
    default List<Fused> fuse(List<Ranking> rankings, int k) {
        var rows = new HashMap<RowId, Fused>();
        for (Ranking ranking : rankings) {
            double[] contributions = contributions(ranking);
            for (int i = 0; i < contributions.length; i++) {
                RowId id = ranking.hits().ids().get(i);
                Fused earlier = rows.get(id);
                float score = (earlier == null ? 0f : earlier.score()) + (float) contributions[i];
                rows.put(id, new Fused(id, score, ranking.hits(), i));
            }
        }
        Comparator<Fused> byScore = (a, b) -> Metric.IP.compareScores(a.score(), b.score());
        return rows.values().stream()
                .sorted(byScore.thenComparing(Fused::id, RowId.ORDER))
                .limit(k)
                .toList();
    }
}
