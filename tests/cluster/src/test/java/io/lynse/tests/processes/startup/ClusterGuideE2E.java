package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Follows the cluster guide's failover and maintenance sections on one cluster. Group {@code sg0}
 * has two members. The only member of {@code sg1} is the metadata owner, so {@code sg0} can fail
 * over. {@link ProductionLayoutE2E} runs the guide's start commands.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterGuideE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String KEY = "your_shard_key";
    private static final int BUCKETS = 64;
    private static final int BATCH_ROWS = 50;
    private static final Map<String, ?> DOCS = collection("docs");

    private final List<Integer> ports = FreePorts.find(5);
    private final Api api = Api.at(ports.getFirst());
    private final List<Node> shards = new ArrayList<>();
    private Path directory;
    private Path config;
    private Path cache;
    private Node first;
    private Node second;
    private Node owner;
    private LynseProcess coordinator;
    private int acknowledged;

    @BeforeAll
    void start() throws IOException {
        directory = Repository.freshDirectory("cluster-guide");
        config = directory.resolve("cluster.json");
        cache = directory.resolve("coordinator/cluster_state.cache.json");
        first = startShard("first");
        second = startShard("second");
        owner = startShard("owner");
        writeConfig("");
        coordinator =
                LynseProcess.start(
                        "coordinator",
                        directory,
                        Map.of(
                                "LYNSE_ROLE", "coordinator",
                                "LYNSE_PORT", ports.getFirst().toString(),
                                "LYNSE_CLUSTER_CONFIG", config.toString(),
                                "LYNSE_CLUSTER_STATE", cache.toString(),
                                "LYNSE_SHARD_API_KEY", KEY,
                                "LYNSE_CLUSTER_METADATA_OWNERS", owner.uri(),
                                "LYNSE_COORDINATOR_URI", advertisedUri(),
                                "LYNSE_HEALTH_INTERVAL_SECS", "1.0",
                                "LYNSE_HEALTH_FAILURES", "3"),
                        List.of("serve"));
        coordinator.awaitReady(api);
        awaitInSync();
        api.callWithRetry("/create_database", Map.of("database_name", "demo"));
        createCollection(DOCS);
    }

    @AfterAll
    void stop() {
        if (coordinator != null) coordinator.close();
        shards.forEach(Node::close);
    }

    @Test
    @Order(1)
    void variablesAloneConfigureACoordinator() throws IOException {
        JsonNode status = api.coordinatorStatus();

        assertThat(status.path("role").asString()).isEqualTo("single");
        assertThat(status.path("coordinator_uri").asString()).isEqualTo(advertisedUri());
        assertThat(status.path("coordinator_id").asString()).isEqualTo(advertisedUri());
        assertThat(status.at("/leader/leader_uri").asString()).isEqualTo(advertisedUri());
        assertThat(status.at("/metadata/mode").asString()).isEqualTo("single");
        assertThat(status.at("/metadata/owners").values())
                .map(JsonNode::asString)
                .containsExactly(owner.uri());
        assertThat(cache).isNotEmptyFile();
        assertThat(routingTable("docs")).hasSize(BUCKETS).containsOnly("sg0", "sg1");
    }

    @Test
    @Order(2)
    void everyShardNodeServesTheMonitoringRoutes() throws IOException {
        for (Node shard : shards) {
            assertThat(shard.api().get("/healthz").status()).isEqualTo(200);
            assertThat(shard.api().get("/readyz").status()).isEqualTo(200);
            assertThat(shard.api().withKey(KEY).get("/metrics").orFail("/metrics").text())
                    .contains("# TYPE lynse");
        }
    }

    @Test
    @Order(3)
    void rowOperationsSpanBothGroups() throws IOException {
        writeBatch();
        int inFirstGroup = rowsOn(awaitPrimary(), DOCS);
        assertThat(inFirstGroup).isBetween(1, BATCH_ROWS - 1);
        assertThat(rowsOn(owner, DOCS)).isEqualTo(BATCH_ROWS - inFirstGroup);

        Map<String, ?> everyRow = RequestBodies.merge(DOCS, Map.of("ids", ids(0, BATCH_ROWS)));
        api.call("/delete", everyRow);
        assertThat(search(DOCS).orFail("/search").params().at("/items/ids")).isEmpty();
        api.call("/restore", everyRow);
        assertSearchFindsEveryRow(DOCS);

        Map<String, ?> query =
                RequestBodies.merge(DOCS, Map.of("where", "n < 20", "return_ids_only", true));
        assertThat(api.call("/query", query).path("result").values())
                .map(JsonNode::asInt)
                .containsExactlyInAnyOrderElementsOf(ids(0, 20));
    }

    @Test
    @Order(4)
    void aRestartedShardNodeServesItsRowsAgain() throws IOException {
        owner.stop();
        owner.start().awaitReady();

        assertThat(owner.api().get("/healthz").status()).isEqualTo(200);
        awaitInfo(info -> info.at("/shard_groups/1/leads").asBoolean());
        assertSearchFindsEveryRow(DOCS);
        writeBatch();
    }

    @Test
    @Order(5)
    void aRestartedCoordinatorRebuildsItsCacheAndPrefersTheMetadataToTheFile() throws IOException {
        String clusterId = api.clusterInfo().path("cluster_id").asString();
        List<String> table = routingTable("docs");

        coordinator.stop(TIMEOUT);
        Files.delete(cache);
        writeConfig(", {\"name\": \"sg2\", \"primary\": \"" + Api.at(ports.get(4)).base() + "\"}");
        startCoordinatorWithFlags();

        assertThat(Files.readString(cache)).contains(clusterId);
        assertThat(api.clusterInfo().path("shard_groups")).hasSize(2);
        assertThat(routingTable("docs")).isEqualTo(table);
        assertSearchFindsEveryRow(DOCS);
    }

    @Test
    @Order(6)
    void anActiveReplicaIsPromotedAndAStaleReplicaIsNot() throws IOException {
        JsonNode before = awaitInSync();
        Node old = primary(before);
        Node promoted = old == first ? second : first;

        old.kill();
        JsonNode after = awaitInfo(info -> primary(info) == promoted);
        assertThat(after.at("/shard_groups/0/primary_epoch").asLong())
                .isGreaterThan(before.at("/shard_groups/0/primary_epoch").asLong());
        assertThat(after.path("meta_epoch").asLong())
                .isGreaterThan(before.path("meta_epoch").asLong());
        assertThat(after.at("/shard_groups/0/replicas/0/uri").asString()).isEqualTo(old.uri());
        assertThat(replicaState(after)).isEqualTo("stale");
        writeBatch();

        // The only running member lacks the last batch.
        promoted.kill();
        old.start().awaitReady();
        awaitInfo(info -> stateOf(info, old).equals("healthy"));
        assertUnavailable(search(DOCS));
        // These rows exist already, so the outcome of the write does not matter.
        ApiResponse write = upsert(DOCS, 0, BATCH_ROWS);
        assertThat(write.status()).as(write.text()).isIn(409, 503, 504);
        assertThat(write.error()).contains("sg0");
        assertThat(primary(api.clusterInfo())).isSameAs(promoted);
        assertThat(replicaState(api.clusterInfo())).isEqualTo("stale");

        promoted.start().awaitReady();
        awaitInSync();
        assertSearchFindsEveryRow(DOCS);
    }

    @Test
    @Order(7)
    void anAddedGroupGetsRowsOnlyOfCollectionsThatAreCreatedLater() throws IOException {
        List<String> table = routingTable("docs");
        Node added = startShard("added").awaitReady();

        // The command is idempotent, and fails while the coordinator cannot reach the node.
        List<String> command =
                List.of("cluster", "add-group", "sg2", added.uri(), "--url", api.base());
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    try (var process =
                            LynseProcess.start("add-group", directory, Map.of(), command)) {
                        assertThat(process.awaitExit()).as(process::output).isZero();
                    }
                });
        Map<String, ?> migrated = collection("migrated");
        createCollection(migrated);
        await().atMost(TIMEOUT).until(() -> upsert(migrated, 0, acknowledged).status() == 200);

        assertThat(routingTable("docs")).isEqualTo(table);
        assertThat(routingTable("migrated")).containsOnly("sg0", "sg1", "sg2");
        assertThat(rowsOn(added, migrated)).isBetween(1, acknowledged - 1);
        assertSearchFindsEveryRow(DOCS);
        assertSearchFindsEveryRow(migrated);
    }

    @Test
    @Order(8)
    void copiesOfAllDataDirectoriesRestoreTheClusterInPlace() throws IOException {
        writeBatch();
        api.callWithRetry("/checkpoint", DOCS);
        // The files of killed processes are equivalent to disk snapshots.
        coordinator.kill();
        shards.forEach(Node::kill);
        Path data = directory.resolve("data");
        Path backup = directory.resolve("backup");
        FileSystemUtils.copyRecursively(data, backup);

        Repository.deleteAll(data);
        Files.delete(cache);
        FileSystemUtils.copyRecursively(backup, data);
        for (Node shard : shards) shard.start();
        startCoordinatorWithFlags();

        awaitInSync();
        assertSearchFindsEveryRow(DOCS);
        writeBatch();
    }

    private Node startShard(String name) throws IOException {
        Node shard = Node.shard(name, ports.get(shards.size() + 1), directory, "--api-key", KEY);
        shards.add(shard);
        return shard.start();
    }

    /** Uses the alias {@code shards} and the object form of a replica. */
    private void writeConfig(String moreGroups) throws IOException {
        Files.writeString(
                config,
                """
                {
                  "bucket_count": %d,
                  "shards": [
                    {"name": "sg0", "primary": "%s", "replicas": [{"uri": "%s", "state": "active"}]},
                    {"name": "sg1", "primary": "%s"}%s
                  ]
                }
                """
                        .formatted(BUCKETS, first.uri(), second.uri(), owner.uri(), moreGroups));
    }

    /** Differs from the default, which has the host 127.0.0.1. */
    private String advertisedUri() {
        return "http://localhost:" + ports.getFirst();
    }

    private void startCoordinatorWithFlags() throws IOException {
        List<String> arguments =
                List.of(
                        "serve",
                        "--role=coordinator",
                        "--port=" + ports.getFirst(),
                        "--cluster-config=" + config,
                        "--cluster-state=" + cache,
                        "--metadata-owners=" + owner.uri(),
                        "--coordinator-uri=" + advertisedUri(),
                        "--shard-api-key=" + KEY,
                        "--request-timeout-secs=10");
        coordinator = LynseProcess.start("coordinator", directory, Map.of(), arguments);
        coordinator.awaitReady(api);
    }

    private JsonNode awaitInfo(Predicate<JsonNode> condition) {
        return await().atMost(TIMEOUT).until(api::clusterInfo, condition);
    }

    private JsonNode awaitInSync() {
        return awaitInfo(info ->
                info.at("/shard_groups/0/leads").asBoolean()
                        && replicaState(info).equals("active"));
    }

    private Node awaitPrimary() {
        return primary(awaitInSync());
    }

    private Node primary(JsonNode info) {
        return info.at("/shard_groups/0/primary").asString().equals(first.uri()) ? first : second;
    }

    private static String replicaState(JsonNode info) {
        return info.at("/shard_groups/0/replicas/0/state").asString();
    }

    private static String stateOf(JsonNode info, Node member) {
        return info.at("/shard_groups/0/nodes")
                .valueStream()
                .filter(node -> node.path("uri").asString().equals(member.uri()))
                .map(node -> node.path("state").asString())
                .findFirst()
                .orElse("");
    }

    private List<String> routingTable(String collection) throws IOException {
        return api.get("/cluster_info")
                .orFail("/cluster_info")
                .params()
                .path("collections")
                .path("demo/" + collection)
                .required("bucket_to_group")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private void createCollection(Map<String, ?> collection) {
        Map<String, ?> body = RequestBodies.merge(collection, Map.of("dim", 2));
        await().atMost(TIMEOUT).until(() -> api.post("/required_collection", body).status() == 200);
    }

    private void writeBatch() {
        await().atMost(TIMEOUT)
                .until(() -> upsert(DOCS, acknowledged, acknowledged + BATCH_ROWS).status() == 200);
        acknowledged += BATCH_ROWS;
    }

    /** Each row's inner product with the query of {@link #search} is its id. */
    private ApiResponse upsert(Map<String, ?> collection, int from, int to) throws IOException {
        List<Integer> ids = ids(from, to);
        Map<String, ?> rows =
                Map.of(
                        "ids", ids,
                        "vectors", ids.stream().map(id -> List.of(id, 1)).toList(),
                        "fields", ids.stream().map(id -> Map.of("n", id)).toList());
        return api.post("/upsert", RequestBodies.merge(collection, rows));
    }

    private ApiResponse search(Map<String, ?> collection) throws IOException {
        return api.post(
                "/search",
                RequestBodies.merge(collection, Map.of("vector", List.of(1, 0), "k", 1000)));
    }

    /** Retries a search that fails during a failover, but not a search that returns wrong rows. */
    private void assertSearchFindsEveryRow(Map<String, ?> collection) {
        ApiResponse found =
                await().atMost(TIMEOUT).until(() -> search(collection), it -> it.status() == 200);
        assertThat(found.params().at("/items/ids").values())
                .map(JsonNode::asInt)
                .containsExactlyElementsOf(ids(0, acknowledged).reversed());
    }

    private static void assertUnavailable(ApiResponse response) {
        assertThat(response.status()).as(response.text()).isIn(503, 504);
        assertThat(response.error()).contains("sg0");
    }

    private static int rowsOn(Node shard, Map<String, ?> collection) throws IOException {
        return shard.api()
                .withKey(KEY)
                .call("/collection_shape", collection)
                .at("/shape/0")
                .asInt();
    }

    private static List<Integer> ids(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static Map<String, ?> collection(String name) {
        return Map.of("database_name", "demo", "collection_name", name);
    }
}
