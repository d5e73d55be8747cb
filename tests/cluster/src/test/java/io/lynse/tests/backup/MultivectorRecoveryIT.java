package io.lynse.tests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Multivectors, and the effects of writes whose filters need format level 7, survive a failover, a
 * backup and a restore. The group sg0 has one member, which is the metadata owner, and sg1 has two.
 */
class MultivectorRecoveryIT {
    private static final int ROWS = 40;
    private static final List<Integer> IDS = IntStream.range(0, ROWS).boxed().toList();

    @TempDir Path directory;
    private final List<Integer> ports = FreePorts.find(4);
    private final Map<Integer, Server> nodes = new HashMap<>();
    private final Random random = new Random(1);

    /** The multivector of each live row. */
    private final Map<Integer, List<List<Double>>> model = new TreeMap<>();

    private int updatedRows;

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(Server::close);
        nodes.clear();
    }

    @Test
    void theRowsSurviveAFailoverABackupAndARestore() throws IOException {
        try (Server coordinator = startCluster("first", Map.of())) {
            Api api = coordinator.api();
            new BackupClient(api).createCollection();
            call(
                    api,
                    "/create_vector_field",
                    Map.of("field_name", "tokens", "dim", 2, "multivector", true));
            write(api, IDS.subList(0, ROWS / 2), "/replace");
            call(api, "/checkpoint", Map.of());
            write(api, IDS.subList(ROWS / 4, ROWS), "/replace");
            changeBySlices(api);
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            api.clusterInfo()
                                                    .at("/shard_groups/1/replicas/0/state")
                                                    .asString())
                                    .isEqualTo("active"));

            int primary = primaryOfSecondGroup(api);
            Objects.requireNonNull(nodes.remove(primary)).close();
            await().atMost(Server.TIMEOUT).until(() -> primaryOfSecondGroup(api) != primary);
            write(api, List.copyOf(model.keySet()).subList(0, 8), "/update");
            assertContents(api);

            new BackupClient(api).run("create", BackupClient.named("nightly"));
        }
        stopNodes();

        try (Server coordinator =
                startCluster("second", Map.of("lynse.restore.from-backup", "nightly"))) {
            await().atMost(Server.TIMEOUT).until(() -> LynseProcess.isReady(coordinator.api()));
            assertContents(coordinator.api());
        }
    }

    private void write(Api api, List<Integer> ids, String path) {
        for (int id : ids) {
            model.put(
                    id,
                    IntStream.rangeClosed(0, random.nextInt(5))
                            .mapToObj(_ -> List.of(element(), element()))
                            .toList());
        }
        call(
                api,
                path,
                Map.of(
                        "ids", ids,
                        "vectors", ids.stream().map(id -> List.of(id, 1)).toList(),
                        "attachments",
                                ids.stream()
                                        .map(id -> Map.of("named", Map.of("tokens", tokens(id))))
                                        .toList()));
    }

    /** Sums of products of these values are exact. */
    private double element() {
        return random.nextInt(-99, 100);
    }

    private List<List<Double>> tokens(int id) {
        return Objects.requireNonNull(model.get(id));
    }

    private void changeBySlices(Api api) {
        List<Integer> doomed = idsWhere(api, "in_slice(0,4)");
        assertThat(doomed).isNotEmpty();
        call(
                api,
                "/update",
                Map.of("ids", IDS, "where", "in_slice(0,2)", "set", Map.of("half", true)));
        call(api, "/delete", Map.of("where", "in_slice(0,4)"));
        doomed.forEach(model::remove);
        updatedRows = idsWhere(api, "in_slice(0,2)").size();
        assertThat(updatedRows).isPositive();
    }

    private void assertContents(Api api) {
        JsonNode page =
                call(
                        api,
                        "/query_vectors",
                        Map.of(
                                "limit",
                                ROWS,
                                "include_attachments",
                                true,
                                "include_deleted",
                                false));
        var stored = new TreeMap<Integer, JsonNode>();
        for (int row = 0; row < page.path("attachments").size(); row++) {
            stored.put(
                    page.at("/result/1/" + row).asInt(),
                    page.at("/attachments/" + row + "/named/tokens"));
        }
        assertThat(Api.JSON.writeValueAsString(stored))
                .isEqualTo(Api.JSON.writeValueAsString(model));

        JsonNode hits =
                call(
                                api,
                                "/score_search",
                                Map.of(
                                        "vector_field",
                                        "tokens",
                                        "query",
                                        List.of(List.of(1, 0), List.of(0, 1)),
                                        "k",
                                        ROWS))
                        .path("items");
        List<Integer> ranked =
                model.keySet().stream()
                        .sorted(Comparator.comparingDouble(id -> -maxSim(id)))
                        .toList();
        assertThat(hits.path("ids").valueStream().map(JsonNode::asInt))
                .containsExactlyElementsOf(ranked);
        assertThat(hits.path("scores").valueStream().map(JsonNode::asDouble))
                .containsExactlyElementsOf(ranked.stream().map(this::maxSim).toList());

        assertThat(idsWhere(api, "in_slice(0,4)")).isEmpty();
        assertThat(idsWhere(api, "half = true"))
                .hasSize(updatedRows)
                .isEqualTo(idsWhere(api, "in_slice(0,2)"));
    }

    /** Returns the score for a query of the two unit vectors. */
    private double maxSim(int id) {
        return IntStream.range(0, 2)
                .mapToDouble(axis ->
                        tokens(id).stream()
                                .mapToDouble(vector -> vector.get(axis))
                                .max()
                                .orElseThrow())
                .sum();
    }

    private static List<Integer> idsWhere(Api api, String where) {
        return call(
                        api,
                        "/query",
                        Map.of(
                                "where",
                                where,
                                "return_ids_only",
                                true,
                                "limit",
                                ROWS,
                                "include_deleted",
                                false))
                .path("result")
                .valueStream()
                .map(JsonNode::asInt)
                .toList();
    }

    private static JsonNode call(Api api, String path, Map<String, ?> arguments) {
        return api.callWithRetry(path, RequestBodies.merge(BackupClient.COLLECTION, arguments));
    }

    private int primaryOfSecondGroup(Api api) throws IOException {
        String primary = api.clusterInfo().at("/shard_groups/1/primary").asString();
        assertThat(primary).isIn(uri(1), uri(2));
        return primary.equals(uri(1)) ? 1 : 2;
    }

    /** Starts the nodes, and returns the coordinator. */
    private Server startCluster(String generation, Map<String, ?> restore) {
        Map<String, Object> properties =
                RequestBodies.merge(
                        Map.of("lynse.store.directory", directory.resolve("store").toString()),
                        restore);
        for (int node = 0; node < 3; node++) {
            nodes.put(
                    node,
                    Server.node(
                            directory.resolve(generation + node),
                            "127.0.0.1",
                            ports.get(node),
                            properties));
        }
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
                        List.of(NodeAddress.parse(uri(0))),
                        Server.TIMEOUT);
        return Server.coordinator(
                settings,
                RequestBodies.merge(
                        properties,
                        Map.of(
                                "server.port",
                                ports.get(3),
                                "server.address",
                                "127.0.0.1",
                                "lynse.health.interval",
                                "500ms",
                                "lynse.health.failures",
                                6)));
    }

    private String uri(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }
}
