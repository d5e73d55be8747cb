package io.lynse.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.status.ProblemCode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the parallel lists {@code degraded_codes} and {@code degraded_reasons}. They appear in
 * {@code /cluster_info} and under {@code metadata} in {@code /coordinator_status}.
 */
public final class StatusProblems {

    private StatusProblems() {}

    /** Returns the messages of the problems that have the given code. */
    public static List<String> messages(JsonNode status, ProblemCode code) {
        JsonNode codes = status.required("degraded_codes");
        JsonNode reasons = status.required("degraded_reasons");
        assertThat(codes).hasSameSizeAs(reasons);
        return IntStream.range(0, codes.size())
                .filter(i -> codes.get(i).asString().equals(code.toString()))
                .mapToObj(i -> reasons.get(i).asString())
                .toList();
    }

    /**
     * Asserts that the status lists a problem with the given code.
     *
     * @param details the addresses, flags and commands that the problem's message must name
     */
    public static void assertReports(JsonNode status, ProblemCode code, String... details) {
        assertThat(messages(status, code))
                .as("%s among %s", code, status.path("degraded_reasons"))
                .anyMatch(
                        message -> Stream.of(details).allMatch(message::contains),
                        "names " + List.of(details));
    }
}
