package io.lynse.tests.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Alert rules over HTTP, on one node with a webhook. */
class AlertRoutesIT {
    private static final String RULES = "/api/v1/alerts/rules/";
    private static final String TEST = "/api/v1/alerts/test";
    private static final String TEXT = "<b>\"{{value}}\" $1 \\ é";

    @Test
    void rulesAreTestedValidatedAndDelivered(@TempDir Path directory) throws IOException {
        try (var webhook = new Webhook();
                Server node =
                        Server.node(
                                directory,
                                "127.0.0.1",
                                FreePorts.find(1).getFirst(),
                                Map.of(
                                        "lynse.alerts.webhook-url",
                                        "http://me:p%40ss@"
                                                + webhook.address()
                                                + "/hook?t=s3cret"))) {
            Api api = node.api();
            var events =
                    Stream.of("a", "a", "b")
                            .map(host ->
                                    Map.of(
                                            "event",
                                            TEXT,
                                            "host",
                                            host,
                                            "fields",
                                            Map.of("k8s.pod", "x".repeat(300) + host)))
                            .toList();
            api.postJson("/api/v1/ingest", Api.JSON.writeValueAsString(events)).orFail("ingest");
            checkInvalidRules(api);
            checkPreviews(api);
            checkDelivery(api, webhook);
        }
    }

    private static void checkInvalidRules(Api api) throws IOException {
        List<Map<String, ?>> invalid =
                List.of(
                        Map.of("query", "host=a | delete"),
                        Map.of("query", "* | stats count | outputlookup t"),
                        Map.of("query", "* | append [search * | outputlookup t]"),
                        Map.of("query", "earliest=-1h | stats count"),
                        Map.of("query", "* | stats count by"),
                        Map.of("query", "* | stats count as n"),
                        Map.of("query", "* | stats count by host | table count"),
                        Map.of("query", "* | stats count by host", "labels", Map.of("host", "x")),
                        Map.of("query", "* | stats count", "annotations", Map.of("a", "{{host}}")),
                        Map.of("query", "*", "condition", "count => 1"),
                        Map.of("query", "*", "labels", Map.of("a-b", "x")),
                        Map.of("query", "*", "labels", Map.of("a", 1)),
                        Map.of("query", "*", "window", "1m", "interval", "2m"),
                        Map.of("query", "*", "window", "99999999999999999999w"),
                        Map.of("query", "*", "webhook", "elsewhere"));
        for (Map<String, ?> rule : invalid) {
            assertThat(put(api, "Invalid", rule).status()).as("%s", rule).isEqualTo(400);
            assertThat(api.post(TEST, rule).status()).as("%s", rule).isEqualTo(400);
        }
        assertThat(api.get(RULES + "Invalid").status()).isEqualTo(404);
    }

    private static void checkPreviews(Api api) throws IOException {
        assertThat(preview(api, "*", "count == 3")).hasSize(1);
        assertThat(preview(api, "from nothing | stats count", "count < 1")).hasSize(1);
        Map<String, ?> byPattern =
                Map.of("query", "* | patterns", "group_by", List.of("pattern"), "window", "1h");
        assertThat(api.post(TEST, byPattern).json().findValues("pattern")).hasSize(1);
        assertThat(preview(api, "host=c", "count == 0")).hasSize(1);
        api.postJson("/api/v1/ingest", "[{\"event\":\"x\",\"index\":\"shop\"}]").orFail("ingest");
        assertThat(api.post(TEST, Map.of("query", "*", "window", "1h")).json().at("/data/hints"))
                .singleElement()
                .satisfies(hint -> assertThat(hint.asString()).contains("'shop'"));
        assertThat(
                        preview(api, "* | stats count as n by host | rename host as server", "n>=2")
                                .findValuesAsString("server"))
                .containsExactly("a");
        assertThat(
                        preview(api, "* | stats count by k8s.pod", "count > 0")
                                .findValuesAsString("k8s_pod"))
                .hasSize(2)
                .allMatch(label -> label.length() == 256);
        assertThat(
                        api.post(
                                        TEST,
                                        Map.of(
                                                "query",
                                                "* | stats count by host",
                                                "condition",
                                                "host > 1",
                                                "window",
                                                "1h"))
                                .status())
                .isEqualTo(400);
    }

    private static void checkDelivery(Api api, Webhook webhook) throws IOException {
        webhook.status = 307;
        put(
                        api,
                        "PrivateRule",
                        Map.of(
                                "query",
                                "host=a",
                                "window",
                                "1h",
                                "delay",
                                "0s",
                                "annotations",
                                Map.of("summary", "{{ value }}: {{_raw}}")))
                .orFail("rule");
        put(api, "PrivateBroken", Map.of("query", "* | lookup PrivateTable host")).orFail("rule");
        String health =
                await().atMost(Duration.ofMinutes(2))
                        .until(
                                () -> api.get("/api/v1/cluster/health").text(),
                                text ->
                                        text.contains("alert_delivery_failed")
                                                && text.contains("alert_rule_failed"));
        webhook.status = 200;
        assertThat(health + api.get("/metrics").text())
                .doesNotContain("Private", "s3cret", webhook.address());
        assertThat(api.get("/api/v1/alerts").text())
                .contains("PrivateTable")
                .doesNotContain("s3cret", webhook.address());

        assertThat(
                        webhook.awaitAlert("firing", "PrivateRule")
                                .at("/annotations/summary")
                                .asString())
                .isEqualTo("2: " + TEXT);
        assertThat(
                        webhook.awaitAlert("firing", "LynseAlertRuleFailed")
                                .at("/labels/rule")
                                .asString())
                .isEqualTo("PrivateBroken");
        assertThat(webhook.requests).containsExactly("/hook?t=s3cret Basic bWU6cEBzcw==");
    }

    private static JsonNode preview(Api api, String query, String condition) throws IOException {
        return api.post(TEST, Map.of("query", query, "condition", condition, "window", "1h"))
                .orFail(query)
                .json()
                .at("/data/matches");
    }

    private static ApiResponse put(Api api, String name, Map<String, ?> rule) throws IOException {
        return api.send("PUT", RULES + name, Map.of(), Api.JSON.writeValueAsBytes(rule));
    }
}
