package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the uploads of complete nodes and coordinators, and the status that reports them. */
class UploadLayoutsIT {
    private static final Map<String, String> ROWS =
            Map.of("database_name", "shop", "collection_name", "rows");

    @TempDir Path directory;
    @TempDir Path bucket;

    @Test
    void aStandaloneNodeUploadsOnCheckpointAndTakesANewEpochAfterARestart() throws IOException {
        StoredManifest first;
        try (Server node = node("a", storeSettings())) {
            createCollection(node.api());
            new NumberedEvents(node.api(), "app").send(0, 7, null).orFail("ingest");
            node.api().call("/checkpoint", ROWS);
            awaitUploaded(node.api());
            first = latestState().manifests().getFirst();
            assertThat(first.lastSequence()).isEqualTo(7);
            assertThat(first.blocks()).hasSize(1);
            assertThat(first.objects()).allSatisfy(reader()::verify);
        }
        try (Server node = node("a", storeSettings())) {
            awaitUploaded(node.api());
            assertThat(latestState().manifests()).containsExactly(first);
            node.api().call("/create_database", Map.of("database_name", "other"));
            awaitUploaded(node.api());
            assertThat(latestState().manifests().getFirst().epoch())
                    .isEqualTo(first.epoch().next());
        }
    }

    @Test
    void emptyGroupsPublishAndAMemberWithoutAStoreIsReported() throws IOException {
        try (Server a = node("a", storeSettings());
                Server b = node("b", Map.of());
                Server coordinator = coordinator(a, b)) {
            Api api = coordinator.api();
            await().atMost(Server.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> latestState().manifests().size() == 1);
            assertThat(latestState().image()).isNotNull();
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            StatusProblems.assertReports(
                                    api.clusterInfo(),
                                    ProblemCode.OBJECT_STORE_NOT_CONFIGURED,
                                    b.api().base()));
            JsonNode store = StreamCoordinators.status(api).path("object_store");
            assertThat(store.path("restore_point_age_seconds").isNull()).isTrue();
            assertThat(store.path("last_error").asString()).contains(b.api().base());

            createCollection(api);
            api.call("/checkpoint", ROWS);
            await().atMost(Server.TIMEOUT)
                    .until(() -> latestState().manifests().getFirst().lsn().value() > 0);

            JsonNode resumed = api.call("/cluster/resume-uploads", Map.of("group", "sg0"));
            assertThat(reader().manifest(resumed.path("manifest").asString()).lsn().value())
                    .isPositive();
            assertThat(api.post("/cluster/resume-uploads", Map.of("group", "sg1")).status())
                    .isEqualTo(409);
            assertThat(api.post("/cluster/resume-uploads", Map.of("group", "none")).status())
                    .isEqualTo(404);

            // The coordinator's probes enable packs.
            var ids = new AtomicInteger();
            await().atMost(Server.TIMEOUT)
                    .until(() -> {
                        var row = new HashMap<String, Object>(ROWS);
                        row.put("ids", List.of(ids.incrementAndGet()));
                        row.put("vectors", List.of(List.of(1, 2)));
                        api.call("/add", row);
                        api.call("/checkpoint", ROWS);
                        return latestState().manifests().getFirst().hasPacks();
                    });
        }
    }

    private static void createCollection(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "shop"));
        api.callWithRetry("/required_collection", ROWS);
    }

    private static void awaitUploaded(Api api) {
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        StreamCoordinators.status(api)
                                        .at("/object_store/restore_point_age_seconds")
                                        .asLong(-1)
                                == 0);
    }

    private Map<String, String> storeSettings() {
        return Map.of(
                "lynse.store.directory", bucket.toString(), "lynse.store.upload-interval", "1h");
    }

    private Server node(String name, Map<String, String> settings) {
        return Server.node(
                directory.resolve(name), "127.0.0.1", FreePorts.find(1).getFirst(), settings);
    }

    private Server coordinator(Server a, Server b) {
        var groups =
                List.of(
                        Map.of("name", "sg0", "primary", a.api().base()),
                        Map.of("name", "sg1", "primary", b.api().base()));
        var cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(Map.of("shard_groups", groups)));
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve("cache.json"),
                        ApiKeys.NONE,
                        "c",
                        "http://127.0.0.1:1",
                        Duration.ofMinutes(1),
                        List.of(cluster.nodes().getFirst()),
                        Server.TIMEOUT);
        return Server.coordinator(settings, storeSettings());
    }

    private BucketReader reader() {
        return new BucketReader(new DirectoryObjectStore(bucket));
    }

    private StoredBackup latestState() {
        List<String> clusters = reader().clusterIds();
        assertThat(clusters).hasSize(1);
        return reader().latestState(clusters.getFirst(), Instant.now()).orElseThrow();
    }
}
