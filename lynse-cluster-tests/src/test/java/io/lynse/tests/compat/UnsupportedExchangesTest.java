package io.lynse.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.compat.UnsupportedExchanges.Reason.After;
import io.lynse.tests.compat.UnsupportedExchanges.Reason.Feature;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

class UnsupportedExchangesTest {

    private static final ApiResponse OK = response(200, "{}");
    private static final ApiResponse NO_FILTERS =
            response(
                    400,
                    "{\"error\":\"not supported yet: where"
                            + " filters\",\"code\":\"invalid_argument\"}");
    private static final List<String> NO_DIFFERENCES = List.of();
    private static final List<String> DIFFERENCES = List.of("/a: want 1 got 2");

    @Test
    void readsNumbersWithTheirReason() {
        UnsupportedExchanges list =
                UnsupportedExchanges.parse(
                        List.of(
                                "# told so far",
                                "",
                                "12 where filters",
                                "13 after 12  # shows the row"));

        assertThat(list.reasons())
                .isEqualTo(Map.of(12, new Feature("where filters"), 13, new After(12)));
    }

    @Test
    void rejectsInvalidList() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> UnsupportedExchanges.parse(List.of("1 text", "1 text")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> UnsupportedExchanges.parse(List.of("2 after 1")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> UnsupportedExchanges.parse(List.of("3 text", "2 after 3")));
    }

    @Test
    void anUnlistedExchangeMustMatch() {
        assertThat(Replay.problem(OK, NO_DIFFERENCES, null)).isNull();
        assertThat(Replay.problem(OK, DIFFERENCES, null)).isNotNull();
        assertThat(Replay.problem(NO_FILTERS, NO_DIFFERENCES, null))
                .as("a rejection does not count as a match")
                .isNotNull();
    }

    @Test
    void listedExchangeMustBeRejectedWithFeatureName() {
        assertThat(Replay.problem(NO_FILTERS, DIFFERENCES, new Feature("where filters"))).isNull();
        assertThat(Replay.problem(NO_FILTERS, DIFFERENCES, new Feature("text search"))).isNotNull();
        assertThat(Replay.problem(OK, NO_DIFFERENCES, new Feature("where filters")))
                .contains("remove it from the list");
        assertThat(Replay.problem(response(500, "{}"), DIFFERENCES, new Feature("where filters")))
                .isNotNull();
    }

    @Test
    void dependentExchangeMustDifferButNotBeRejected() {
        assertThat(Replay.problem(OK, DIFFERENCES, new After(3))).isNull();
        assertThat(Replay.problem(OK, NO_DIFFERENCES, new After(3)))
                .contains("remove it from the list");
        assertThat(Replay.problem(NO_FILTERS, DIFFERENCES, new After(3))).isNotNull();
    }

    private static ApiResponse response(int status, String body) {
        return ResponseComparisonTest.response(status, body.getBytes(StandardCharsets.UTF_8));
    }
}
