package io.lynse.tests.processes.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Tests {@code Idempotency-Key} on a node and through a coordinator: concurrent retries, retries
 * after kill -9 of every process, and reuse of a key with a different body.
 */
class IdempotencyE2E {

    private static final int ROWS = 40;
    private static final int CLIENTS = 6;
    private static final Map<String, Object> NAME =
            Map.of("database_name", "keyed", "collection_name", "rows");

    /** The first response for each of the two keys. */
    private record FirstResponses(ApiResponse generated, ApiResponse explicit) {}

    @Test
    void nodeDeduplicatesAcrossRestart() throws Exception {
        try (Node node =
                Node.shard(
                        "node",
                        FreePorts.find(1).getFirst(),
                        Repository.freshDirectory("idempotency-node"))) {
            node.start().awaitReady();
            assertThat(node.output())
                    .contains(
                            "Starting LynseDB server on 127.0.0.1:"
                                    + node.port()
                                    + " (root: ./data/node)\n");
            create(node.api());
            FirstResponses first = writeEachSeveralTimes(node.api());
            node.kill();
            node.start().awaitReady();
            assertDeduplicated(node.api(), first);
            assertThat(node.stop()).as("exit code").isIn(0, 143);
        }
    }

    @Test
    void clusterDeduplicatesAcrossRestart() throws Exception {
        try (Cluster cluster = Cluster.builder("idempotency-cluster").singleNodeGroups(2).build()) {
            cluster.start().awaitServing();
            create(cluster.api());
            FirstResponses first = writeEachSeveralTimes(cluster.api());
            cluster.killAll(cluster.nodes());
            cluster.start().awaitServing();
            assertDeduplicated(cluster.api(), first);
        }
    }

    private static void create(Api api) throws IOException {
        api.call("/create_database", Map.of("database_name", "keyed"));
        api.call("/required_collection", RequestBodies.merge(NAME, Map.of("dim", 1)));
    }

    private static FirstResponses writeEachSeveralTimes(Api api) throws Exception {
        ApiResponse generated = sendConcurrently(CLIENTS, () -> bulk(api, "generated", 1));
        ApiResponse explicit = sendConcurrently(CLIENTS, () -> upsert(api, "named", 2));
        assertThat(generated.params().get("ids")).hasSize(ROWS);
        assertThat(explicit.params().get("ids").toString()).isEqualTo("[\"a\",1000000]");
        assertThat(rows(api)).isEqualTo(ROWS + 2);
        return new FirstResponses(generated, explicit);
    }

    private static void assertDeduplicated(Api api, FirstResponses first) throws IOException {
        assertThat(bulk(api, "generated", 1).text()).isEqualTo(first.generated().text());
        assertThat(upsert(api, "named", 2).text()).isEqualTo(first.explicit().text());
        for (ApiResponse other :
                List.of(
                        bulk(api, "generated", 3),
                        bulk(api, "named", 1),
                        upsert(api, "named", 3),
                        upsert(api, "generated", 1))) {
            assertThat(other.status()).as("%s", other).isEqualTo(422);
            assertThat(other.error()).contains("Idempotency-Key");
        }
        assertThat(rows(api)).isEqualTo(ROWS + 2);
        assertThat(bulk(api, "new", 1).orFail("a new key").params().get("ids").toString())
                .isNotEqualTo(first.generated().params().get("ids").toString());
        assertThat(rows(api)).isEqualTo(2 * ROWS + 2);
    }

    /**
     * Sends the same request from several clients concurrently, and checks that all responses are
     * equal.
     */
    private static ApiResponse sendConcurrently(int clients, Callable<ApiResponse> request)
            throws InterruptedException, ExecutionException {
        try (var threads = Executors.newFixedThreadPool(clients)) {
            List<Future<ApiResponse>> responses =
                    threads.invokeAll(Collections.nCopies(clients, request));
            ApiResponse first = responses.getFirst().get().orFail("a write with a key");
            for (Future<ApiResponse> response : responses) {
                assertThat(response.get().text()).isEqualTo(first.text());
            }
            return first;
        }
    }

    private static long rows(Api api) throws IOException {
        return api.call("/collection_shape", NAME).at("/shape/0").asLong();
    }

    private static ApiResponse bulk(Api api, String key, float value) throws IOException {
        ByteBuffer vectors = ByteBuffer.allocate(ROWS * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int row = 0; row < ROWS; row++) vectors.putFloat(value);
        return api.send(
                "POST",
                "/bulk_add_binary?database_name=keyed&collection_name=rows&dim=1&return_ids=true&n_vectors="
                        + ROWS,
                Map.of("Content-Type", "application/octet-stream", "Idempotency-Key", key),
                vectors.array());
    }

    private static ApiResponse upsert(Api api, String key, int value) throws IOException {
        String body =
                Api.JSON.writeValueAsString(
                        RequestBodies.merge(
                                NAME,
                                Map.of(
                                        "ids",
                                        List.of("a", 1_000_000),
                                        "vectors",
                                        List.of(List.of(value), List.of(1)))));
        return api.send(
                "POST",
                "/upsert",
                Map.of("Content-Type", "application/json", "Idempotency-Key", key),
                body.getBytes(StandardCharsets.UTF_8));
    }
}
