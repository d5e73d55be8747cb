package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.tests.alerts.Webhook;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** An alert rule with the alerts 0, 1, 2 and so on, which fire until the rule is deleted. */
final class NumberedAlerts {
    private static final String NAME = "Incident";
    private static final String RULE = "/api/v1/alerts/rules/" + NAME;

    /** Each event seals its block, so that the rule reads the object store. */
    private static final String PADDING = "x".repeat(10_000);

    private final RoundRobin client;
    private final Webhook webhook;
    private int fired;

    NumberedAlerts(RoundRobin client, Webhook webhook) {
        this.client = client;
        this.webhook = webhook;
    }

    void createRule() throws IOException {
        client.sendJson(
                "PUT",
                RULE,
                Map.of(
                        "query", "index=incidents | stats count by incident",
                        "window", "2h",
                        "interval", "1s",
                        "delay", "1s"));
    }

    /** Ingests the event of the next alert, and waits until the webhook has received that alert. */
    void fireNext() throws IOException {
        String line = "incident=%d %s".formatted(fired++, PADDING);
        client.send(
                "/api/v1/ingest/raw",
                Map.of("X-Index", "incidents"),
                line.getBytes(StandardCharsets.UTF_8));
        awaitAll("firing");
    }

    void assertNoEvaluationFailed() {
        assertThat(webhook.find("firing", "LynseAlertRuleFailed")).isEmpty();
    }

    /** Verifies that each alert has fired without interruption, and ends it. */
    void verifyAndResolve() throws IOException {
        assertThat(webhook.find("resolved", NAME)).isEmpty();
        // A repeated notification has the same start time.
        assertThat(
                        webhook.find("firing", NAME).stream()
                                .map(alert -> List.of(number(alert), alert.path("startsAt")))
                                .distinct())
                .hasSize(fired);
        client.send("DELETE", RULE, Map.of(), new byte[0], 204);
        awaitAll("resolved");
    }

    private void awaitAll(String state) {
        List<Integer> expected = IntStream.range(0, fired).boxed().toList();
        await(state + " alerts")
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () ->
                                assertThat(webhook.find(state, NAME))
                                        .map(NumberedAlerts::number)
                                        .hasSameElementsAs(expected));
    }

    private static int number(JsonNode alert) {
        return Integer.parseInt(alert.at("/labels/incident").asString());
    }
}
