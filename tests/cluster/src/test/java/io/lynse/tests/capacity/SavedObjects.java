package io.lynse.tests.capacity;

import static io.lynse.tests.capacity.ClusterClient.assertRefused;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.ApiResponse;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** As many alert rules, lookup tables and bytes of saved queries as a cluster holds. */
final class SavedObjects implements Content {

    private static final int RULES = 200;
    private static final int TABLES = 200;
    private static final int TABLE_ROWS = 1000;
    private static final int SHORT_QUERIES = 1000;
    private static final String LONG_QUERY = "x".repeat(60_000);

    private final ClusterClient client;
    private final String ruleInterval;
    private int queries;

    SavedObjects(ClusterClient client, String ruleInterval) {
        this.client = client;
        this.ruleInterval = ruleInterval;
    }

    @Override
    public void fill() {
        ClusterClient.forEach(TABLES, number -> putTable(number).orFail("table"));
        assertRefused(putTable(TABLES), 400, TABLES);
        fillQueries();
        for (int number = 0; number < RULES; number++) putRule(number).orFail("rule");
        assertRefused(putRule(RULES), 400, RULES);
    }

    private ApiResponse putTable(int number) {
        return client.respond(
                "PUT", "/api/v1/lookups/t" + number, "text/csv", table(number).getBytes(UTF_8));
    }

    private static String table(int number) {
        return IntStream.range(0, TABLE_ROWS)
                .mapToObj(row -> "web-" + row + ",team" + number)
                .collect(Collectors.joining("\n", "host,team\n", "\n"));
    }

    /** Each change rewrites all queries, so a few long ones reach the limit much sooner. */
    private void fillQueries() {
        while (true) {
            String text = queries < SHORT_QUERIES ? "level=error" : LONG_QUERY;
            ApiResponse response =
                    client.respond(
                            "POST", "/api/v1/queries", Map.of("name", "q" + queries, "q", text));
            // A retry finds the query that an attempt with an unknown outcome has saved.
            if (response.status() != 201 && response.status() != 409) {
                assertThat(response.status()).as("%s", response).isEqualTo(422);
                assertThat(response.text()).contains("4 MiB");
                return;
            }
            queries++;
        }
    }

    /** Each rule fires for every host of its stream. */
    private ApiResponse putRule(int number) {
        String query = "index=" + LogStreams.name(number) + " | stats count by host";
        return client.respond(
                "PUT",
                "/api/v1/alerts/rules/r" + number,
                Map.of("query", query, "window", "1d", "interval", ruleInterval));
    }

    @Override
    public void verify() {
        assertNames(client.get("/api/v1/queries").path("data"), "q", queries);
        assertNames(client.get("/api/v1/lookups").at("/data/lookups"), "t", TABLES);
        await().atMost(Duration.ofMinutes(15))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(this::assertAllRulesFire);
        ClusterClient.forEach(
                TABLES,
                number ->
                        assertThat(
                                        client.respond(
                                                        "GET",
                                                        "/api/v1/lookups/t" + number,
                                                        Map.of())
                                                .text()
                                                .lines())
                                .isEqualTo(table(number).lines().toList()));
    }

    private void assertAllRulesFire() {
        JsonNode rules = client.get("/api/v1/alerts").at("/data/rules");
        assertNames(rules, "r", RULES);
        for (JsonNode rule : rules) {
            assertThat(rule.path("error").asString("")).isEmpty();
            assertThat(rule.path("alerts").size())
                    .as("alerts of %s", rule.path("name"))
                    .isEqualTo(LogStreams.HOSTS);
        }
    }

    private static void assertNames(JsonNode objects, String prefix, int count) {
        List<String> names =
                objects.valueStream().map(each -> each.path("name").asString()).sorted().toList();
        assertThat(names)
                .isEqualTo(IntStream.range(0, count).mapToObj(i -> prefix + i).sorted().toList());
    }

    @Override
    public String toString() {
        return RULES + " alert rules, " + TABLES + " lookups and " + queries + " saved queries";
    }
}
