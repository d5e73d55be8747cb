package io.lynse.qdrant.query;

import static io.lynse.qdrant.query.Fixtures.hit;
import static io.lynse.qdrant.query.Fixtures.ids;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;

class FusionsTest {
    private static final List<List<Hit>> LISTS =
            List.of(List.of(hit(3, 30), hit(2, 20), hit(1, 10)), List.of(hit(4, 7), hit(2, 7)));

    @Test
    void rankFusionAddsReciprocalRanksAndOrdersTiesById() {
        List<Hit> fused = Fusions.byRank(LISTS, 2, List.of(1f, 1f));

        assertThat(ids(fused)).containsExactly(2L, 3L, 4L, 1L);
        assertScores(fused, 2 / 3.0, 0.5, 0.5, 0.25);
    }

    @Test
    void aWeightDividesRanksAndAWeightOfZeroAddsNothing() {
        List<Hit> fused = Fusions.byRank(LISTS, 60, List.of(2f, 0f));

        assertThat(ids(fused)).containsExactly(3L, 2L, 1L, 4L);
        assertScores(fused, 1 / 59.5, 1 / 60.0, 1 / 60.5, 0);
    }

    @Test
    void scoreFusionScalesByTheSampleDeviationAndGivesEqualScoresOneHalf() {
        List<Hit> fused = Fusions.byScore(LISTS, Collections.nCopies(LISTS.size(), 1f));

        assertThat(ids(fused)).containsExactly(2L, 3L, 4L, 1L);
        assertScores(fused, 1, 2 / 3.0, 0.5, 1 / 3.0);
    }

    @Test
    void scoreFusionAcceptsEmptyListsAndSingleHits() {
        assertThat(Fusions.byScore(List.of(List.of(), List.of(hit(1, -9))), List.of(1f, 1f)))
                .containsExactly(hit(1, 0.5f));
    }

    private static void assertScores(List<Hit> hits, double... expected) {
        assertThat(hits.stream().mapToDouble(Hit::score).toArray())
                .containsExactly(expected, within(1e-6));
    }
}
