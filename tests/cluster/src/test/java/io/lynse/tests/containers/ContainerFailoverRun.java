package io.lynse.tests.containers;

import static io.lynse.testkit.http.RequestBodies.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * Kills the container of a primary. .ci/container-failover builds the images and runs this test.
 * The containers' logs are saved in target/container-failover.
 */
class ContainerFailoverRun {

    private static final String CLUSTER =
            """
            {
              "shard_groups": [
                {"name": "sg0", "primary": "http://a:7637", "replicas": ["http://b:7637", "http://c:7637"]}
              ],
              "metadata_owners": ["http://a:7637", "http://b:7637", "http://c:7637"]
            }
            """;
    private static final Map<String, String> COLLECTION =
            Map.of("database_name", "db", "collection_name", "rows");

    private final Network network = LynseContainer.newNetwork();
    private final Map<String, LynseContainer> nodes = new LinkedHashMap<>();

    @BeforeEach
    void startCluster() {
        Startables.deepStart(
                        List.of("a", "b", "c").stream()
                                .map(name -> add(name, LynseContainer.shard())))
                .join();
        add("coordinator", LynseContainer.coordinator(CLUSTER)).start();
    }

    @AfterEach
    void saveLogsAndRemoveCluster() throws IOException {
        try {
            Path logs = Files.createDirectories(Path.of("target/container-failover"));
            for (var node : nodes.entrySet()) {
                Files.writeString(logs.resolve(node.getKey() + ".log"), node.getValue().getLogs());
            }
        } finally {
            nodes.values().forEach(LynseContainer::stop);
            network.close();
        }
    }

    @Test
    void acknowledgedRowsSurviveTheKillOfThePrimary() {
        call("/create_database", Map.of("database_name", "db"));
        call("/required_collection", merge(COLLECTION, Map.of("dim", 2)));
        upsert(ids(0, 50));
        String killed =
                primary(
                        eventually("both replicas are in sync")
                                .until(this::group, group -> activeReplicas(group) == 2));

        node(killed).kill();

        eventually("a replica is promoted")
                .until(this::group, group -> !primary(group).equals(killed));
        assertThat(searchAll()).containsExactlyInAnyOrderElementsOf(ids(0, 50));
        upsert(ids(50, 100));
        assertThat(searchAll()).containsExactlyInAnyOrderElementsOf(ids(0, 100));
    }

    private LynseContainer add(String name, LynseContainer container) {
        nodes.put(name, container);
        // Nodes that live for seconds start faster without the optimizing compiler and the warm-up.
        return container
                .withNetwork(network)
                .withNetworkAliases(name)
                .withEnv(
                        "JDK_JAVA_OPTIONS",
                        "-ea:io.lynse... -Xmx512m -XX:TieredStopAtLevel=1 -Dlynse.warm-up=false");
    }

    private LynseContainer node(String name) {
        return Objects.requireNonNull(nodes.get(name), name);
    }

    private JsonNode group() {
        return params("/cluster_info", () -> api().get("/cluster_info?tables=false"))
                .requiredAt("/shard_groups/0");
    }

    private void upsert(List<Integer> ids) {
        var vectors = ids.stream().map(id -> List.of(id, 1)).toList();
        call("/upsert", merge(COLLECTION, Map.of("ids", ids, "vectors", vectors)));
    }

    private List<Integer> searchAll() {
        JsonNode result =
                call("/search", merge(COLLECTION, Map.of("vector", List.of(1, 0), "k", 200)));
        return result.requiredAt("/items/ids").valueStream().map(JsonNode::asInt).toList();
    }

    private JsonNode call(String path, Map<String, ?> body) {
        return params(path, () -> api().post(path, body));
    }

    private Api api() {
        return node("coordinator").api();
    }

    /**
     * Retries an idempotent request while the cluster is unavailable. Any other response is final.
     */
    private static JsonNode params(String path, Callable<ApiResponse> request) {
        return eventually(path)
                .until(request, response -> response.status() != 503 && response.status() != 504)
                .orFail(path)
                .params();
    }

    private static ConditionFactory eventually(String description) {
        return await(description)
                .atMost(LynseContainer.TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    private static String primary(JsonNode group) {
        return URI.create(group.required("primary").asString()).getHost();
    }

    private static long activeReplicas(JsonNode group) {
        return group.required("replicas")
                .valueStream()
                .filter(replica -> replica.required("state").asString().equals("active"))
                .count();
    }

    private static List<Integer> ids(int from, int toExclusive) {
        return IntStream.range(from, toExclusive).boxed().toList();
    }
}
