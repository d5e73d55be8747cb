package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Causes each common fault, checks that the health route, {@code lynse status} and the console name
 * its cause and an action, performs that action, and waits until the cluster is healthy.
 */
class FaultDiagnosisE2E {

    private static final String HEALTH = "/api/v1/cluster/health";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int EXIT_DEGRADED = 5;
    private static final int EXIT_DOWN = 6;
    private static final String NODE_KEY = "key-between-nodes";
    private static final String COORDINATOR_KEY = "key-of-the-coordinator";

    /**
     * The nodes accept two keys, as during a rotation, so that one node can reject only its peers.
     */
    private static final Map<String, String> BOTH_KEYS =
            Map.of("LYNSE_API_KEY", NODE_KEY, "LYNSE_ACCEPTED_API_KEYS", COORDINATOR_KEY);

    /** No disk has this much free space. */
    private static final Map<String, String> HIGH_WATERMARK =
            Map.of("LYNSE_DISK_SOFT_FREE", "1000000GB", "LYNSE_DISK_HARD_FREE", "1000000GB");

    @RegisterExtension final Browser browser = new Browser();
    @TempDir Path scratch;

    @Test
    void equalNodesExplainADeadNodeALostQuorumAndAnUnreachableBucket() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        try (var minio = new MinioServer(Repository.freshDirectory("diagnosis-s3")).start();
                var cluster = new EqualCluster("diagnosis-equal", 3, 2)) {
            var store = new HashMap<>(minio.environment());
            store.put("LYNSE_STORAGE_UPLOAD_INTERVAL", "1s");
            cluster.withStore(store).start();
            Api api = cluster.node(0).api();
            awaitHealthy(api);

            cluster.node(2).kill();
            expect(
                    api,
                    "degraded",
                    List.of("node_not_healthy"),
                    "node-3 does not respond",
                    "Start node-3");
            ApiResponse timedOut = api.get(HEALTH + "?wait_for=healthy&timeout=100ms");
            assertThat(timedOut.status()).isEqualTo(503);
            assertThat(timedOut.json().at("/data/timed_out").asBoolean()).isTrue();

            cluster.node(1).kill();
            expect(
                    api,
                    "down",
                    List.of("node_not_healthy", "node_not_healthy", "metadata_no_quorum"),
                    "no response from node-2 and node-3",
                    "Start at least 1 of node-2 and node-3");
            cluster.node(1).start();
            cluster.node(2).start();
            awaitHealthy(api);

            minio.stop();
            api.callWithRetry("/create_database", Map.of("database_name", "shop"));
            api.callWithRetry(
                    "/required_collection",
                    Map.of("database_name", "shop", "collection_name", "rows", "dim", 2));
            expect(
                    api,
                    "degraded",
                    List.of("upload_failing"),
                    "no valid response from " + minio.endpoint(),
                    "that the server is running");
            minio.start();
            awaitHealthy(api);
        }
    }

    @Test
    void aCoordinatorExplainsAStaleReplicaAWrongKeyAndTheFullDiskOfAReplica() throws IOException {
        try (Cluster cluster =
                Cluster.builder("diagnosis-shards")
                        .group("a", "b")
                        .metadataOwners("a")
                        .customize(List.of("a", "b"), node -> node.withVariables(BOTH_KEYS))
                        .customize(
                                List.of("coordinator"),
                                node -> node.withVariables(shardKey(COORDINATOR_KEY)))
                        .build()) {
            Api api = cluster.start().awaitServing().api();
            String replica = cluster.node("b").uri();
            awaitHealthy(api);

            restart(cluster, "b", Map.of("LYNSE_API_KEY", COORDINATOR_KEY));
            cluster.awaitWritable();
            expect(
                    api,
                    "degraded",
                    List.of("replica_out_of_sync"),
                    "cannot reach " + replica,
                    "the same --api-key");
            restart(cluster, "b", BOTH_KEYS);
            awaitHealthy(api);

            restart(cluster, "b", Map.of("LYNSE_API_KEY", "another-key"));
            expect(
                    api,
                    "degraded",
                    List.of("wrong_key"),
                    "rejected by " + replica,
                    "Restart " + replica + " with the --api-key");
            restart(cluster, "b", BOTH_KEYS);
            awaitHealthy(api);

            var fullDisk = new HashMap<>(BOTH_KEYS);
            fullDisk.putAll(HIGH_WATERMARK);
            Api direct = restart(cluster, "b", fullDisk).api().withKey(NODE_KEY);
            expect(
                    api,
                    "degraded",
                    List.of("disk_full"),
                    "disk of " + replica,
                    "lower lynse.disk-hard-free");
            assertThat(health(direct).path("problems").findValuesAsString("code"))
                    .containsExactly("disk_full", "local_view");
            restart(cluster, "b", BOTH_KEYS);
            awaitHealthy(api);

            restart(cluster, "coordinator", shardKey("another-key"));
            expect(
                    api,
                    "down",
                    List.of("wrong_key"),
                    "is rejected by",
                    "Restart this coordinator with --shard-api-key");
            restart(cluster, "coordinator", shardKey(COORDINATOR_KEY));
            awaitHealthy(api);
        }
    }

    @Test
    void aStandaloneNodeExplainsItsFullDisk() throws IOException {
        Node node =
                Node.shard(
                        "single",
                        FreePorts.find(1).getFirst(),
                        Repository.freshDirectory("diagnosis-single"));
        try (Node full = node.withVariables(HIGH_WATERMARK).start().awaitReady()) {
            expect(
                    full.api(),
                    "degraded",
                    List.of("disk_full"),
                    "Writes are rejected",
                    "lower lynse.disk-hard-free");
        }
        try (node) {
            awaitHealthy(node.start().awaitReady().api());
        }
    }

    /**
     * Waits until the problems above info are exactly those with the given codes. The last one must
     * have the cause and the action, in every tool.
     */
    private void expect(Api api, String status, List<String> codes, String cause, String action)
            throws IOException {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertReports(health(api), status, codes, cause, action));
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() ->
                        assertReports(statusCommand(api, status), status, codes, cause, action));
        String problem = "#problems [data-code=" + codes.getLast() + "]";
        browser.open(api, "#/cluster").waitForText(problem, cause).waitForText(problem, action);
        browser.screenshot("diagnosis-" + codes.getLast());
        // The page would otherwise keep polling a server that the test stops.
        browser.driver().get("about:blank");
    }

    /** Returns the output of {@code lynse status}, whose exit code must match the status. */
    private JsonNode statusCommand(Api api, String status) throws IOException {
        List<String> arguments =
                List.of("status", "--url", api.base(), "--output", "json", "--check");
        try (var command =
                LynseProcess.start(
                        "status",
                        Files.createTempDirectory(scratch, "status"),
                        Map.of(),
                        arguments)) {
            assertThat(command.awaitExit())
                    .as(command.output())
                    .isEqualTo(status.equals("down") ? EXIT_DOWN : EXIT_DEGRADED);
            return Api.JSON.readTree(command.output());
        }
    }

    private static void assertReports(
            JsonNode health, String status, List<String> codes, String cause, String action) {
        List<JsonNode> problems =
                health.path("problems")
                        .valueStream()
                        .filter(problem -> !problem.path("severity").asString().equals("info"))
                        .toList();
        assertThat(problems.stream().map(problem -> problem.path("code").asString()))
                .as("%s", health)
                .containsExactlyElementsOf(codes);
        assertThat(health.path("status").asString()).as("%s", health).isEqualTo(status);
        assertThat(problems.getLast().path("cause").asString()).contains(cause);
        assertThat(problems.getLast().path("action").asString()).contains(action);
    }

    private static void awaitHealthy(Api api) throws IOException {
        ApiResponse response =
                api.withTimeout(TIMEOUT.multipliedBy(2))
                        .get(HEALTH + "?wait_for=healthy&timeout=" + TIMEOUT.toSeconds() + "s");
        assertThat(response.orFail("wait_for").json().at("/data/status").asString())
                .isEqualTo("healthy");
    }

    private static JsonNode health(Api api) throws IOException {
        return api.get(HEALTH).orFail(HEALTH).json().path("data");
    }

    private static Node restart(Cluster cluster, String name, Map<String, String> variables)
            throws IOException {
        cluster.node(name).kill();
        return cluster.reconfigure(name, variables).start().awaitReady();
    }

    private static Map<String, String> shardKey(String key) {
        return Map.of("LYNSE_SHARD_API_KEY", key);
    }
}
