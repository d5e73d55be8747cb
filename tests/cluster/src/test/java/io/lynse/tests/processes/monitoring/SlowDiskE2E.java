package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.faults.SlowDisk;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** In every layout, a slow disk is reported with its node, and leaves the status healthy. */
class SlowDiskE2E {

    private static final Map<String, Object> ROW =
            Map.of(
                    "database_name",
                    "db",
                    "collection_name",
                    "rows",
                    "ids",
                    List.of("a"),
                    "vectors",
                    List.of(List.of(1, 2)));

    @Test
    void aStandaloneNodeReportsItsDiskUntilTheDiskIsFastAgain() throws IOException {
        Path directory = Repository.freshDirectory("slow-disk-standalone");
        SlowDisk disk = SlowDisk.compile(directory);
        try (Node node =
                Node.shard("a", FreePorts.find(1).getFirst(), directory)
                        .withVariables(disk.environment())) {
            node.start().awaitReady();
            Api api = node.api();
            assertReported(api, disk, node, "this node");

            disk.restore();
            writeUntil(api, () -> assertThat(slowNodes(health(api))).isEmpty());
            assertThat(api.metric("lynse_disk_slow")).isZero();
        }
    }

    @Test
    void aCoordinatorNamesTheShardNode() throws IOException {
        Path directory = Repository.freshDirectory("slow-disk-shard-nodes");
        SlowDisk disk = SlowDisk.compile(directory);
        try (Cluster cluster =
                Cluster.builder(directory)
                        .group("a", "b", "c")
                        .metadataOwners("a", "b", "c")
                        .customize(List.of("c"), node -> node.withVariables(disk.environment()))
                        .build()) {
            cluster.start().awaitServing();
            assertReported(cluster.api(), disk, cluster.node("c"), cluster.node("c").uri());
        }
    }

    @Test
    void anotherEqualNodeNamesTheNode() throws IOException {
        try (var cluster = new EqualCluster("slow-disk-equal-nodes", 3, 2)) {
            SlowDisk disk = SlowDisk.compile(cluster.directory());
            Node first = cluster.withEnvironment(0, Map.of());
            Node slow = cluster.withEnvironment(2, disk.environment());
            cluster.start();
            assertReported(first.api(), disk, slow, slow.name());
        }
    }

    private static void assertReported(Api api, SlowDisk disk, Node slow, String name)
            throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", "db", "collection_name", "rows", "dim", 2));
        assertThat(slow.api().get("/metrics").text()).contains("lynse_fsync_seconds_count");

        disk.slowDown();
        writeUntil(
                api,
                () -> {
                    JsonNode health = health(api);
                    assertThat(slowNodes(health)).singleElement().asString().contains(name);
                    assertThat(health.path("status").asString()).isEqualTo("healthy");
                });

        assertThat(api.get("/health").json().at("/data/degraded").asBoolean()).isFalse();
        assertThat(slow.api().metric("lynse_disk_slow")).isOne();
        assertThat(slow.api().metric("lynse_fsync_seconds_sum")).isGreaterThan(1);
        assertThat(slow.output()).containsOnlyOnce("the disk is slow");
    }

    private static void writeUntil(Api api, ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> {
                    api.callWithRetry("/upsert", ROW);
                    assertion.run();
                });
    }

    private static JsonNode health(Api api) throws IOException {
        return api.get("/api/v1/cluster/health").json().path("data");
    }

    private static List<String> slowNodes(JsonNode health) {
        return health.path("problems")
                .valueStream()
                .filter(problem -> problem.path("code").asString().equals("disk_slow"))
                .filter(problem -> problem.path("severity").asString().equals("warning"))
                .map(problem -> problem.path("subject").asString())
                .toList();
    }
}
