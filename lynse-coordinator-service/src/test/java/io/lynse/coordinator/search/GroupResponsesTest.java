package io.lynse.coordinator.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.routing.GroupCalls.Result;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class GroupResponsesTest {
    private static final List<ShardGroupId> GROUPS =
            List.of(new ShardGroupId("sg0"), new ShardGroupId("sg1"));
    private static final Result<String> HITS = new Result.Done<>("hits");
    private static final LynseError DOWN = new LynseError.Unavailable("down", Duration.ZERO);
    private static final LynseError INVALID = LynseError.invalid("where", "syntax error");
    private static final LynseError BUSY = new LynseError.Overloaded("busy", Duration.ZERO);
    private static final LynseError DROPPED = new LynseError.NotFound("collection", "1");

    static final List<LynseError> SKIPPED = List.of(DOWN, new LynseError.DeadlineExceeded("slow"));
    static final List<Arguments> FAILING =
            List.of(
                    arguments("partial results are not allowed", HITS, DOWN, false),
                    arguments("the request is invalid", HITS, INVALID, true),
                    arguments(
                            "a skipped group precedes the invalid request",
                            new Result.Failed<String>(DOWN),
                            INVALID,
                            true),
                    arguments("the request exceeds a budget", HITS, BUSY, true),
                    arguments("the collection was dropped", HITS, DROPPED, true),
                    arguments("no group responds", new Result.Failed<String>(DOWN), DOWN, true));

    @ParameterizedTest
    @FieldSource("SKIPPED")
    void skipsAGroupThatDoesNotRespond(LynseError error) {
        var responses =
                GroupResponses.of(
                        GROUPS, List.of(HITS, new Result.Failed<>(error)), true, QueryControl.NONE);
        assertThat(responses.results()).containsExactly("hits");
        assertThat(responses.missing()).isEqualTo(Map.of("sg1", error.message()));
    }

    @ParameterizedTest
    @FieldSource("SKIPPED")
    void aCancelledQueryHasNoPartialResult(LynseError error) {
        var query = new QueryControl();
        query.cancel(error);
        List<Result<String>> results = List.of(HITS, new Result.Failed<>(error));
        assertThatThrownBy(() -> GroupResponses.of(GROUPS, results, true, query))
                .isInstanceOf(LynseException.class);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("FAILING")
    void fails(String when, Result<String> first, LynseError second, boolean allowsPartial) {
        assertThatThrownBy(() ->
                        GroupResponses.of(
                                GROUPS,
                                List.of(first, new Result.Failed<>(second)),
                                allowsPartial,
                                QueryControl.NONE))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed -> assertThat(failed.error()).isEqualTo(second));
    }
}
