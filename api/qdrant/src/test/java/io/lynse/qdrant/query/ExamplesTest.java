package io.lynse.qdrant.query;

import static io.lynse.qdrant.query.Fixtures.dense;
import static io.lynse.qdrant.query.Fixtures.plane;
import static io.lynse.qdrant.query.Fixtures.sparse;
import static io.lynse.qdrant.query.Fixtures.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.score.Objective;
import io.lynse.qdrant.model.VectorData;
import io.qdrant.client.grpc.Collections.Distance;

import org.junit.jupiter.api.Test;

import java.util.List;

class ExamplesTest {
    private static final List<VectorData> POSITIVE = List.of(dense(1, 0), dense(3, 0));
    private static final Examples BOTH = new Examples(POSITIVE, List.of(dense(0, 1)));
    private static final Objective SUM = Objective.WeightedSum.ofExamples(2, 1);

    @Test
    void theAverageMovesAwayFromTheNegativeMean() {
        assertThat(values(new Examples(POSITIVE, List.of()).average())).containsExactly(2, 0);
        assertThat(values(BOTH.average())).containsExactly(4, -1);
    }

    @Test
    void aSparseAverageHasTheIndicesOfAllExamples() {
        var examples =
                new Examples(
                        List.of(sparse(new long[] {1, 7}, 1, 2)),
                        List.of(sparse(new long[] {7, 9}, 4, 1)));

        assertThat(examples.average()).isEqualTo(sparse(new long[] {1, 7, 9}, 2, 0, -1));
    }

    @Test
    void examplesOfDifferentDimensionsAreRejected() {
        assertThatThrownBy(new Examples(POSITIVE, List.of(dense(1)))::average)
                .isInstanceOf(HttpRejection.class);
    }

    @Test
    void theBestScoreIsNegativeUnlessAPositiveExampleIsClosest() {
        assertThat(score(new Objective.BestScore(2), Distance.Dot, 1, 0)).isEqualTo(0.875f);
        assertThat(score(new Objective.BestScore(2), Distance.Dot, 0, 1)).isEqualTo(-0.75f);
        assertThat(score(new Objective.BestScore(2), Distance.Dot, 1, 3)).isEqualTo(-0.875f);
    }

    @Test
    void theSumSubtractsNegativeExamplesAndNegatesDistances() {
        assertThat(score(SUM, Distance.Dot, 1, 2)).isEqualTo(1 + 3 - 2);
        assertThat(score(SUM, Distance.Euclid, 1, 2)).isEqualTo(-4 - 8 + 2);
        assertThat(score(SUM, Distance.Manhattan, 1, 2)).isEqualTo(-2 - 4 + 2);
    }

    private static float score(Objective objective, Distance distance, float... point) {
        List<VectorData> examples = List.of(dense(1, 0), dense(3, 0), dense(0, 1));
        return Scorers.of(plane(distance), examples, objective).score(point, _ -> {});
    }
}
