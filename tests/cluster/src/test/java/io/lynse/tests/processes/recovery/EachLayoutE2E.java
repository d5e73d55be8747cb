package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Starts each layout, writes rows and log events, kills a primary, and reads everything back. */
class EachLayoutE2E {

    private static final Map<String, ?> COLLECTION =
            Map.of("database_name", "shop", "collection_name", "rows");
    private static final String STREAM = "app";
    private static final int BATCH = 64;

    /** The rows and the events with numbers below this one are acknowledged. */
    private long acknowledged;

    @Test
    void aSingleNodeKeepsItsWritesAcrossAKill() throws IOException {
        int port = FreePorts.find(1).getFirst();
        try (Node node = Node.shard("a", port, Repository.freshDirectory("smoke-single-node"))) {
            node.start().awaitReady();
            createAndWrite(node.api());

            node.kill();
            node.start().awaitReady();

            writeAndVerify(node.api());
        }
    }

    @Test
    void equalNodesKeepTheirWritesWithoutANode() throws IOException {
        try (var cluster = new EqualCluster("smoke-equal-nodes", 3, EqualCluster.GROWING)) {
            cluster.start();
            createAndWrite(cluster.node(0).api());

            Node victim = aPrimary(cluster);
            victim.kill();

            writeAndVerify(cluster.node(victim.equals(cluster.node(0)) ? 1 : 0).api());
        }
    }

    @Test
    void shardGroupsKeepTheirWritesWithoutAPrimary() throws IOException {
        try (Cluster cluster =
                Cluster.builder("smoke-shard-groups")
                        .group("a", "b")
                        .group("c")
                        .metadataOwners("c")
                        .build()) {
            cluster.start().awaitServing();
            createAndWrite(cluster.api());

            awaitPrimaryWithActiveReplica(cluster).kill();

            writeAndVerify(cluster.api());
        }
    }

    private static Node aPrimary(EqualCluster cluster) {
        String name =
                EqualCluster.awaitHealthy(cluster.node(0), 3)
                        .path("nodes")
                        .valueStream()
                        .filter(node -> node.path("primaries").asInt() > 0)
                        .map(node -> node.path("id").asString())
                        .findFirst()
                        .orElseThrow();
        return cluster.nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** On a slow machine, the replica may be catching up, or may already have been promoted. */
    private static Node awaitPrimaryWithActiveReplica(Cluster cluster) {
        JsonNode group =
                await().atMost(Duration.ofMinutes(2))
                        .until(
                                () -> cluster.api().clusterInfo().at("/shard_groups/0"),
                                each -> each.at("/replicas/0/state").asString().equals("active"));
        return cluster.members(0).stream()
                .filter(node -> node.uri().equals(group.path("primary").asString()))
                .findFirst()
                .orElseThrow();
    }

    private void createAndWrite(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "shop"));
        api.callWithRetry("/required_collection", request(Map.of("dim", 2)));
        writeBatch(api);
    }

    private void writeAndVerify(Api api) throws IOException {
        writeBatch(api);

        List<Long> numbers = NumberedEvents.numbers(0, acknowledged);
        assertThat(storedRows(api))
                .isEqualTo(
                        numbers.stream()
                                .collect(
                                        Collectors.toMap(
                                                Function.identity(), EachLayoutE2E::vector)));
        assertThat(new NumberedEvents(api, STREAM).stored()).isEqualTo(numbers);
    }

    /** Writes rows and events to every group. The idempotency keys make the retries safe. */
    private void writeBatch(Api api) {
        long from = acknowledged;
        List<Long> ids = NumberedEvents.numbers(from, from + BATCH);
        List<List<Long>> vectors = ids.stream().map(EachLayoutE2E::vector).toList();
        byte[] rows = Api.JSON.writeValueAsBytes(request(Map.of("ids", ids, "vectors", vectors)));
        Map<String, String> headers =
                Map.of("Content-Type", "application/json", "Idempotency-Key", "rows-" + from);
        untilAvailable("add", () -> api.send("POST", "/add", headers, rows));
        untilAvailable(
                "ingest",
                () -> new NumberedEvents(api, STREAM).send(from, from + BATCH, "events-" + from));
        acknowledged += BATCH;
    }

    private static Map<Long, List<Long>> storedRows(Api api) {
        JsonNode result =
                untilAvailable("query", () -> api.post("/query_vectors", COLLECTION))
                        .params()
                        .path("result");
        var rows = new HashMap<Long, List<Long>>();
        for (int i = 0; i < result.path(1).size(); i++) {
            long id = result.path(1).path(i).asLong();
            List<Long> vector = result.path(0).path(i).valueStream().map(JsonNode::asLong).toList();
            assertThat(rows.put(id, vector)).as("a second row with id %d", id).isNull();
        }
        return rows;
    }

    /** Retries a request during a failover, and then requires that it succeeds. */
    private static ApiResponse untilAvailable(String what, Callable<ApiResponse> request) {
        return await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .until(request, response -> !isTemporary(response))
                .orFail(what);
    }

    /** A write is partial if only some of its groups have a primary. */
    private static boolean isTemporary(ApiResponse response) {
        return response.status() == 503
                || response.status() == 504
                || (response.status() == 409 && response.text().contains("partial_write"));
    }

    private static List<Long> vector(long id) {
        return List.of(id, id + 1);
    }

    private static Map<String, ?> request(Map<String, ?> keys) {
        return RequestBodies.merge(COLLECTION, keys);
    }
}
