package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Opens the directories of a released cluster: two shard groups, one with a replica, and three
 * metadata owners.
 *
 * <p>The metadata stores the members' addresses, so the nodes cannot choose free ports. They listen
 * on a loopback address that no other test uses. Concurrent runs of this test take turns by binding
 * {@link #LOCK_PORT} there.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
class ReleasedClusterIT {

    private static final int LOCK_PORT = 8599;

    /** The first coordinator waits this long for the lease of the released one to expire. */
    private static final Duration LEASE = Duration.ofSeconds(5);

    private static final Set<String> METADATA_PATHS =
            Set.of("/show_collections", "/index_mode", "/list_vector_fields");

    @TempDir Path tempDir;
    private final List<Server> running = new ArrayList<>();

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#VERSIONS")
    void aClusterOpensFromItsDirectories(String version) throws IOException {
        open(Fixture.unpack(version, "cluster.zip", tempDir));
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#ATTACHMENT_VERSIONS")
    void aClusterWithVectorFieldsOpensFromItsDirectories(String version) throws IOException {
        open(Fixture.unpack(version, "attachments-cluster.zip", tempDir));
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#CHANGE_VERSIONS")
    void aClusterWithAliasesAndPropertiesOpensFromItsDirectories(String version)
            throws IOException {
        open(Fixture.unpack(version, "changes-cluster.zip", tempDir));
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#MULTIVECTOR_VERSIONS")
    void aClusterWithMultivectorsOpensFromItsDirectories(String version) throws IOException {
        open(Fixture.unpack(version, "multivectors-cluster.zip", tempDir));
    }

    private void open(Fixture fixture) throws IOException {
        String host = fixture.expected().required("host").asString();
        try (ServerSocket _ = fixture.lock(LOCK_PORT)) {
            try {
                verify(fixture, host);
            } finally {
                stopAll();
            }
        }
    }

    private void verify(Fixture fixture, String host) throws IOException {
        // No node runs yet, so these responses come from the coordinator's cache.
        Server cached = startCoordinator("cache.json");
        fixture.assertSameResponses(cached.api(), METADATA_PATHS::contains);

        var nodes = new LinkedHashMap<String, Server>();
        for (var entry : fixture.expected().required("nodes").properties()) {
            Path directory = tempDir.resolve(entry.getKey());
            // An upgrade in place: see ReleasedNodeIT.
            Files.delete(directory.resolve("node.place"));
            Server node = Server.node(directory, host, entry.getValue().get("port").asInt());
            running.add(node);
            nodes.put(entry.getKey(), node);
            // Checked at once, before the cluster could rebuild a replica that failed to open.
            fixture.assertRecovered(entry.getKey(), node);
        }
        awaitHealthy(fixture, cached.api());
        assertSameResponses(fixture, cached.api());

        // This coordinator has no cache, so its metadata comes from the Raft snapshots and logs.
        cached.close();
        Server coordinator = startCoordinator("new-cache.json");
        Api api = coordinator.api();
        awaitHealthy(fixture, api);
        String replica = Objects.requireNonNull(nodes.get("sg0-replica")).api().base();
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    api.post("/cluster/switchover", Map.of("group", "sg0", "to", replica));
                    assertThat(info(api).at("/shard_groups/0/primary").asString())
                            .isEqualTo(replica);
                });
        awaitHealthy(fixture, api);
        assertSameResponses(fixture, api);

        fixture.writeNewRows(api);
        fixture.assertNewRows(api);
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", "released", "collection_name", "new", "dim", 2));

        ReleasedNames.assertOffered("coordinator-routes.txt", ServerInterfaces.routes(coordinator));
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        ReleasedNames.assertOffered(
                                "coordinator-metrics.txt",
                                ServerInterfaces.metricNames(coordinator)));
    }

    /**
     * Retries, because a slow machine can cause an election at any time. The requests change
     * nothing.
     */
    private static void assertSameResponses(Fixture fixture, Api api) {
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(() -> fixture.assertSameResponses(api, _ -> true));
    }

    private static void awaitHealthy(Fixture fixture, Api api) {
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    JsonNode info = info(api);
                    assertThat(info.get("cluster_id").asString())
                            .isEqualTo(fixture.expected().get("cluster_id").asString());
                    assertThat(info.get("degraded_reasons").toString()).isEqualTo("[]");
                });
    }

    private static JsonNode info(Api api) throws IOException {
        return api.clusterInfo();
    }

    private Server startCoordinator(String cache) {
        Server coordinator =
                Server.coordinator(
                        tempDir.resolve("cluster.json"), tempDir.resolve(cache), LEASE, Map.of());
        running.addFirst(coordinator);
        return coordinator;
    }

    /** Stops the coordinator first, so that the nodes do not wait for a switchover. */
    private void stopAll() {
        if (!running.isEmpty()) running.removeFirst().close();
        running.stream()
                .map(node -> CompletableFuture.runAsync(node::close, Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
