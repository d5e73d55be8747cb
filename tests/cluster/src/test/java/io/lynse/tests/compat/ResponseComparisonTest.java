package io.lynse.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

class ResponseComparisonTest {

    private static final String DIRECTORY = "/tmp/folder";

    @ParameterizedTest
    @CsvSource({"single, 730", "single-auth, 18", "cluster, 359"})
    void recordingMatchesItself(String name, int size) throws IOException {
        Recording recording = Recording.read(name);

        assertThat(recording.exchanges())
                .hasSize(size)
                .allSatisfy(exchange -> {
                    byte[] body =
                            exchange.responseJson() == null
                                    ? exchange.responseBytes()
                                    : Api.JSON.writeValueAsBytes(exchange.responseJson());
                    assertThat(
                                    ResponseComparison.differences(
                                            exchange, response(exchange.status(), body), DIRECTORY))
                            .as("#" + exchange.number())
                            .isEmpty();
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"status\":\"success\",\"params\":{\"items\":{\"ids\":[1,2],\"scores\":[0.5,0.25]}}}",
                "{\"status\":\"success\",\"params\":{\"items\":{\"ids\":[1,2],\"scores\":[0.50001,0.25]}},\"more\":1}",
                "{\"params\":{\"items\":{\"scores\":[0.5,0.25],\"ids\":[1,2]}},\"status\":\"success\"}"
            })
    void acceptsEquivalentResponses(String body) {
        assertThat(compare(SEARCH, 200, body)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200 |"
                    + " {\"status\":\"success\",\"params\":{\"items\":{\"ids\":[1,2],\"scores\":[0.5,0.26]}}}"
                    + "   | /params/items/scores/1",
                "200 |"
                    + " {\"status\":\"success\",\"params\":{\"items\":{\"ids\":[2,1],\"scores\":[0.5,0.25]}}}"
                    + "   | /params/items/ids/0",
                "200 |"
                    + " {\"status\":\"success\",\"params\":{\"items\":{\"ids\":[1],\"scores\":[0.5,0.25]}}}"
                    + "     | want 2 items",
                "200 |"
                    + " {\"status\":\"success\",\"params\":{\"items\":{\"ids\":[1,\"2\"],\"scores\":[0.5,0.25]}}}"
                    + " | /params/items/ids/1",
                "200 | {\"status\":\"success\",\"params\":{}}                                      "
                        + "            | /params/items: missing",
                "200 | nothing                                                                     "
                        + "            | not JSON",
                "400 | {\"error\":\"no\"}                                                          "
                        + "            | status"
            })
    void reportsDifferencesVisibleToClients(int status, String body, String expected) {
        assertThat(compare(SEARCH, status, body)).first().asString().contains(expected);
    }

    @Test
    void readsVolatileAndUnorderedPointers() {
        String line =
                SEARCH.replace(
                        "\"volatile\":[]",
                        "\"volatile\":[\"/params/items/scores\"],\"unordered\":[\"/params/items/ids\"]");

        assertThat(
                        compare(
                                line,
                                200,
                                "{\"status\":\"success\",\"params\":{\"items\":{\"ids\":[2,1],\"scores\":[]}}}"))
                .isEmpty();
        assertThat(
                        compare(
                                line,
                                200,
                                "{\"status\":\"success\",\"params\":{\"items\":{\"ids\":[2,2],\"scores\":[]}}}"))
                .isNotEmpty();
    }

    @Test
    void comparesOnlyCodeAndRequiredFragmentsOfErrors() {
        String line =
                SEARCH.replace("\"status\":200", "\"status\":400")
                        .replace(
                                "\"volatile\":[]",
                                "\"volatile\":[],\"error_contains\":[\"already exists\"]")
                        .replaceFirst(
                                "\"response_json\".*",
                                "\"response_json\":{\"error\":\"external id 7 already"
                                        + " exists\",\"code\":\"invalid_argument\"}}");

        assertThat(
                        compare(
                                line,
                                400,
                                "{\"error\":\"row 7 already"
                                        + " exists\",\"code\":\"invalid_argument\"}"))
                .isEmpty();
        assertThat(compare(line, 400, "{\"error\":\"row 7 already exists\",\"code\":\"conflict\"}"))
                .isNotEmpty();
        assertThat(
                        compare(
                                line,
                                400,
                                "{\"error\":\"row 7 is there\",\"code\":\"invalid_argument\"}"))
                .isNotEmpty();
    }

    @Test
    void comparesOnlyStatusForKnownLynseDbBugs() {
        String line =
                SEARCH.replace(
                        "\"volatile\":[]",
                        "\"volatile\":[],\"original_bug\":\"it should not\",\"ours_status\":[400]");

        assertThat(compare(line, 200, "anything")).isEmpty();
        assertThat(compare(line, 400, "anything")).isEmpty();
        assertThat(compare(line, 500, "anything")).isNotEmpty();
    }

    @Test
    void comparesEveryByteOfBinaryResponses() throws IOException {
        Exchange binary =
                Recording.read("single").exchanges().stream()
                        .filter(each ->
                                each.path().startsWith("/head_binary")
                                        && each.status() == 200
                                        && each.responseBytes().length > 8)
                        .findFirst()
                        .orElseThrow();
        byte[] body = binary.responseBytes();
        byte[] otherId = body.clone();
        otherId[body.length - 5]++;

        assertThat(ResponseComparison.differences(binary, response(200, body), DIRECTORY))
                .isEmpty();
        assertThat(
                        ResponseComparison.differences(
                                binary,
                                response(200, Arrays.copyOf(body, body.length - 1)),
                                DIRECTORY))
                .isNotEmpty();
        assertThat(
                        ResponseComparison.differences(
                                binary,
                                response(200, Arrays.copyOf(body, body.length + 1)),
                                DIRECTORY))
                .isNotEmpty();
        assertThat(ResponseComparison.differences(binary, response(200, otherId), DIRECTORY))
                .isNotEmpty();
    }

    @Test
    void ignoresServerDirectoryPath() {
        String line =
                SEARCH.replaceFirst(
                        "\"response_json\".*", "\"response_json\":{\"path\":\"{{TMP}}/out\"}}");

        assertThat(compare(line, 200, "{\"path\":\"/tmp/folder/out\"}")).isEmpty();
        assertThat(compare(line, 200, "{\"path\":\"/tmp/other/out\"}")).isNotEmpty();
    }

    private static final String SEARCH =
            """
            {"n":1,"scenario":"s","method":"POST","path":"/search","headers":{},"body_json":{},"status":200,"volatile":[],\
            "response_json":{"status":"success","params":{"items":{"ids":[1,2],"scores":[0.5,0.25]}}}}\
            """;

    private static List<String> compare(String line, int status, String body) {
        return ResponseComparison.differences(
                Exchange.parse(line),
                response(status, body.getBytes(StandardCharsets.UTF_8)),
                DIRECTORY);
    }

    static ApiResponse response(int status, byte[] body) {
        return new ApiResponse(status, HttpHeaders.of(Map.of(), (_, _) -> true), body);
    }
}
