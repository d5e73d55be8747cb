package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.metadata.Durability;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Adds a second shard group to a cluster, and changes the schema while that group is down. */
class AddedGroupIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int ROWS = 64;

    @TempDir Path directory;
    private ShardNodes nodes;
    private Server coordinator;
    private Api api;

    @BeforeEach
    void start() {
        nodes = new ShardNodes(directory.resolve("nodes"), 3);
        var first = nodes.addresses().getFirst();
        var config =
                new ClusterConfig(
                        64,
                        Durability.DEFAULT,
                        List.of(new ClusterConfig.Group("sg0", first, 1, List.of())),
                        List.of("db"),
                        List.of(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null);
        var settings =
                new CoordinatorSettings(
                        config,
                        directory.resolve("cache.json"),
                        ApiKeys.NONE,
                        "c",
                        "http://127.0.0.1:1",
                        Duration.ofSeconds(30),
                        List.of(first),
                        Duration.ofSeconds(120));
        coordinator =
                Server.coordinator(
                        settings,
                        Map.of(
                                "lynse.health.interval",
                                "500ms",
                                "lynse.health.failures",
                                3,
                                "lynse.http.request-timeout",
                                "6s"));
        api = coordinator.api().withTimeout(Duration.ofSeconds(90));
    }

    @AfterEach
    void stop() {
        if (coordinator != null) coordinator.close();
        nodes.close();
    }

    @Test
    void onlyNewCollectionsUseAddedGroup() throws Exception {
        String second = nodes.addresses().get(1).uri();
        create("old");
        upsert("old", 0);
        assertThat(addGroup("sg1", "http://127.0.0.1:1"))
                .satisfies(response -> {
                    assertThat(response.status()).isEqualTo(400);
                    assertThat(response.error())
                            .contains("primary: http://127.0.0.1:1 does not respond");
                });
        assertThat(addGroup("sg1", nodes.addresses().getFirst().uri()).status()).isEqualTo(409);
        assertThat(addGroup("sg0", second).status()).as("the name is taken").isEqualTo(409);
        assertThat(addGroup(" ", second).status()).isEqualTo(400);
        assertThat(addGroup("sg1", second).orFail("add-group").text())
                .contains("only new collections use this group", "no rows are moved");
        addGroup("sg1", second).orFail("repeated add-group");
        create("new");
        upsert("new", 0);
        JsonNode collections =
                api.get("/cluster_info").orFail("/cluster_info").params().path("collections");
        assertThat(groupsOf(collections, "db/old")).containsOnly("sg0");
        assertThat(groupsOf(collections, "db/new")).contains("sg0", "sg1");
        assertThat(count("old")).isEqualTo(ROWS);
        assertThat(count("new")).isEqualTo(ROWS);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text())
                                .contains(
                                        "lynse_group_leads{group=\"sg1\"} 1.0",
                                        "lynse_node_healthy{group=\"sg1\",node=\""
                                                + second
                                                + "\"} 1.0"));
        await().atMost(TIMEOUT)
                .until(() -> api.clusterInfo().at("/shard_groups/1/nodes/0/lag").asLong(-1) == 0);
    }

    @Test
    void replicaOfAddedGroupCatchesUpAndCanTakeOver() throws Exception {
        Api replica = Api.at(nodes.addresses().get(2).httpPort());
        Map<String, ?> group =
                Map.of(
                        "name",
                        "sg1",
                        "primary",
                        nodes.addresses().get(1).uri(),
                        "replicas",
                        List.of(replica.base()));
        addGroup(group).orFail("add-group");
        create("docs");
        upsert("docs", 0);
        await().atMost(TIMEOUT)
                .until(() ->
                        api.clusterInfo()
                                .at("/shard_groups/1/replicas/0/state")
                                .asString()
                                .equals("active"));
        nodes.stop(1);
        upsert("docs", 1000);
        assertThat(count("docs")).isEqualTo(2 * ROWS);
        assertThat(
                        replica.post("/collection_shape", collectionBody("docs"))
                                .orFail("shape")
                                .params()
                                .at("/shape/0")
                                .asLong())
                .isBetween(1L, 2L * ROWS - 1);
    }

    @Test
    void checkpointNeedsOnlyTheGroupsOfItsCollection() {
        create("old");
        addGroup("sg1", nodes.addresses().get(1).uri()).orFail("add-group");
        nodes.stop(1);
        postUntilAvailable("/checkpoint", collectionBody("old")).orFail("checkpoint");
    }

    @Test
    void collectionRecreatedWhileGroupIsDownHasNoOldRows() throws Exception {
        addGroup("sg1", nodes.addresses().get(1).uri()).orFail("add-group");
        create("docs");
        upsert("docs", 0);
        create("gone");
        nodes.stop(1);
        inParallel(
                () -> api.callWithRetry("/drop_collection", collectionBody("docs")),
                () -> api.callWithRetry("/drop_collection", collectionBody("gone")));
        // The collections are declared immediately, although the requests may fail because a group
        // is down.
        inParallel(
                () ->
                        api.postWithRetry(
                                "/required_collection", with(collectionBody("docs"), "dim", 2)),
                () ->
                        api.postWithRetry(
                                "/required_collection", with(collectionBody("later"), "dim", 2)));
        nodes.start(1);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> tryUpsert("docs", 1000) && tryUpsert("later", 0));
        assertThat(count("docs")).isEqualTo(ROWS);
        assertThat(ids("docs")).allMatch(id -> id >= 1000);
        assertThat(count("later")).isEqualTo(ROWS);
        assertThat(api.postWithRetry("/collection_shape", collectionBody("gone")).status())
                .isEqualTo(404);
    }

    @Test
    void indexSetWhileGroupIsDownIsAppliedOnItsReturn() throws Exception {
        addGroup("sg1", nodes.addresses().get(1).uri()).orFail("add-group");
        create("docs");
        upsert("docs", 0);
        nodes.stop(1);
        // The index mode is declared immediately, although the request fails because a group is
        // down.
        assertThat(
                        api.postWithRetry(
                                        "/build_index",
                                        with(collectionBody("docs"), "index_mode", "FLAT-L2"))
                                .error())
                .contains("shard group sg1");
        assertThat(api.call("/index_mode", collectionBody("docs")).path("index_mode").asString())
                .isEqualTo("FLAT-L2");
        nodes.start(1);
        Api member = Api.at(nodes.addresses().get(1).httpPort());
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        member.call("/index_mode", collectionBody("docs"))
                                .path("index_mode")
                                .asString()
                                .equals("FLAT-L2"));
        assertThat(count("docs")).isEqualTo(ROWS);
    }

    /** Otherwise an alert would fire for a removed node until the coordinator restarts. */
    @Test
    void nodeMetricsExistOnlyWhileNodeIsAMember() {
        String uri = nodes.addresses().get(1).uri();
        Map<String, ?> replica = Map.of("group", "sg0", "uri", uri);
        String healthy = "lynse_node_healthy{group=\"sg0\",node=\"" + uri + "\"} ";
        String breaker = "resilience4j_circuitbreaker_state{name=\"" + uri + "\"";
        postUntilAvailable("/cluster/add-replica", replica).orFail("add-replica");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text()).contains(healthy + "1.0", breaker));
        nodes.stop(1);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text()).contains(healthy + "0.0", breaker));
        await().atMost(TIMEOUT)
                .until(() -> api.post("/cluster/remove-replica", replica).status() == 200);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text())
                                .doesNotContain(healthy + "0.0", healthy + "1.0", breaker));
        nodes.start(1);
        // The coordinator may not have reconnected yet.
        await().atMost(TIMEOUT)
                .until(() -> api.post("/cluster/add-replica", replica).status() == 200);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text()).contains(healthy + "1.0", breaker));
    }

    /** Runs both in parallel, because each waits until its deadline for the group that is down. */
    private static void inParallel(Runnable one, Runnable other) {
        var background = CompletableFuture.runAsync(other, Thread::startVirtualThread);
        one.run();
        background.join();
    }

    private ApiResponse addGroup(String name, String primary) {
        return addGroup(Map.of("name", name, "primary", primary));
    }

    private ApiResponse addGroup(Map<String, ?> group) {
        return postUntilAvailable("/cluster/add-group", group);
    }

    /** Retries, as a client would. A busy machine can exceed the short request timeout. */
    private ApiResponse postUntilAvailable(String path, Map<String, ?> body) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> api.post(path, body),
                        response -> response.status() != 503 && response.status() != 504);
    }

    private void create(String collection) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        api.post("/required_collection", with(collectionBody(collection), "dim", 2))
                                        .status()
                                == 200);
    }

    private void upsert(String collection, int firstId) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> tryUpsert(collection, firstId));
    }

    private boolean tryUpsert(String collection, int firstId) throws IOException {
        var body =
                with(
                        collectionBody(collection),
                        "ids",
                        IntStream.range(firstId, firstId + ROWS).boxed().toList());
        return api.post(
                                "/upsert",
                                with(body, "vectors", Collections.nCopies(ROWS, List.of(1.0, 2.0))))
                        .status()
                == 200;
    }

    private long count(String collection) {
        return postUntilAvailable("/collection_shape", collectionBody(collection))
                .orFail("shape")
                .params()
                .path("shape")
                .path(0)
                .asLong();
    }

    private List<Long> ids(String collection) {
        var search =
                with(with(collectionBody(collection), "vector", List.of(1.0, 2.0)), "k", 4 * ROWS);
        return postUntilAvailable("/search", search)
                .orFail("search")
                .params()
                .path("items")
                .path("ids")
                .valueStream()
                .map(JsonNode::asLong)
                .toList();
    }

    private static List<String> groupsOf(JsonNode collections, String name) {
        return collections
                .path(name)
                .path("bucket_to_group")
                .valueStream()
                .map(JsonNode::asString)
                .distinct()
                .toList();
    }

    private static Map<String, Object> collectionBody(String collection) {
        return Map.of("database_name", "db", "collection_name", collection);
    }

    private static Map<String, Object> with(Map<String, Object> body, String key, Object value) {
        var more = new HashMap<String, Object>(body);
        more.put(key, value);
        return more;
    }
}
