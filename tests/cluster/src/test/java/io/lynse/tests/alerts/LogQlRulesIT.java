package io.lynse.tests.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.http.running.QueryRegistry;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** LogQL alert rules and the import of Loki's rule files, over HTTP. */
@ExtendWith(SharedServers.class)
class LogQlRulesIT {
    private static final String STREAM = "ruler_shop";
    private static final String OTHER_STREAM = "ruler_other";
    private static final String BY_POD =
            "sum by (pod, zone) (count_over_time({app=\"ruler\"}[1h]))";
    private static final String FILE =
            """
            groups:
              - name: checkout
                interval: 1h
                labels: {team: core}
                rules:
                  - alert: Checkout errors
                    expr: %1$s > 1
                    labels: {severity: page, zone: "", owner: "{{ $labels.zone }}-ops"}
                    annotations: {summary: "{{ $value | humanize }} in {{ $labels.pod }}"}
                  - alert: Checkout errors
                    expr: %1$s == 1
                    labels: {severity: ticket, team: web}
                  - record: checkout:lines
                    expr: %1$s
            """
                    .formatted(BY_POD);

    @Test
    void importedRulesNotifyWithTheLabelsThatLokiSends(@TempDir Path directory) throws IOException {
        try (var webhook = new Webhook();
                Server node =
                        Server.node(
                                directory,
                                "127.0.0.1",
                                FreePorts.find(1).getFirst(),
                                Map.of(
                                        "lynse.alerts.webhook-url",
                                        "http://" + webhook.address()))) {
            Api api = node.api();
            pushEvents(api);
            importFile(
                            api,
                            FILE,
                            Map.of(
                                    "skip_refused",
                                    true,
                                    "external_labels",
                                    Map.of("site", "oslo", "team", "unused")))
                    .orFail("import");
            await().atMost(Server.TIMEOUT)
                    .until(() -> webhook.find("firing", "Checkout errors").size() >= 2);
            assertThat(
                            webhook.alerts.stream()
                                    .map(alert ->
                                            alert.get("labels") + " " + alert.get("annotations"))
                                    .distinct())
                    .containsExactlyInAnyOrder(
                            """
                            {"alertname":"Checkout errors","owner":"north-ops","pod":"a","severity":"page","site":"oslo","team":"core"} {"summary":"2 in a"}\
                            """,
                            """
                            {"alertname":"Checkout errors","pod":"b","severity":"ticket","site":"oslo","team":"web","zone":"north"} {}\
                            """);

            importFile(api, "groups: []", Map.of("prune", true)).orFail("prune");
            await().atMost(Server.TIMEOUT)
                    .until(() -> webhook.find("resolved", "Checkout errors").size() >= 2);
            checkPreviews(api);
            checkInvalidRules(api);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anImportIsAllOrNothingAndRepeatable(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        pushEvents(api);
        try {
            ApiResponse refused = importFile(api, FILE, Map.of());
            assertThat(refused.status()).isEqualTo(400);
            assertThat(refused.text()).contains("shop.yaml:13", "checkout:lines");
            assertThat(
                            actions(
                                    importFile(
                                            api,
                                            FILE,
                                            Map.of("skip_refused", true, "dry_run", true))))
                    .containsExactly("create", "create");
            assertThat(rules(api)).isEmpty();

            assertThat(actions(importFile(api, FILE, Map.of("skip_refused", true))))
                    .containsExactly("create", "create");
            // The console and the command line write a rule back as they have read it.
            for (JsonNode rule : rules(api))
                put(api, "rules/" + rule.get("name").asString(), rule.get("rule")).orFail("put");
            assertThat(actions(importFile(api, FILE, Map.of("skip_refused", true))))
                    .containsExactly("unchanged", "unchanged");
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            rules(api).stream()
                                                    .flatMap(rule ->
                                                            rule
                                                                    .findValuesAsString("pod")
                                                                    .stream()))
                                    .containsExactly("a", "b"));
        } finally {
            importFile(api, "groups: []", Map.of("prune", true)).orFail("prune");
            for (String stream : List.of(STREAM, OTHER_STREAM))
                api.send("DELETE", "/api/v1/indexes/" + stream, Map.of(), new byte[0])
                        .orFail("drop");
        }
        assertThat(rules(api)).isEmpty();
    }

    @Test
    void anOperatorSeesAndCancelsABackgroundQuery(SharedLayouts layouts) throws IOException {
        Server node = layouts.standalone();
        String path = "/api/v1/cluster/queries";
        boolean cancelled =
                node.context()
                        .getBean(QueryRegistry.class)
                        .runBackground(
                                "(alerts)",
                                "alert rule Listed",
                                BY_POD,
                                control -> {
                                    await().atMost(Server.TIMEOUT)
                                            .untilAsserted(() -> {
                                                JsonNode query =
                                                        node.api()
                                                                .get(path)
                                                                .json()
                                                                .at("/data/queries")
                                                                .valueStream()
                                                                .filter(each ->
                                                                        each.path("query")
                                                                                .asString()
                                                                                .equals(BY_POD))
                                                                .findFirst()
                                                                .orElseThrow();
                                                node.api()
                                                        .send(
                                                                "DELETE",
                                                                path
                                                                        + "/"
                                                                        + query.get("id")
                                                                                .asString(),
                                                                Map.of(),
                                                                new byte[0])
                                                        .orFail("cancel");
                                            });
                                    return control.isCancelled();
                                });
        assertThat(cancelled).isTrue();
        assertThat(node.api().get(path).text()).doesNotContain("Listed");
    }

    private static void checkPreviews(Api api) throws IOException {
        // Loki has no label for the tenant, and "/index" is only a line filter.
        String lines = "count_over_time({app=\"ruler\"} != \"/index\" [1h])";
        JsonNode ofTenant = preview(api, Map.of("query", lines, "stream", STREAM)).json();
        assertThat(ofTenant.findValuesAsString("pod")).containsExactly("a", "b");
        assertThat(ofTenant.findValuesAsString("index")).isEmpty();
        assertThat(preview(api, Map.of("query", lines)).json().findValuesAsString("index"))
                .contains(STREAM, OTHER_STREAM);
        assertThat(
                        preview(
                                        api,
                                        Map.of(
                                                "query",
                                                "sum by (index) (" + lines + ")",
                                                "stream",
                                                STREAM))
                                .json()
                                .findValuesAsString("index"))
                .containsExactly(STREAM);
        assertThat(preview(api, Map.of()).json().findValuesAsString("pod"))
                .containsExactly("a", "b", "c");
        assertThat(preview(api, Map.of("stream", OTHER_STREAM)).json().findValuesAsString("pod"))
                .containsExactly("c");
        assertThat(preview(api, Map.of("stream", "missing")).json().at("/data/hints")).hasSize(1);
        assertThat(preview(api, Map.of("query", "1 + 1")).json().findValuesAsString("value"))
                .containsExactly("2");
    }

    private static void checkInvalidRules(Api api) throws IOException {
        // Only an evaluation shows that two series become one alert.
        assertThat(preview(api, Map.of("labels", Map.of("pod", "same"))).status()).isEqualTo(400);
        assertThat(put(api, "rules/PromQl", rule(Map.of("query", "up == 0"))).status())
                .isEqualTo(422);
        List<Map<String, ?>> invalid =
                List.of(
                        Map.of("query", "{app=\"ruler\"}"),
                        Map.of("language", "promql"),
                        Map.of("window", "5m"),
                        Map.of("stream", "ruler*"),
                        Map.of("stream", "fake"),
                        Map.of("limit", -1),
                        Map.of("namespace", "without a group"),
                        Map.of("labels", Map.of("__name__", "x")),
                        Map.of("annotations", Map.of("summary", "{{ query \"up\" }}")));
        for (Map<String, ?> fields : invalid)
            assertThat(put(api, "rules/Invalid", rule(fields)).status())
                    .as("%s", fields)
                    .isEqualTo(400);
        assertThat(rules(api)).isEmpty();
    }

    private static void pushEvents(Api api) throws IOException {
        push(api, STREAM, "a", "one", "two");
        push(api, STREAM, "b", "one");
        push(api, OTHER_STREAM, "c", "one");
    }

    private static void push(Api api, String stream, String pod, String... lines)
            throws IOException {
        String nanos = Instant.now().minusSeconds(60).getEpochSecond() + "000000000";
        var entries =
                Map.of(
                        "stream",
                        Map.of("app", "ruler", "pod", pod, "zone", "north"),
                        "values",
                        Stream.of(lines).map(line -> List.of(nanos, line)).toList());
        ApiResponse response =
                api.send(
                        "POST",
                        "/loki/api/v1/push",
                        Map.of("Content-Type", "application/json", "X-Scope-OrgID", stream),
                        Api.JSON.writeValueAsBytes(Map.of("streams", List.of(entries))));
        assertThat(response.status()).as(response.text()).isEqualTo(204);
    }

    private static Map<String, ?> rule(Map<String, ?> fields) {
        var rule = new HashMap<String, Object>(Map.of("language", "logql", "query", BY_POD));
        rule.putAll(fields);
        return rule;
    }

    private static ApiResponse preview(Api api, Map<String, ?> fields) throws IOException {
        return api.post("/api/v1/alerts/test", rule(fields));
    }

    private static ApiResponse importFile(Api api, String yaml, Map<String, ?> options)
            throws IOException {
        var body = new HashMap<String, Object>(options);
        body.putAll(Map.of("files", Map.of("shop.yaml", yaml), "stream", STREAM));
        return put(api, "import", body);
    }

    private static List<String> actions(ApiResponse response) {
        return response.orFail("import").json().findValuesAsString("action");
    }

    private static List<JsonNode> rules(Api api) throws IOException {
        return api.get("/api/v1/alerts")
                .orFail("list")
                .json()
                .at("/data/rules")
                .valueStream()
                .filter(rule -> rule.get("rule").has("language"))
                .toList();
    }

    private static ApiResponse put(Api api, String path, Object body) throws IOException {
        return api.send(
                "PUT",
                "/api/v1/alerts/" + path,
                Map.of("Content-Type", "application/json"),
                Api.JSON.writeValueAsBytes(body));
    }
}
