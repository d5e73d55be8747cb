package io.lynse.tests.processes.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Rotates all API keys of a running cluster, in the three rounds of docs/operations/keys.md, while
 * a client writes and reads.
 */
class KeyRotationE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    /**
     * The key in use and an additional accepted key. Client keys and shard keys are derived from
     * them and are distinct.
     */
    private record Keys(String current, String accepted) {

        Map<String, String> ofShard() {
            return environment(
                    "LYNSE_API_KEY",
                    "shard-" + current,
                    "LYNSE_ACCEPTED_API_KEYS",
                    accepted.isEmpty() ? "" : "shard-" + accepted);
        }

        Map<String, String> ofCoordinator() {
            var environment =
                    environment(
                            "LYNSE_API_KEY",
                            "client-" + current,
                            "LYNSE_ACCEPTED_API_KEYS",
                            accepted.isEmpty() ? "" : "client-" + accepted);
            ofShard()
                    .forEach((name, value) ->
                            environment.putIfAbsent(
                                    name.replace("API_KEY", "SHARD_API_KEY"), value));
            return environment;
        }

        private static Map<String, String> environment(String... more) {
            var environment = new HashMap<>(Node.FAST_START_ENVIRONMENT);
            for (int i = 0; i < more.length; i += 2) environment.put(more[i], more[i + 1]);
            return environment;
        }
    }

    private static final List<Keys> ROUNDS =
            List.of(new Keys("old", "new"), new Keys("new", "old"), new Keys("new", ""));

    @SuppressWarnings("NullAway.Init") // The test starts the cluster.
    private Cluster cluster;

    private volatile Api client = Api.at(1);

    @AfterEach
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    void rollingKeyRotationFailsNoRequest() throws IOException {
        start(new Keys("old", ""));
        Map<String, ?> rows = Map.of("database_name", "keys", "collection_name", "rows");
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        client.post("/create_database", Map.of("database_name", "keys")).status()
                                == 200);
        client.call("/required_collection", RequestBodies.merge(rows, Map.of("dim", 2)));
        awaitHealthy();

        var traffic = new Traffic(() -> client, rows);
        try (traffic) {
            for (Keys round : ROUNDS) {
                for (Node shard : cluster.shards()) {
                    restart(shard, round.ofShard());
                    awaitHealthy();
                }
                for (int i = 0; i < cluster.coordinators().size(); i++) {
                    // Like a load balancer, send no new requests to the coordinator that is being
                    // restarted.
                    switchClient(cluster.coordinators().get(1 - i), client.apiKey(), traffic);
                    restart(cluster.coordinators().get(i), round.ofCoordinator());
                }
                // Clients switch keys once every coordinator accepts the new one.
                switchClient(cluster.coordinators().get(1), "client-new", traffic);
                awaitHealthy();
                assertRejectedEverywhere("wrong");
            }
        }

        assertRejectedEverywhere("old");
        assertThat(
                        client.post("/collection_shape", rows)
                                .orFail("shape")
                                .params()
                                .at("/shape/0")
                                .asInt())
                .isEqualTo(traffic.requests() / 2);
        cluster.nodes().forEach(node -> assertThat(node.output()).doesNotContain("-old", "-new"));
        System.out.printf(
                "keys rotated during %d requests, none failed, longest latency %s%n",
                traffic.requests(), traffic.longest());
    }

    private void start(Keys keys) throws IOException {
        cluster =
                Cluster.builder("key-rotation")
                        .group("m0", "m1", "m2")
                        .metadataOwners("m0", "m1", "m2")
                        .coordinators("c0", "c1")
                        .environment(keys.ofShard())
                        .customize(
                                List.of("c0", "c1"),
                                node -> node.withEnvironment(keys.ofCoordinator()))
                        .build();
        cluster.start().coordinators().forEach(Node::awaitReady);
        client = cluster.api().withKey("client-old");
    }

    private void restart(Node node, Map<String, String> environment) throws IOException {
        node.stop();
        cluster.reconfigure(node.name(), environment).start().awaitReady();
    }

    /**
     * Switches the client to a coordinator and key, and waits until the requests in flight have
     * completed.
     */
    private void switchClient(Node coordinator, String key, Traffic traffic) {
        client = coordinator.api().withKey(key);
        int before = traffic.requests();
        await().atMost(TIMEOUT).until(() -> traffic.requests() > before + 1 || !traffic.isAlive());
    }

    /** Waits until every member is in sync and the metadata owners are healthy. */
    private void awaitHealthy() {
        await("a healthy cluster")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    JsonNode info = client.clusterInfo();
                    return info.path("degraded_reasons").isEmpty()
                            && info.at("/shard_groups/0/replicas")
                                            .valueStream()
                                            .filter(replica ->
                                                    replica.path("state")
                                                            .asString()
                                                            .equals("active"))
                                            .count()
                                    == 2;
                });
    }

    private void assertRejectedEverywhere(String key) throws IOException {
        for (Node node : cluster.nodes()) {
            for (String kind : List.of("shard-", "client-")) {
                assertThat(node.api().withKey(kind + key).get("/list_databases").status())
                        .as(node.name())
                        .isEqualTo(401);
            }
        }
    }
}
