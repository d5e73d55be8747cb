package io.lynse.http.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Hits;

import org.junit.jupiter.api.Test;

import java.util.List;

class FusionTest {

    private static Fusion.Ranking ranking(float weight, Ids ids, float... scores) {
        return new Fusion.Ranking(new Hits(ids, scores, FieldBlock.NONE), weight);
    }

    private static void assertFused(List<Fusion.Fused> fused, Ids ids, float... scores) {
        assertThat(fused).extracting(Fusion.Fused::id).isEqualTo(ids.toList());
        for (int i = 0; i < scores.length; i++)
            assertThat(fused.get(i).score()).isCloseTo(scores[i], within(1e-6f));
    }

    @Test
    void sumsWeightedReciprocalRanks() {
        var rankings = List.of(ranking(1, Ids.of(1, 2, 3), 9, 8, 7), ranking(2, Ids.of(3), 5));
        assertFused(
                new Fusion.ReciprocalRank(60).fuse(rankings, 2),
                Ids.of(3, 1),
                1f / 63 + 2f / 61,
                1f / 61);
    }

    @Test
    void raisesTheRankConstantToOneAndOrdersTiesById() {
        var rankings = List.of(ranking(1, Ids.of(9), 1), ranking(1, Ids.of(4), 1));
        assertFused(new Fusion.ReciprocalRank(-1).fuse(rankings, 5), Ids.of(4, 9), 0.5f, 0.5f);
    }

    @Test
    void scalesDistancesAndSimilaritiesAlike() {
        var rankings =
                List.of(ranking(1, Ids.of(1, 2, 3), 0, 1, 4), ranking(0.5f, Ids.of(2, 3), 7, 3));
        assertFused(new Fusion.Weighted().fuse(rankings, 5), Ids.of(2, 1, 3), 1.25f, 1, 0);
    }

    @Test
    void scalesEqualScoresToOneAndIgnoresNegativeWeights() {
        var rankings = List.of(ranking(1, Ids.of(1, 2), 3, 3), ranking(-1, Ids.of(1, 3), 7, 3));
        assertFused(new Fusion.Weighted().fuse(rankings, 5), Ids.of(1, 2, 3), 1, 1, 0);
    }

    @Test
    void keepsScoresFiniteIfAnInputIsNot() {
        var rankings =
                List.of(
                        ranking(1, Ids.of(1, 2, 3, 4), Float.POSITIVE_INFINITY, 2, 1, Float.NaN),
                        ranking(1, Ids.of(5), Float.NaN),
                        ranking(1, Ids.NONE));
        assertFused(new Fusion.Weighted().fuse(rankings, 5), Ids.of(1, 2, 3, 4, 5), 1, 1, 0, 0, 0);
    }
}
