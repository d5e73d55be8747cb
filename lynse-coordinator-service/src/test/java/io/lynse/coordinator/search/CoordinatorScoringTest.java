package io.lynse.coordinator.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.field.Fields;
import io.lynse.model.index.Metric;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.Scorer;
import io.lynse.model.score.VectorScorer;
import io.lynse.model.search.Hits;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class CoordinatorScoringTest {
    /** Several pages of rows whose vector is their id. The last row has no vector. */
    private static final List<WholeRow> ROWS =
            IntStream.rangeClosed(0, 600)
                    .mapToObj(id ->
                            new WholeRow(
                                    RowId.of(id),
                                    Fields.of(Map.of("n", id)),
                                    id == 600 ? null : new float[] {id},
                                    EncodedAttachments.NONE))
                    .toList();

    private static final Scorer LARGEST = nearest(new QueryVector.Dense(new float[] {1}));

    @Test
    void everyRowWithAVectorIsScoredOnce() {
        Hits hits = run(new ScoreRequest(LARGEST, null, null, 1000, true));

        assertThat(hits.ids().toList()).isEqualTo(Ids.range(0, 600).toList().reversed());
        assertThat(hits.fields().get(0)).isEqualTo(ROWS.get(599).fields());
    }

    @Test
    void onlyTheCandidatesAreScored() {
        Hits hits =
                run(new ScoreRequest(LARGEST, null, Candidates.of(Ids.range(0, 300)), 2, false));

        assertThat(hits.scores()).containsExactly(299, 298);
    }

    @Test
    void aShuffleSamplesAllRows() {
        Hits hits = run(new ScoreRequest(new Scorer.Shuffle(7), null, null, 200, false));

        assertThat(hits.ids().toList())
                .filteredOn(id -> RowId.ORDER.compare(id, RowId.of(300)) < 0)
                .hasSizeBetween(75, 125);
    }

    @Test
    void multivectorsNeedAnUpgradedMember() {
        Scorer maxSim = nearest(new QueryVector.Multi(Vectors.of(new float[] {1})));

        assertThat(CoordinatorScoring.supports(new ScoreRequest(maxSim, null, null, 1, false)))
                .isFalse();
    }

    private static Scorer nearest(QueryVector query) {
        return new VectorScorer(null, Metric.IP, List.of(query), new Objective.Nearest());
    }

    private static Hits run(ScoreRequest request) {
        assertThat(CoordinatorScoring.supports(request)).isTrue();
        return CoordinatorScoring.run(
                request,
                (page, _) -> read(page),
                RequestMemory.unbounded(),
                Deadline.after(Duration.ofMinutes(5)));
    }

    private static List<WholeRow> read(WholeRowRequest page) {
        return switch (page.selection()) {
            case WholeRowRequest.ById(Ids ids) ->
                    IntStream.range(0, ids.size())
                            .mapToObj(i -> ROWS.get((int) ids.intAt(i)))
                            .toList();
            case WholeRowRequest.Scan(var from, _, int limit) ->
                    ROWS.stream()
                            .filter(row -> from == null || RowId.ORDER.compare(row.id(), from) >= 0)
                            .limit(limit)
                            .toList();
        };
    }
}
