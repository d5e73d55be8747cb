package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Follows a scan from a large segment to the metric, the profile and the slow query log. */
class UnindexedScansIT {
    private static final int ROWS = 2_000;
    private static final String METRIC = "lynse_unindexed_rows_scanned_total";
    private static final Map<String, String> COLLECTION =
            Map.of("database_name", "qdrant", "collection_name", "c");

    private final int qdrantPort = FreePorts.find(1).getFirst();
    private final Map<String, ?> properties =
            Map.of("lynse.http.slow-query", "1ns", "lynse.qdrant.http-port", qdrantPort);
    private final Logger logger =
            (Logger) LoggerFactory.getLogger("io.lynse.http.running.SlowQueryLog");
    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    logged.add(event.getKeyValuePairs().toString());
                }
            };

    @TempDir Path directory;

    @AfterEach
    void detachAppender() {
        logger.detachAppender(appender);
    }

    @Test
    void aStandaloneNodeReportsScans() throws IOException {
        try (Server node = Server.node(directory, properties)) {
            assertReportsScans(node.api(), node);
        }
    }

    @Test
    void aCoordinatorSumsTheScansOfShardsOverBothTransports() throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path home = directory.resolve("second");
        try (Server first = Server.node(directory.resolve("first"));
                Server second = Server.node(home, "127.0.0.1", port);
                Server coordinator =
                        Server.coordinator(
                                ClusterJson.write(
                                        directory,
                                        List.of(first.api().base(), second.api().base())),
                                directory.resolve("cache.json"),
                                properties)) {
            // A cluster forms only over gRPC.
            coordinator.api().callWithRetry("/create_database", Map.of("database_name", "formed"));
            second.context().close();
            try (Server httpOnly =
                    Server.node(home, "127.0.0.1", port, Map.of("lynse.grpc.enabled", false))) {
                assertReportsScans(coordinator.api(), first, httpOnly);
            }
        }
    }

    private void assertReportsScans(Api api, Server... nodes) throws IOException {
        appender.start();
        logger.addAppender(appender);
        load(api);
        assertNoScan(profile(api, "a = 0", 1)); // The rows are in the memtable.
        api.call("/checkpoint", COLLECTION);
        assertThat(scannedRows(nodes)).isZero();

        assertThat(filterStep(api, "a = 1")).isEqualTo("scan 2000");
        assertThat(scannedRows(nodes)).isEqualTo(ROWS);
        awaitLogged("/search", "field:a");
        // A small search shares its gRPC call, and a large search has a call of its own.
        assertScan(profile(api, "a = 2", 1), "field:a");
        assertScan(profile(api, "coalesce(a, b) = 3", 200), "unindexable");
        assertScan(profile(api, "NOT (coalesce(a, b) = 3)", 1), "unindexable");

        api.call(
                "/bm25_search",
                RequestBodies.merge(
                        COLLECTION, Map.of("text", "word", "text_fields", List.of("text"))));
        awaitLogged("/bm25_search", "bm25:text");
        Api.at(qdrantPort)
                .withTimeout(Server.TIMEOUT)
                .post(
                        "/collections/c/points/count",
                        Map.of(
                                "filter",
                                Map.of(
                                        "must",
                                        List.of(Map.of("key", "b", "match", Map.of("value", 1))))))
                .orFail("count");
        awaitLogged("/points/count", ":b");

        var uncached = new AtomicInteger(10);
        await().atMost(Server.TIMEOUT)
                .untilAsserted(
                        () -> assertNoScan(profile(api, "a = " + uncached.incrementAndGet(), 1)));
        long scanned = scannedRows(nodes);
        assertNoScan(profile(api, "a < 900 AND coalesce(a, b) = 3", 1));
        assertThat(scannedRows(nodes)).isEqualTo(scanned);

        assertThat(filterStep(api, "a > 100")).isEqualTo("field_index 0");
        assertThat(filterStep(api, "a > 100")).isEqualTo("cache 0");
        assertThat(api.call("/list_indexes", COLLECTION).path("indexes"))
                .anySatisfy(index -> {
                    assertThat(index.path("name").asString()).isEqualTo("a");
                    assertThat(index.path("state").asString()).isEqualTo("ready");
                    assertThat(index.path("indexed_rows").asInt()).isEqualTo(ROWS);
                    assertThat(index.path("index_bytes").asLong()).isGreaterThan(ROWS);
                });
    }

    /** Returns the filter's method and the rows that it read, from the plan of a search. */
    private static String filterStep(Api api, String where) throws IOException {
        var headers = Map.of("X-Lynse-Profile", "true", "Content-Type", "application/json");
        var response =
                api.send("POST", "/search", headers, Api.JSON.writeValueAsBytes(search(where, 1)))
                        .orFail("search");
        JsonNode step =
                Api.JSON
                        .readTree(response.headers().firstValue("X-Lynse-Plan").orElseThrow())
                        .at("/steps/0");
        assertThat(step.path("rows").asInt()).isEqualTo(ROWS);
        return step.path("method").asString() + " " + step.path("rows_read");
    }

    private static long scannedRows(Server... nodes) throws IOException {
        long rows = 0;
        for (Server node : nodes) rows += node.metric(METRIC);
        return rows;
    }

    private void awaitLogged(String route, String label) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(logged)
                                .anySatisfy(entry ->
                                        assertThat(entry)
                                                .containsSubsequence(
                                                        route,
                                                        "unindexed_rows=",
                                                        "missing_indexes=",
                                                        label)));
    }

    private static void assertScan(JsonNode profile, String label) {
        assertThat(profile.path("unindexed_rows").asInt(0)).isEqualTo(ROWS);
        assertThat(profile.path("missing_indexes")).map(JsonNode::asString).containsExactly(label);
    }

    private static void assertNoScan(JsonNode profile) {
        assertThat(profile.propertyNames())
                .isNotEmpty()
                .doesNotContain("unindexed_rows", "missing_indexes");
    }

    private static JsonNode profile(Api api, String where, int k) throws IOException {
        return api.call("/search_profile", search(where, k)).findPath("profile");
    }

    private static Map<String, ?> search(String where, int k) {
        return RequestBodies.merge(
                COLLECTION, Map.of("vector", List.of(1), "where", where, "k", k));
    }

    private static void load(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        api.callWithRetry(
                "/required_collection", RequestBodies.merge(COLLECTION, Map.of("dim", 1)));
        List<Integer> ids = IntStream.range(0, ROWS).boxed().toList();
        var vectors = ids.stream().map(id -> List.of(id)).toList();
        var fields =
                ids.stream()
                        .map(id -> Map.of("a", id, "b", id, "text", "word ".repeat(300)))
                        .toList();
        api.callWithRetry(
                "/add",
                RequestBodies.merge(
                        COLLECTION, Map.of("ids", ids, "vectors", vectors, "fields", fields)));
    }
}
