package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.tests.inprocess.Server;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Opens the directories of three released equal nodes, with their YAML files. They host two shard
 * groups of two members. The nodes use fixed addresses, as in {@link ReleasedClusterIT}.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
class ReleasedEqualNodesIT {

    private static final int LOCK_PORT = 8600;

    /** The modification time that distinguishes a released file from a rebuilt one. */
    private static final FileTime RELEASED = FileTime.fromMillis(1_000_000_000_000L);

    @TempDir Path tempDir;
    private final Map<String, Server> running = new ConcurrentHashMap<>();

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#EQUAL_NODE_VERSIONS")
    void equalNodesOpenFromTheirDirectories(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "equal-nodes.zip", tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        for (Path fingerprint : files("node.place")) Files.delete(fingerprint);
        List<Path> graphs = files(".vex");
        for (Path graph : graphs) Files.setLastModifiedTime(graph, RELEASED);
        // This node must get the topology from Raft instead of its cache.
        Files.delete(tempDir.resolve("node-3/cluster_state.cache.json"));

        try (ServerSocket _ = fixture.lock(LOCK_PORT)) {
            try {
                startAll(fixture);
                verify(fixture, graphs);
            } finally {
                inParallel(List.copyOf(running.values()), Server::close);
            }
        }
    }

    private void verify(Fixture fixture, List<Path> graphs) throws IOException {
        for (var entry : fixture.expected().required("nodes").properties()) {
            Server node = Objects.requireNonNull(running.get(entry.getKey()));
            eventually(() -> assertRecovered(fixture, node, entry.getValue()));
        }
        Api uncached = Objects.requireNonNull(running.get("node-3")).api();
        eventually(() -> fixture.assertSameResponses(uncached, _ -> true));

        Server node = Objects.requireNonNull(running.get("node-1"));
        Api api = node.api();
        for (JsonNode group : api.clusterInfo().required("shard_groups")) {
            switchOver(api, group.get("name").asString(), group.at("/replicas/0/uri").asString());
        }
        eventually(() -> fixture.assertSameResponses(api, _ -> true));
        eventually(() -> assertHealthy(fixture, api));

        // A member that failed to open would have been rebuilt from the other member by now.
        assertThat(graphs).isNotEmpty();
        for (Path graph : graphs) {
            assertThat(Files.getLastModifiedTime(graph)).as("%s", graph).isEqualTo(RELEASED);
        }

        fixture.writeNewRows(api);
        fixture.assertNewRows(api);
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", "released", "collection_name", "new", "dim", 2));

        ReleasedNames.assertOffered("equal-node-routes.txt", ServerInterfaces.routes(node));
        eventually(() -> ReleasedNames.assertOffered("equal-node-metrics.txt", metricNames()));
    }

    /** Combines all nodes, because any of them can be the leader that counts the promotions. */
    private Set<String> metricNames() throws IOException {
        var names = new TreeSet<String>();
        for (Server node : running.values()) names.addAll(ServerInterfaces.metricNames(node));
        return names;
    }

    private static void assertRecovered(Fixture fixture, Server node, JsonNode released)
            throws IOException {
        assertHealthy(fixture, node.api());
        assertThat(node.metric("lynse_host_members_running"))
                .isEqualTo(released.required("members").asLong());
        assertThat(node.metric("lynse_member_last_lsn"))
                .isGreaterThanOrEqualTo(released.required("last_lsn_sum").asLong());
        Fixture.assertContains(
                node.api().clusterInfo().path("topology"),
                fixture.expected().required("topology"),
                "/cluster_info",
                "/topology");
    }

    private static void assertHealthy(Fixture fixture, Api api) throws IOException {
        JsonNode info = api.clusterInfo();
        assertThat(info.get("cluster_id").asString())
                .isEqualTo(fixture.expected().required("cluster_id").asString());
        assertThat(info.get("degraded_reasons").toString()).isEqualTo("[]");
        JsonNode status = api.get("/api/v1/cluster/status").orFail("status").json().path("data");
        assertThat(EqualCluster.isHealthy(status, fixture.expected().required("nodes").size()))
                .as("%s", status)
                .isTrue();
    }

    /** The balancer may move the primary back afterwards. */
    private static void switchOver(Api api, String group, String replica) {
        eventually(() -> {
            api.post("/cluster/switchover", Map.of("group", group, "to", replica));
            assertThat(api.clusterInfo().required("shard_groups").valueStream())
                    .anyMatch(state -> state.path("primary").asString().equals(replica));
        });
    }

    /** Starts the nodes concurrently, because a node's startup can wait for the metadata quorum. */
    private void startAll(Fixture fixture) {
        JsonNode nodes = fixture.expected().required("nodes");
        String host = fixture.expected().required("host").asString();
        inParallel(
                List.copyOf(nodes.propertyNames()),
                name ->
                        running.put(
                                name,
                                Server.equalNode(
                                        tempDir.resolve(name + ".yaml"),
                                        tempDir.resolve(name),
                                        host,
                                        nodes.get(name).get("port").asInt())));
    }

    private static <T> void inParallel(List<T> items, Consumer<T> action) {
        CompletableFuture<?>[] tasks =
                items.stream()
                        .map(item ->
                                CompletableFuture.runAsync(
                                        () -> action.accept(item),
                                        task -> Thread.ofPlatform().daemon().start(task)))
                        .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(tasks)
                .orTimeout(Server.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Retries, because a slow machine can cause an election at any time. */
    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(assertion);
    }

    private List<Path> files(String suffix) throws IOException {
        try (var paths = Files.walk(tempDir)) {
            return paths.filter(path -> path.toString().endsWith(suffix)).toList();
        }
    }
}
