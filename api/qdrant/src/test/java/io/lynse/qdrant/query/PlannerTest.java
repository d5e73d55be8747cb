package io.lynse.qdrant.query;

import static io.lynse.qdrant.query.Fixtures.parse;
import static io.lynse.qdrant.query.Fixtures.plane;
import static io.lynse.qdrant.query.Fixtures.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Points.QueryPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** The requests are in protobuf's text format. */
class PlannerTest {
    private static final String FUSION = " query { fusion: RRF } ";

    /** Every collection has point 1 with the vector (3, 4), and point 2 without a vector. */
    private static final class FakeLookup implements Planner.Lookup {
        long chargedBytes;

        @Override
        public void countCopy(long bytes) {
            chargedBytes += bytes;
        }

        @Override
        public Schema collection(String name) {
            return new Schema(
                    new CollectionName("db", name),
                    2,
                    Map.of("", plane(Distance.Cosine), "s", new VectorSpace.Sparse("s", false)),
                    Map.of(),
                    false);
        }

        @Override
        public VectorData average(Examples examples) {
            return examples.average();
        }

        @Override
        public List<WholeRow> points(Schema collection, List<RowId> ids, String vectorName) {
            return List.of(
                    new WholeRow(
                            RowId.of(1), Fields.EMPTY, new float[] {3, 4}, EncodedAttachments.NONE),
                    new WholeRow(RowId.of(2), Fields.EMPTY, null, EncodedAttachments.NONE));
        }
    }

    @Test
    void theFilterOfEveryStageIsCharged() {
        String filter =
                "filter { must { field { key: 'a' match { keyword: '%s' } } } }"
                        .formatted("x".repeat(1_000));
        QueryPoints request =
                parse("prefetch { " + filter + " }" + FUSION + filter, QueryPoints.class);
        var lookup = new FakeLookup();

        Stage root = Planner.plan(request, lookup.collection("points"), lookup);

        assertThat(lookup.chargedBytes)
                .isGreaterThan(4_000)
                .isEqualTo(Conditions.andBytes(root.where(), root.prefetches().getFirst().where()));
    }

    @Test
    void anEmptyRequestReturnsTenPointsById() {
        assertThat(plan(""))
                .isEqualTo(new Stage(new Scoring.ById(), List.of(), null, 10, null, null));
    }

    @Test
    void theLimitIncludesTheOffsetAndCannotOverflow() {
        assertThat(plan("limit: 3 offset: 4").limit()).isEqualTo(7);
        assertThat(plan("limit: 3 offset: 4 query { sample: Random }").limit()).isEqualTo(3);
        assertThat(plan("limit: 18446744073709551615 offset: 18446744073709551615").limit())
                .isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void anExampleInAPrefetchIsExcludedFromTheWholeQuery() {
        Stage root = plan("prefetch { query { nearest { id { num: 1 } } } }" + FUSION);

        assertThat(root.where()).isEqualTo(new Condition("NOT has_id(1)"));
        assertThat(root.scoring()).isEqualTo(new Scoring.RankFusion(2, List.of(1f)));
        assertThat(queryVector(root.prefetches().getFirst())).containsExactly(0.6f, 0.8f);
    }

    @Test
    void anExampleOfAnotherCollectionIsNotExcluded() {
        String query = "query { nearest { id { num: 1 } } } lookup_from { collection_name: '%s' }";

        assertThat(plan(query.formatted("other")).where()).isNull();
        assertThat(plan(query.formatted("points")).where()).isNotNull();
    }

    @Test
    void examplesAreAveragedBeforeTheyAreNormalized() {
        Stage root =
                plan(
                        "query { recommend { positive { dense { data: [6, 0] } }"
                                + " positive { dense { data: [0, 8] } } } }");

        assertThat(queryVector(root)).containsExactly(0.6f, 0.8f);
    }

    @Test
    void mmrHasAsManyCandidatesAsResultsByDefault() {
        Stage root = plan("limit: 4 query { nearest_with_mmr { nearest { id { num: 1 } } } }");

        var diverse = (Scoring.Diverse) root.scoring();
        assertThat(diverse.candidates()).isEqualTo(4);
        assertThat(diverse.lambda()).isEqualTo(0.5f);
    }

    @Test
    void theDepthAndTheNumberOfPrefetchesAreLimited() {
        String deepest = "";
        for (int i = 0; i < QueryLimits.PREFETCH_DEPTH_MAX; i++)
            deepest = "prefetch {" + deepest + "}" + FUSION;
        String widest = "prefetch {}".repeat(QueryLimits.PREFETCHES_MAX) + FUSION;

        assertThat(plan(deepest).prefetches()).hasSize(1);
        assertThat(plan(widest).prefetches()).hasSize(QueryLimits.PREFETCHES_MAX);
        rejects("prefetch {" + deepest + "}" + FUSION, 400, "nested levels");
        rejects("prefetch {}" + widest, 400, "number of prefetches");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    limit: 0 | 422 | limit
                    prefetch {} | 400 | prefetches
                    score_threshold: 1 | 400 | score_threshold
                    query { fusion: RRF } | 400 | prefetches
                    prefetch {} query { fusion: DBSF } using: "s" | 400 | using
                    prefetch {} query { rrf { k: 0 } } | 422 | query.rrf.k
                    prefetch {} query { rrf { weights: [1, 2] } } | 400 | weights
                    query { nearest { dense { data: 1 } } } | 400 | dimension
                    query { nearest { dense { data: [1, nan] } } } | 400 | finite
                    query { nearest { dense { data: [1, 2] } } } using: "s" | 400 | sparse
                    query { nearest { dense { data: [1, 2] } } } using: "other" | 400 | other
                    prefetch { query { nearest { id { num: 3 } } } } query { fusion: RRF } using: "s" | 404 | id 3
                    query { nearest { id { num: 2 } } } | 404 | Vector
                    query { nearest { id { num: 3 } } } | 404 | id 3
                    query { nearest { id { num: 3 } } } lookup_from { collection_name: "o" vector_name: "x" } | 404 | id 3
                    query { nearest { id { num: 1 } } } lookup_from { collection_name: "o" vector_name: "x" } | 400 | name error: x
                    query { nearest_with_mmr { mmr { diversity: 2 } } } | 422 | diversity
                    query { recommend { positive { dense {} } } } | 400 | empty
                    query { recommend {} } | 422 | query.recommend
                    query { recommend { negative { id { num: 1 } } } } | 400 | Positive
                    query { nearest { multi_dense {} } } | 422 | must not be empty
                    query { nearest { multi_dense { vectors { data: [1, 2] } } } } | 400 | multivector
                    query { discover {} } | 422 | query.discover.target
                    query { context { pairs { positive { id { num: 1 } } } } } | 400 | missing
                    query { relevance_feedback {} } | 422 | feedback
                    query { relevance_feedback { feedback {} } } | 422 | strategy
                    query { relevance_feedback { feedback {} strategy { naive { b: -1 } } } } | 422 | naive.b
                    query { relevance_feedback { feedback { score: nan } strategy { naive {} } } } | 422 | score
                    query { formula {} } | 400 | Formula without prefetches
                    prefetch {} query { formula {} } | 400 | an expression is missing
                    """)
    void rejects(String request, int status, String named) {
        assertThatThrownBy(() -> plan(request))
                .hasMessageContaining(named)
                .isInstanceOfSatisfying(
                        HttpRejection.class, error -> assertThat(error.status()).isEqualTo(status));
    }

    private static Stage plan(String request) {
        var lookup = new FakeLookup();
        return Planner.plan(parse(request, QueryPoints.class), lookup.collection("points"), lookup);
    }

    private static float[] queryVector(Stage stage) {
        return values(((Scoring.Nearest) stage.scoring()).vector());
    }
}
