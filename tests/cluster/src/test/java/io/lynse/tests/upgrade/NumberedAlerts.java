package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.alerts.Webhook;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Alert rules that each have the alerts 0, 1, 2 and so on, which fire until the rule is deleted.
 */
final class NumberedAlerts {
    private static final String RULES = "/api/v1/alerts/rules/";

    /** Each event seals its block, so that the rule reads the object store. */
    private static final String PADDING = "x".repeat(10_000);

    /**
     * The successor of a leader of release 0.7.0 evaluates up to ten minutes of windows again. With
     * a shorter interval, a loaded machine needs minutes for that.
     */
    private static final String INTERVAL = "5s";

    private final RoundRobin client;
    private final Webhook webhook;
    private final List<String> names = new ArrayList<>();
    private int fired;

    NumberedAlerts(RoundRobin client, Webhook webhook) {
        this.client = client;
        this.webhook = webhook;
    }

    void createRule() throws IOException {
        create(
                "Incident",
                Map.of("query", "index=incidents | stats count by incident", "window", "2h"));
    }

    void createLogQlRule() throws IOException {
        String query = "sum by (incident) (count_over_time({index=`incidents`}[2h]))";
        create("LogQlIncident", Map.of("language", "logql", "query", query));
    }

    private void create(String name, Map<String, ?> rule) throws IOException {
        client.sendJson(
                "PUT",
                RULES + name,
                RequestBodies.merge(rule, Map.of("interval", INTERVAL, "delay", "1s")));
        names.add(name);
    }

    /** Ingests the event of the next alert, and waits until the webhook has received that alert. */
    void fireNext() throws IOException {
        String line = "incident=%d %s".formatted(fired++, PADDING);
        client.send(
                "/api/v1/ingest/raw",
                Map.of("X-Index", "incidents"),
                line.getBytes(StandardCharsets.UTF_8));
        for (String name : names) awaitAll("firing", name);
    }

    void assertNoEvaluationFailed() {
        assertThat(webhook.find("firing", "LynseAlertRuleFailed")).isEmpty();
    }

    /** Verifies that each alert has fired without interruption, and ends it. */
    void verifyAndResolve() throws IOException {
        for (String name : names) verifyAndResolve(name);
    }

    private void verifyAndResolve(String name) throws IOException {
        assertThat(webhook.find("resolved", name)).isEmpty();
        // A repeated notification has the same start time.
        assertThat(
                        webhook.find("firing", name).stream()
                                .map(alert -> List.of(number(alert), alert.path("startsAt")))
                                .distinct())
                .hasSize(fired);
        client.send("DELETE", RULES + name, Map.of(), new byte[0], 204);
        awaitAll("resolved", name);
    }

    private void awaitAll(String state, String name) {
        List<Integer> expected = IntStream.range(0, fired).boxed().toList();
        await(state + " alerts of " + name)
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() ->
                        assertThat(webhook.find(state, name))
                                .map(NumberedAlerts::number)
                                .hasSameElementsAs(expected));
    }

    private static int number(JsonNode alert) {
        return Integer.parseInt(alert.at("/labels/incident").asString());
    }
}
