package io.lynse.tests.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.linearizability.ProxyLink.FailureMode;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Blocks a primary's gRPC port, but not its HTTP port, while clients send requests. The port is
 * then unblocked again.
 */
class HttpFallbackIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int REQUESTS_PER_PHASE = 5;

    @TempDir static Path directory;

    private static BlockableCluster cluster;

    private Map<String, Object> rows = Map.of();

    @BeforeAll
    static void start() throws IOException {
        cluster = new BlockableCluster(directory);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void logRequestsWithLargeResponsesWorkOverBothTransports() throws Exception {
        var events = new NumberedEvents(cluster.api, "large");
        // This host belongs to sg0. Together, the lines exceed the size of one gRPC message.
        List<String> lines = Collections.nCopies(12, "host=foobar " + "x".repeat(500_000));
        awaitActiveReplica();
        await().atMost(TIMEOUT).until(() -> cluster.transport().equals("grpc"));
        events.sendLines(lines.subList(0, 11), null).orFail("ingest");
        assertThat(events.query("head 100").orFail("query").json().at("/data/events")).hasSize(11);

        FailureMode mode = FailureMode.RESET;
        cluster.grpcProxy.fail(mode);
        try {
            await().atMost(TIMEOUT).until(() -> cluster.transport().equals("http"));
            events.sendLines(lines.subList(11, 12), null).orFail("ingest");
            assertThat(events.query("head 100").orFail("query").json().at("/data/events"))
                    .hasSize(12);
        } finally {
            cluster.grpcProxy.heal(mode);
        }
    }

    @ParameterizedTest
    @EnumSource(FailureMode.class)
    void requestsFallBackToHttpAndReturnToGrpc(FailureMode mode) throws Exception {
        rows = Map.of("database_name", "db", "collection_name", mode.name());
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.api.post("/required_collection", with("dim", 2)).status() == 200);
        awaitActiveReplica();
        JsonNode before = cluster.info().at("/shard_groups/0");
        ApiResponse first = addWithKey("before");
        int added;
        try (var clients = new MixedWorkload(cluster.api, rows)) {
            awaitTrafficOver(clients, "grpc");

            cluster.grpcProxy.fail(mode);
            awaitTrafficOver(clients, "http");
            assertThat(addWithKey("before").text())
                    .as("a write over gRPC is deduplicated over HTTP")
                    .isEqualTo(first.text());
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        StatusProblems.assertReports(
                                cluster.info(),
                                ProblemCode.HTTP_FALLBACK,
                                cluster.primaryUri(),
                                "gRPC port");
                        assertThat(cluster.api.get("/metrics").text())
                                .contains(
                                        "lynse_node_transport{group=\"sg0\",node=\""
                                                + cluster.primaryUri()
                                                + "\",transport=\"http\"} 1.0");
                    });
            ApiResponse second = addWithKey("meanwhile");

            cluster.grpcProxy.heal(mode);
            awaitTrafficOver(clients, "grpc");
            assertThat(addWithKey("meanwhile").text())
                    .as("a write over HTTP is deduplicated over gRPC")
                    .isEqualTo(second.text());
            clients.close();
            assertThat(clients.failures()).isEmpty();
            added = clients.addedRows();
        }
        JsonNode after = cluster.info().at("/shard_groups/0");
        assertThat(after.path("primary")).isEqualTo(before.path("primary"));
        assertThat(after.path("primary_epoch"))
                .as("no member was promoted")
                .isEqualTo(before.path("primary_epoch"));
        cluster.api.call("/restore", with("ids", MixedWorkload.FIXED_IDS));
        assertThat(cluster.api.call("/collection_shape", rows).at("/shape/0").asInt())
                .as("each row is stored once")
                .isEqualTo(added + MixedWorkload.FIXED_IDS.size() + 2);
        awaitActiveReplica();
    }

    /** The request and the response each span several messages. */
    @Test
    void largeRequestAndResponseWorkOverHttp() throws IOException {
        int count = 2000;
        int dimension = 384;
        rows = Map.of("database_name", "db", "collection_name", "large");
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.api.post("/required_collection", with("dim", dimension)).status()
                                == 200);
        List<List<Integer>> vectors =
                IntStream.range(0, count)
                        .mapToObj(row ->
                                IntStream.range(0, dimension)
                                        .map(i -> (row + i) % 9)
                                        .boxed()
                                        .toList())
                        .toList();
        Map<String, Object> batch = with("ids", IntStream.range(0, count).boxed().toList());
        batch.put("vectors", vectors);
        cluster.grpcProxy.fail(FailureMode.RESET);
        try {
            await().atMost(TIMEOUT).until(() -> cluster.transport().equals("http"));
            cluster.api.call("/add", batch);
            JsonNode head = cluster.api.call("/head", with("n", count)).path("head");
            assertThat(head.path(1)).hasSize(count);
            for (int position = 0; position < count; position++) {
                List<Integer> vector = vectors.get(head.at("/1/" + position).asInt());
                assertThat(head.at("/0/" + position).valueStream().map(JsonNode::asInt).toList())
                        .isEqualTo(vector);
            }
            String longFilter = "has_id(7" + (",'" + "x".repeat(1_000) + "'").repeat(5_000) + ")";
            assertThat(cluster.api.call("/count", with("where", longFilter)).path("count").asInt())
                    .isOne();
            assertThat(transport()).isEqualTo("http");
        } finally {
            cluster.grpcProxy.heal(FailureMode.RESET);
        }
    }

    private static void awaitActiveReplica() {
        await().atMost(TIMEOUT)
                .until(() ->
                        cluster.info()
                                .at("/shard_groups/0/replicas/0/state")
                                .asString("")
                                .equals("active"));
    }

    /**
     * Waits until the coordinator uses the transport, and until every kind of request has succeeded
     * a few more times.
     */
    private void awaitTrafficOver(MixedWorkload clients, String transport) {
        await("reached by " + transport)
                .atMost(TIMEOUT)
                .until(() -> cluster.transport().equals(transport));
        int done = clients.minSuccessCount();
        await("requests by " + transport)
                .atMost(TIMEOUT)
                .until(() -> clients.minSuccessCount() >= done + REQUESTS_PER_PHASE);
        assertThat(clients.failures()).isEmpty();
        assertThat(transport()).isEqualTo(transport);
    }

    /**
     * Like {@link BlockableCluster#transport}, but waits for a successful probe, because a probe
     * can time out.
     */
    private static String transport() {
        return await().atMost(TIMEOUT).until(cluster::transport, now -> !now.isEmpty());
    }

    private ApiResponse addWithKey(String key) throws IOException {
        Map<String, Object> row = with("ids", List.of(key));
        row.put("vectors", List.of(List.of(3, 3)));
        return cluster.api
                .send(
                        "POST",
                        "/add",
                        Map.of("Content-Type", "application/json", "Idempotency-Key", key),
                        Api.JSON.writeValueAsBytes(row))
                .orFail("an add with an idempotency key");
    }

    private Map<String, Object> with(String field, Object value) {
        var body = new HashMap<>(rows);
        body.put(field, value);
        return body;
    }
}
