package io.lynse.qdrant.query;

import static io.lynse.qdrant.query.Fixtures.dense;
import static io.lynse.qdrant.query.Fixtures.hit;
import static io.lynse.qdrant.query.Fixtures.ids;
import static io.lynse.qdrant.query.Fixtures.plane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.qdrant.query.MarginalRelevance.Candidate;
import io.qdrant.client.grpc.Collections.Distance;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CancellationException;

class MarginalRelevanceTest {
    // The query is the origin. Point 2 is next to point 1, and point 3 is on the other side.
    private static final List<Candidate> CANDIDATES =
            List.of(
                    new Candidate(hit(1, 1), dense(1, 0)),
                    new Candidate(hit(2, 1.5f), dense(1.5f, 0)),
                    new Candidate(hit(3, 2), dense(-2, 0)),
                    new Candidate(hit(4, 9), dense(9, 0)));

    @Test
    void withoutDiversityTheOrderIsThatOfRelevance() {
        assertThat(ids(select(1, 10))).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void aNearDuplicateIsSkippedAndScoresAreUnchanged() {
        assertThat(select(0.5f, 2)).containsExactly(hit(1, 1), hit(3, 2));
    }

    @Test
    void withOnlyDiversityEachPointIsFarthestFromAllSelectedOnes() {
        assertThat(ids(select(0, 4))).containsExactly(1L, 4L, 3L, 2L);
    }

    @Test
    void theCallbackCanEndTheSelection() {
        Runnable cancel =
                () -> {
                    throw new CancellationException();
                };

        assertThatThrownBy(() -> MarginalRelevance.select(query(1), CANDIDATES, 4, cancel))
                .isInstanceOf(CancellationException.class);
    }

    private static List<Hit> select(float lambda, int limit) {
        return MarginalRelevance.select(query(lambda), CANDIDATES, limit, () -> {});
    }

    private static Scoring.Diverse query(float lambda) {
        var nearest = new Scoring.Nearest(plane(Distance.Euclid), dense(0, 0), 0, false);
        return new Scoring.Diverse(nearest, CANDIDATES.size(), lambda);
    }
}
