package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;

@ExtendWith(SharedServers.class)
class AccessLogsIT {
    private static final String LINE =
            "192.0.2.7 - - [04/Mar/2026:09:15:02 +0000] \"GET /a?b;status=7;host=x HTTP/1.1\" 404 5"
                    + " \"-\" \"curl/8.5\"";

    @ParameterizedTest
    @EnumSource(Layout.class)
    void everyProtocolExtractsTheColumns(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        String index = "access-protocols";
        String quoted = Api.JSON.writeValueAsString(LINE);
        send(api, "/api/v1/ingest/raw", index, LINE + "\n<190>Mar  4 09:15:02 nginx: " + LINE);
        send(api, "/api/v1/ingest", index, "[{\"event\":" + quoted + "}]");
        send(api, "/services/collector/event", index, "{\"event\":" + quoted + "}");
        send(
                api,
                "/" + index + "/_bulk",
                index,
                "{\"create\":{}}\n{\"@timestamp\":\"2026-03-04T09:15:03Z\",\"message\":"
                        + quoted
                        + "}\n");
        send(
                api,
                "/v1/logs",
                index,
                """
                {"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":%s}}]}]}]}
                """
                        .formatted(quoted));
        push(api, index);

        String totals = "stats count, sum(bytes), count(host) by status, method, client_ip";
        for (String command : List.of("", "| parse combined(_raw) ", "| unpack_combined ")) {
            assertThat(rows(api, "from " + index + " " + command + "| " + totals))
                    .as(command)
                    .isEqualTo("[[404,\"GET\",\"192.0.2.7\",7,35,0]]");
        }
    }

    @Test
    void theParsersOfLogQlKeepTheirLabelNames(SharedLayouts layouts) throws IOException {
        Api api = layouts.standalone().api();
        push(api, "access-logql");
        String query =
                """
                sum by (status, method, uri) (count_over_time({index="access-logql"}
                  | pattern `<uri> - - <_> "<method> <_>" <_> <status> <_>` [1m]))
                """;

        JsonNode result =
                api.get(
                                "/loki/api/v1/query?time=1772615710&query="
                                        + URLEncoder.encode(query, UTF_8))
                        .orFail(query)
                        .json()
                        .at("/data/result");

        assertThat(result).hasSize(1);
        assertThat(result.at("/0/metric"))
                .isEqualTo(
                        Api.JSON.valueToTree(
                                Map.of("status", "5", "method", "GET", "uri", "192.0.2.7")));
    }

    private static void push(Api api, String index) throws IOException {
        var stream =
                Map.of(
                        "stream", Map.of("job", "access-logs"),
                        "values", List.of(List.of("1772615702000000000", LINE)));
        send(
                api,
                "/loki/api/v1/push",
                index,
                Api.JSON.writeValueAsString(Map.of("streams", List.of(stream))));
    }

    private static void send(Api api, String path, String index, String body) throws IOException {
        var headers = Map.of("X-Index", index, "Content-Type", "application/json");
        var response = api.send("POST", path, headers, body.getBytes(UTF_8));
        assertThat(response.status()).as("%s: %s", path, response).isBetween(200, 204);
    }

    private static String rows(Api api, String query) throws IOException {
        return api.post("/api/v1/query", Map.of("q", query))
                .orFail(query)
                .json()
                .at("/data/rows")
                .toString();
    }
}
