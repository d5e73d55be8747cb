package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.BucketHash;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Restores a cluster from {@code cluster.json} whose group sg0 has one member, and sg1 two. */
class ClusterRestoreIT {
    private static final Map<String, Object> RESTORE = Map.of("lynse.restore.from-bucket", true);

    private static final Map<String, Object> NARROW =
            Map.of("database_name", "db", "collection_name", "narrow");

    @TempDir Path directory;
    private final List<Integer> ports = FreePorts.find(4);
    private final Map<Integer, Server> nodes = new HashMap<>();

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(Server::close);
        nodes.clear();
    }

    @Test
    void aLostGroupAndThenTheWholeClusterAreRestored() throws IOException {
        startNodes("first", Map.of());
        SampleData.Answers expected;
        try (Server coordinator = startCoordinator("first", Map.of())) {
            Api api = coordinator.api();
            var data = new SampleData(api);
            data.load();
            data.upload();
            expected = data.answers();
            assertThat(restoreGroup(api, "sg0").status()).isEqualTo(409);
            assertThat(restoreGroup(api, "sg9").status()).isEqualTo(404);

            stopNode(0);
            assertThat(restoreGroup(api, "sg0").error()).contains("accept_data_loss");
            startNode(0, "wiped", Map.of());
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            api.clusterInfo()
                                    .path("degraded_reasons")
                                    .toString()
                                    .contains("lynse cluster restore-group sg0"));
            // The advice also appears before the coordinator has probed the wiped node.
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() -> restoreGroup(api, "sg0").orFail("restore-group"));
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            api.call("/cluster/restore-status", Map.of("group", "sg0"))
                                    .path("phase")
                                    .asString()
                                    .equals("restored"));
            assertThat(data.answers()).isEqualTo(expected);
            data.assertAcceptsWrites("after_group");
            data.upload();
            expected = data.answers();
        }
        stopNodes();

        startNodes("second", RESTORE);
        assertThatThrownBy(() -> startCoordinator("second", Map.of()).close())
                .hasStackTraceContaining("--restore-from-bucket");
        try (Server coordinator = startCoordinator("second", RESTORE)) {
            var data = new SampleData(coordinator.api());
            data.awaitReady();
            assertThat(data.answers()).isEqualTo(expected);
            assertThat(data.status().at("/restore/groups").findValuesAsString("complete_until"))
                    .hasSize(2)
                    .allSatisfy(Instant::parse);
            data.assertAcceptsWrites("after_cluster");
            expected = data.answers();
        }
        try (Server coordinator = startCoordinator("second", RESTORE)) {
            assertThat(new SampleData(coordinator.api()).answers()).isEqualTo(expected);
        }
    }

    @Test
    void aReturnToAStateBeforeAReshardingNamesTheCollection() throws IOException {
        startNodes("first", Map.of());
        try (Server coordinator = startCoordinator("first", Map.of(), 0)) {
            Api api = coordinator.api();
            loadNarrow(api);
            // Without a store on one node, the uploads after the switch cannot complete.
            stopNode(0);
            nodes.put(
                    0,
                    Server.node(directory.resolve("first0"), "127.0.0.1", ports.get(0), Map.of()));
            // The replica misses the resharding.
            stopNode(2);
            widen(api);

            stopNode(1);
            startNode(2, "first", Map.of());
            awaitRefusal(api, "force-promote", Map.of("group", "sg1", "to", uri(2)), 400);

            stopNode(2);
            startNode(1, "wiped", Map.of());
            startNode(2, "wiped", Map.of());
            awaitRefusal(api, "restore-group", Map.of("group", "sg1"), 409);
            var accepted = Map.of("group", "sg1", "accept_data_loss", true);
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() -> api.call("/cluster/restore-group", accepted));
            awaitCount(api, "old", ids("old").size());
        }
    }

    @Test
    void aRestoreDuringTheUploadsOfAReshardingKeepsTheUploadedWrites() throws IOException {
        startNodes("first", Map.of());
        try (Server coordinator = startCoordinator("first", Map.of())) {
            Api api = coordinator.api();
            loadNarrow(api);
            stopNode(0);
            nodes.put(
                    0,
                    Server.node(directory.resolve("first0"), "127.0.0.1", ports.get(0), Map.of()));
            widen(api);
            api.call("/delete", RequestBodies.merge(NARROW, Map.of("where", "kind = 'old'")));
            add(api, "new");
            Instant written = Instant.now();
            await().atMost(Server.TIMEOUT)
                    .until(() -> {
                        // Only a write starts an upload with a later time.
                        add(api, "later" + System.nanoTime());
                        return storeHasReshardingAndWritesOfSg1(written);
                    });
        }
        stopNodes();

        startNodes("second", RESTORE);
        try (Server coordinator = startCoordinator("second", RESTORE)) {
            new SampleData(coordinator.api()).awaitReady();
            // Only sg1 has uploaded the writes after the switch.
            awaitCount(coordinator.api(), "new", rowsIn(1, "new"));
            awaitCount(coordinator.api(), "old", rowsIn(0, "old"));
        }
    }

    @Test
    void aShardFromBeforeAFinishedReshardingNeedsConsentAndKeepsItsRows() throws IOException {
        startNodes("first", Map.of());
        Path uploads;
        Path earlier = directory.resolve("earlier");
        try (Server coordinator = startCoordinator("first", Map.of())) {
            Api api = coordinator.api();
            loadNarrow(api);
            String home =
                    api.call("/get_collection_config", NARROW)
                            .at("/config/bucket_to_group/0")
                            .asString();
            try (Stream<Path> all = Files.walk(directory.resolve("store"))) {
                uploads =
                        all.filter(each -> each.endsWith("groups/" + home))
                                .findFirst()
                                .orElseThrow();
            }
            FileSystemUtils.copyRecursively(uploads, earlier);
            widen(api);
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            !api.call("/cluster/reshard/finish", NARROW)
                                    .path("changed")
                                    .asBoolean());
            new SampleData(api).upload();
        }
        stopNodes();
        FileSystemUtils.deleteRecursively(uploads);
        Files.move(earlier, uploads);

        startNodes("second", RESTORE);
        assertThatThrownBy(() -> startCoordinator("second", RESTORE).close())
                .hasStackTraceContaining("db/narrow")
                .hasStackTraceContaining("--accept-data-loss");
        try (Server coordinator =
                startCoordinator(
                        "second",
                        RequestBodies.merge(
                                RESTORE, Map.of("lynse.restore.accept-data-loss", true)))) {
            Api api = coordinator.api();
            var data = new SampleData(api);
            data.awaitReady();
            assertThat(data.status().at("/restore/missing").toString()).contains("db/narrow");
            await().atMost(Server.TIMEOUT).until(() -> reportsIncompleteShard(api));
            assertThat(data.status().path("status").asString()).isEqualTo("degraded");
            assertThat(api.post("/count", NARROW).status()).isEqualTo(503);
            awaitRefusal(api, "reshard/repair", NARROW, 409);

            api.call(
                    "/cluster/reshard/repair",
                    RequestBodies.merge(NARROW, Map.of("accept_data_loss", true)));
            awaitCount(api, "old", ids("old").size());
            await().atMost(Server.TIMEOUT).until(() -> !reportsIncompleteShard(api));
        }
    }

    @Test
    void anImageFromBeforeTheSwitchOfALoadKeepsTheLaterWrites() throws IOException {
        var docs = Map.of("database_name", "db", "collection_name", "loaded");
        var snapshot = RequestBodies.merge(docs, Map.of("snapshot_path", "empty"));
        startNodes("first", Map.of());
        String cluster;
        var root = Map.of("lynse.snapshot-root", directory.resolve("snapshots").toString());
        try (Server coordinator = startCoordinator("first", root)) {
            Api api = coordinator.api();
            var data = new SampleData(api);
            data.load();
            api.call("/required_collection", RequestBodies.merge(docs, Map.of("dim", 1)));
            api.call("/snapshot_collection", snapshot);
            api.call(
                    "/add",
                    RequestBodies.merge(
                            docs, Map.of("ids", List.of(99), "vectors", List.of(List.of(1)))));
            api.call(
                    "/restore_collection",
                    RequestBodies.merge(snapshot, Map.of("overwrite", true)));
            api.call(
                    "/add",
                    RequestBodies.merge(
                            docs,
                            Map.of(
                                    "ids",
                                    IntStream.range(0, 20).boxed().toList(),
                                    "vectors",
                                    Collections.nCopies(20, List.of(2)))));
            data.upload();
            cluster = coordinator.context().getBean(MetadataAuthority.class).image().clusterId();
        }
        stopNodes();
        deleteImagesAfterTheLoad(cluster);

        startNodes("second", RESTORE);
        try (Server coordinator = startCoordinator("second", RESTORE)) {
            new SampleData(coordinator.api()).awaitReady();
            assertThat(coordinator.api().call("/count", docs).get("count").asInt()).isEqualTo(20);
        }
    }

    private void deleteImagesAfterTheLoad(String cluster) {
        try (var store = new DirectoryObjectStore(directory.resolve("store"))) {
            while (true) {
                StoredImage newest = new BucketReader(store).newestImage(cluster).orElseThrow();
                if (ImageWire.fromBytes(newest.content()).collections().values().stream()
                        .anyMatch(each -> each.name().isHidden())) return;
                store.delete(newest.key());
            }
        }
    }

    private boolean storeHasReshardingAndWritesOfSg1(Instant written) {
        StoredBackup state =
                new RestoreSources(new DirectoryObjectStore(directory.resolve("store")))
                        .select("", written);
        ClusterImage image = ImageWire.fromBytes(Objects.requireNonNull(state.image()).content());
        return image.collections().values().stream().anyMatch(each -> each.resharding() != null)
                && state.manifest(new ShardGroupId("sg1"))
                        .orElseThrow()
                        .completeUntil()
                        .isAfter(written);
    }

    private static boolean reportsIncompleteShard(Api api) throws IOException {
        return api.get("/api/v1/cluster/health")
                .json()
                .findValuesAsString("code")
                .contains("shard_incomplete");
    }

    private static void loadNarrow(Api api) throws IOException {
        var data = new SampleData(api);
        data.load();
        api.callWithRetry(
                "/required_collection", RequestBodies.merge(NARROW, Map.of("dim", 2, "shards", 1)));
        add(api, "old");
        data.upload();
    }

    private static void widen(Api api) {
        var widened = RequestBodies.merge(NARROW, Map.of("shards", 2, "force", true));
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        api.call("/cluster/reshard", widened)
                                                .path("switched")
                                                .asBoolean())
                                .isTrue());
    }

    private static List<String> ids(String kind) {
        return IntStream.range(0, 60).mapToObj(number -> kind + number).toList();
    }

    private static void add(Api api, String kind) throws IOException {
        List<String> ids = ids(kind);
        api.call(
                "/add",
                RequestBodies.merge(
                        NARROW,
                        Map.of(
                                "ids",
                                ids,
                                "vectors",
                                Collections.nCopies(ids.size(), List.of(1, 2)),
                                "fields",
                                Collections.nCopies(ids.size(), Map.of("kind", kind)))));
    }

    /** Counts the rows that belong to one of the two groups after {@link #widen}. */
    private static long rowsIn(int group, String kind) {
        Ids ids = Ids.of(ids(kind).stream().<RowId>map(RowId.TextId::new).toList());
        return IntStream.of(new BucketHash(new CollectionName("db", "narrow"), 64).bucketsOf(ids))
                .filter(bucket -> bucket % 2 == group)
                .count();
    }

    private static void awaitCount(Api api, String kind, long expected) {
        var body = RequestBodies.merge(NARROW, Map.of("where", "kind = '" + kind + "'"));
        ApiResponse first =
                await().atMost(Server.TIMEOUT)
                        .until(
                                () -> api.post("/count", body),
                                response -> response.status() == 200);
        assertThat(first.params().path("count").asLong()).as(kind).isEqualTo(expected);
    }

    private static void awaitRefusal(Api api, String command, Map<String, ?> body, int status) {
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() -> {
                    ApiResponse refusal = api.post("/cluster/" + command, body);
                    assertThat(refusal.error()).contains("db/narrow", "accept_data_loss");
                    assertThat(refusal.status()).isEqualTo(status);
                });
    }

    private void stopNode(int node) {
        Objects.requireNonNull(nodes.remove(node)).close();
    }

    private static ApiResponse restoreGroup(Api api, String group) throws IOException {
        return api.post("/cluster/restore-group", Map.of("group", group));
    }

    private void startNodes(String generation, Map<String, ?> properties) {
        for (int node = 0; node < 3; node++) startNode(node, generation, properties);
    }

    private void startNode(int node, String generation, Map<String, ?> properties) {
        nodes.put(
                node,
                Server.node(
                        directory.resolve(generation + node),
                        "127.0.0.1",
                        ports.get(node),
                        withStore(properties)));
    }

    private Server startCoordinator(String generation, Map<String, ?> properties) {
        return startCoordinator(generation, properties, 1);
    }

    private Server startCoordinator(String generation, Map<String, ?> properties, int owner) {
        List<Map<String, ?>> groups =
                List.of(
                        Map.of("name", "sg0", "primary", uri(0)),
                        Map.of("name", "sg1", "primary", uri(1), "replicas", List.of(uri(2))));
        ClusterConfig cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(
                                Map.of("bucket_count", 64, "shard_groups", groups)));
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve(generation + ".json"),
                        ApiKeys.NONE,
                        "coordinator",
                        uri(3),
                        Duration.ofSeconds(60),
                        List.of(NodeAddress.parse(uri(owner))),
                        Server.TIMEOUT);
        return Server.coordinator(
                settings,
                RequestBodies.merge(
                        withStore(properties),
                        Map.of(
                                "server.port",
                                ports.get(3),
                                "server.address",
                                "127.0.0.1",
                                "lynse.health.interval",
                                "500ms")));
    }

    private Map<String, Object> withStore(Map<String, ?> properties) {
        return RequestBodies.merge(
                Map.of(
                        "lynse.store.directory",
                        directory.resolve("store").toString(),
                        "lynse.store.upload-interval",
                        "200ms"),
                properties);
    }

    private String uri(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }
}
