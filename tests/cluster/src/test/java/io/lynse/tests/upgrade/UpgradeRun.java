package io.lynse.tests.upgrade;

import static io.lynse.tests.upgrade.MixedCluster.PREVIOUS_VERSION;
import static io.lynse.tests.upgrade.MixedCluster.Release.CURRENT;
import static io.lynse.tests.upgrade.MixedCluster.Release.PREVIOUS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.LynseProcess;

import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs both procedures of {@code docs/operations/upgrade.md}. Run it with {@code .ci/full upgrade}.
 */
class UpgradeRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<String> SHARD_NODES = List.of("a", "b", "c", "d");
    private static final Map<String, ?> SPARSE =
            Map.of("indices", List.of(7), "values", List.of(1.5));

    @Test
    void anUpgradeWithPausedWritesKeepsEveryRowAndItsBackupCanBeRestored() throws IOException {
        try (var cluster = new MixedCluster("upgrade-paused", "coordinator")) {
            List<NumberedRows> collections = cluster.startPreviousRelease();

            // 1. Back up the data directories. A running node's copy needs a pinned checkpoint.
            for (NumberedRows rows : collections) rows.checkpoint();
            for (String name : SHARD_NODES) {
                copy(cluster.node(name).dataDirectory(), backupOf(cluster, name));
            }
            int rowsInBackup = collections.getFirst().count();
            // 2. Stop the writes.
            for (NumberedRows rows : collections) rows.add(100);
            // 3. Checkpoint the collections.
            for (NumberedRows rows : collections) rows.checkpoint();
            // 4. to 6. Upgrade the replicas, the primaries and the coordinator.
            cluster.restart(CURRENT, "b", "d");
            cluster.restart(CURRENT, "a");
            cluster.restart(CURRENT, "c");
            cluster.restart(CURRENT, "coordinator");
            // 7. Run smoke tests.
            for (NumberedRows rows : collections) rows.verifyAll();
            assertThat(versions(cluster)).hasSize(5).doesNotContainValue(PREVIOUS_VERSION);
            // 8. Resume the writes.
            for (NumberedRows rows : collections) {
                rows.add(100);
                rows.verifyAll();
            }
            assertThat(collections.getFirst().count()).isEqualTo(rowsInBackup + 200);
            assertNewFeaturesWork(cluster.api(), collections.getFirst());

            // The new formats prevent a rollback, so only the backup leads to the old release.
            restoreBackup(cluster);
            for (NumberedRows rows : collections) {
                rows.forgetLatest(200);
                rows.verifyAll();
                rows.add(100);
                rows.verifyAll();
            }
        }
    }

    private static void restoreBackup(MixedCluster cluster) throws IOException {
        cluster.node("coordinator").stop();
        for (String name : SHARD_NODES) cluster.node(name).stop();
        for (String name : SHARD_NODES) {
            Path data = cluster.node(name).dataDirectory();
            FileSystemUtils.deleteRecursively(data);
            copy(backupOf(cluster, name), data);
        }
        Files.delete(cluster.directory().resolve("cluster_state.cache.json"));
        cluster.startAll(PREVIOUS);
    }

    @Test
    void aRollingUpgradeWithARollbackFailsNoRequest() throws IOException {
        try (var cluster = new MixedCluster("upgrade-rolling", "x", "y")) {
            List<NumberedRows> collections = cluster.startPreviousRelease();
            NumberedRows flat = collections.getFirst();
            NumberedRows graph = collections.getLast();

            try (var load = new ContinuousLoad(collections, List.of())) {
                // Each release coordinates shard nodes of the other.
                restart(cluster, load, CURRENT, "b", "x");
                assertNewFeaturesAreRefused(cluster, flat);
                assertMixedVersionsAreShown(cluster);

                // The current release writes a log, segments, graphs and a catalog as the primary.
                cluster.switchOver("sg0", "b");
                load.awaitProgress();
                graph.buildIndex(Map.of("m", 12));
                graph.checkpoint();
                load.awaitProgress();
                // The previous release installs these files as a snapshot, and then opens b's own.
                cluster.rebuild("sg0", "a");
                restart(cluster, load, PREVIOUS, "b", "x");
                cluster.switchOver("sg0", "b");
                load.awaitProgress();

                // Replicas come before primaries. At most one metadata owner is down.
                restart(cluster, load, CURRENT, "a", "d");
                cluster.rebuild("sg1", "d"); // The previous release is the snapshot source.
                restart(cluster, load, CURRENT, "b", "x");
                restart(cluster, load, CURRENT, "c", "y");

                assertNewFeaturesWork(cluster.api(), flat);
                load.awaitProgress();
                System.out.printf("rolling upgrade: %d requests%n", load.requests());
            }

            for (NumberedRows rows : collections) rows.verifyAll();
            cluster.switchOver("sg0", "b");
            cluster.switchOver("sg1", "c");
            for (NumberedRows rows : collections) rows.verifyAll();
            Map<String, String> versions = versions(cluster);
            assertThat(versions).hasSize(6).doesNotContainValue(PREVIOUS_VERSION);
            assertThat(problemCodes(cluster.api())).doesNotContain("mixed_versions");
        }
    }

    private static void restart(
            MixedCluster cluster,
            ContinuousLoad load,
            MixedCluster.Release release,
            String... names)
            throws IOException {
        System.out.printf("restarting %s on the %s release%n", List.of(names), release);
        cluster.restart(release, names);
        load.awaitProgress();
    }

    private static void assertNewFeaturesAreRefused(MixedCluster cluster, NumberedRows rows)
            throws IOException {
        for (ApiResponse response :
                List.of(ingest(cluster.api()), addSparseVector(cluster.api(), rows))) {
            assertThat(response.status()).as(response.text()).isEqualTo(503);
            assertThat(response.text())
                    .contains("upgrade that node")
                    .containsAnyOf(
                            cluster.node("a").uri(),
                            cluster.node("c").uri(),
                            cluster.node("d").uri());
        }
    }

    private static void assertMixedVersionsAreShown(MixedCluster cluster) throws IOException {
        Map<String, String> versions = versions(cluster);
        for (String name : List.of("a", "c", "d", "y")) {
            assertThat(versions).containsEntry(cluster.node(name).uri(), PREVIOUS_VERSION);
        }
        for (String name : List.of("b", "x")) {
            assertThat(versions.get(cluster.node(name).uri()))
                    .isNotEmpty()
                    .isNotEqualTo(PREVIOUS_VERSION);
        }
        assertThat(problemCodes(cluster.api())).contains("mixed_versions");
    }

    private static void assertNewFeaturesWork(Api api, NumberedRows rows) throws IOException {
        ingest(api).orFail("ingest");
        JsonNode events =
                api.post("/api/v1/query", Map.of("q", "level=error")).orFail("query").json();
        assertThat(events.toString()).contains("after the upgrade");

        addSparseVector(api, rows).orFail("/add_sparse_vectors");
        JsonNode hits = api.call("/sparse_search", rows.request(Map.of("vector", SPARSE)));
        assertThat(hits.at("/items/ids").valueStream().map(JsonNode::asInt)).containsExactly(3);

        // A metadata command of the new format also needs every owner and coordinator.
        Map<String, ?> field =
                rows.request(Map.of("field_name", "image", "dim", 3, "metric", "l2"));
        await().atMost(TIMEOUT).untilAsserted(() -> api.call("/create_vector_field", field));
    }

    private static ApiResponse ingest(Api api) throws IOException {
        return api.send(
                "POST",
                "/api/v1/ingest/raw",
                Map.of("Content-Type", "text/plain"),
                "level=error msg=\"after the upgrade\"\n".getBytes(StandardCharsets.UTF_8));
    }

    private static ApiResponse addSparseVector(Api api, NumberedRows rows) throws IOException {
        return api.post(
                "/add_sparse_vectors",
                rows.request(Map.of("ids", List.of(3), "vectors", List.of(SPARSE))));
    }

    /** Returns the version of each shard node and coordinator that {@code lynse status} prints. */
    private static Map<String, String> versions(MixedCluster cluster) throws IOException {
        Files.deleteIfExists(cluster.directory().resolve("status.log"));
        List<String> arguments =
                List.of("status", "--output", "json", "--url", cluster.api().base());
        try (var command = LynseProcess.start("status", cluster.directory(), Map.of(), arguments)) {
            assertThat(command.awaitExit()).as(command.output()).isZero();
            JsonNode status = Api.JSON.readTree(command.output());
            var versions = new HashMap<String, String>();
            for (JsonNode node : status.path("nodes")) {
                versions.put(node.path("id").asString(), node.path("version").asString(""));
            }
            for (JsonNode node : status.path("coordinators")) {
                versions.put(node.path("uri").asString(), node.path("version").asString(""));
            }
            assertThat(versions).doesNotContainValue("");
            return versions;
        }
    }

    private static List<String> problemCodes(Api api) throws IOException {
        return api.get("/api/v1/cluster/health").json().required("data").findValuesAsString("code");
    }

    private static Path backupOf(MixedCluster cluster, String name) throws IOException {
        return Files.createDirectories(cluster.directory().resolve("backup")).resolve(name);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) Files.copy(path, to.resolve(from.relativize(path)));
        }
    }
}
