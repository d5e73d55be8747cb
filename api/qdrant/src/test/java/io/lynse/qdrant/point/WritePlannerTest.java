package io.lynse.qdrant.point;

import static io.lynse.qdrant.model.Fixtures.SCHEMA;
import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.row.RowId;
import io.qdrant.client.grpc.Points.PointsUpdateOperation;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Objects;

class WritePlannerTest {
    private final RequestMemory memory = RequestMemory.unbounded();

    @AfterEach
    void releaseMemory() {
        memory.close();
    }

    @Test
    void upsertWritesTheLastPointOfEachId() {
        var write =
                (PointWrite.Upsert)
                        plan(
                                """
                                upsert{update_mode:InsertOnly
                                  points{id{num:1} vectors{vector{dense{data:[1,2]}}}}
                                  points{id{num:2} vectors{vector{dense{data:[3,4]}}}}
                                  points{id{num:1} vectors{vectors{vectors{key:'s' value{sparse{indices:7 values:1}}}}}}}
                                """);

        RowChange.Replace rows = write.rows();
        assertThat(rows.ids().toList()).containsExactly(RowId.of(1), RowId.of(2));
        assertThat(rows.presence()).isEqualTo(Presence.ABSENT);
        assertThat(rows.attachments()).map(VectorChanges::removeMain).containsExactly(true, false);
        assertThat(rows.attachments().getFirst().setSparse()).containsOnlyKeys("s");
        assertThat(rows.rows().vectors().row(0)).containsExactly(0, 0);
        assertThat(rows.rows().vectors().row(1)).containsExactly(3, 4);
    }

    @Test
    void vectorUpdatesOfOnePointAreMergedAndNormalized() {
        var write =
                (PointWrite.Update)
                        plan(
                                """
                                update_vectors{
                                  points{id{num:1} vectors{vector{dense{data:[3,4]}}}}
                                  points{id{num:1} vectors{vectors{vectors{key:'cos' value{dense{data:[3,4]}}}}}}}
                                """);

        assertThat(write.patch().vectors()).hasSize(1);
        VectorChanges changes = write.patch().vectors().getFirst();
        assertThat(Objects.requireNonNull(changes.main()).row(0)).containsExactly(3, 4);
        assertThat(changes.set().getFirst().vector().row(0)).containsExactly(0.6f, 0.8f);
    }

    @Test
    void deletesEveryKindOfVector() {
        var write =
                (PointWrite.Update)
                        plan(
                                "delete_vectors{points_selector{points{ids{num:1}}}"
                                        + " vectors{names:['','cos','s','s']}}");

        assertThat(write.patch().vectors())
                .containsExactly(
                        new VectorChanges(
                                null,
                                List.of(),
                                List.of("cos"),
                                null,
                                true,
                                Map.of(),
                                List.of("s")));
    }

    @Test
    void emptyFilterSelectsAllPointsAndEmptyListSelectsNone() {
        assertThat(plan("delete_points{points{filter{}}}"))
                .isEqualTo(new PointWrite.DeleteMatching(null));
        assertThat(((PointWrite.Delete) plan("delete_points{points{points{}}}")).ids().size())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    upsert{points{id{num:1} vectors{vector{dense{data:1}}}}} | 400 | expected dim: 2, got 1
                    upsert{points{id{num:1} vectors{vector{dense{}}}}} | 422 | points[0].vector
                    upsert{points{id{num:1} vectors{vector{dense{data:[1,nan]}}}}} | 400 | finite
                    upsert{points{id{num:1} vectors{vector{sparse{}}}}} | 400 | sparse and regular
                    upsert{points{id{num:1} vectors{vector{multi_dense{}}}}} | 422 | multi vector must not be empty
                    upsert{points{id{num:1} vectors{vectors{vectors{key:'x' value{sparse{}}}}}}} | 400 | Not existing vector name error: x
                    upsert{points{id{num:1} vectors{vectors{vectors{key:'x' value{sparse{indices:1}}}}}}} | 422 | points[0].vector.?.values
                    upsert{points{id{num:1} vectors{vectors{vectors{key:'s' value{sparse{indices:[1,1] values:[1,1]}}}}}}} | 422 | points[0].vector.?.indices
                    upsert{points{vectors{}}} | 400 | a point ID is missing
                    update_vectors{points{id{num:1} vectors{}}} | 422 | points[0].vector
                    delete_vectors{points_selector{filter{}} vectors{}} | 422 | vector names
                    delete_points{} | 400 | point ids or filter
                    delete_points{points{filter{must{}}}} | 400 | an empty condition
                    delete_points{points{filter{should{filter{}}}}} | 400 | an empty inner filter
                    delete_points{points{filter{must{nested{key:'a' filter{}}}}}} | 400 | an empty inner filter
                    delete_points{points{filter{must{filter{must{field{key:'a' range{}}}}}}}} | 400 | without a bound
                    delete_points{points{filter{must{field{key:'a' match{prefix:''}}}}}} | 400 | an empty prefix
                    delete_points{points{filter{must{field{key:'a' match{integer:1} range{lt:5}}}}}} | 400 | several tests
                    clear_payload{points{filter{must{field{key:'a' datetime_range{}}}}}} | 400 | without a bound
                    upsert{update_filter{must{field{key:'a' values_count{}}}}} | 400 | without a bound
                    clear_payload{} | 400 | point ids or filter
                    delete_payload{points_selector{filter{}} keys:'a..b'} | 400 | keys
                    """)
    void rejectsInvalidWrites(String operation, int status, String field) {
        assertRejected(() -> plan(operation), status, field);
    }

    @Test
    void batchLimitApplies() {
        assertThatThrownBy(
                        () -> plan("delete_points{points{points{" + "ids{num:1}".repeat(4) + "}}}"))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("max_batch_vectors");
    }

    private PointWrite plan(String operation) {
        return new WritePlanner(SCHEMA, new Limits(0, 3), memory)
                .operation(parse(PointsUpdateOperation.class, operation));
    }
}
