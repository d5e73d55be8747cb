package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An empty node gets the IP address of a stopped replica before DNS is updated, as a pod can. */
class ReusedAddressE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String REUSED_IP = "127.0.0.3";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> ports = FreePorts.find(2);

    @Test
    void theEmptyNodeDoesNotJoinAndTheReplicaReturnsAtAnotherAddress() throws IOException {
        Files.writeString(
                directory.resolve("cluster.json"),
                """
                {"shard_groups": [{"name": "sg0", "primary": "http://a.lynse.test:%1$d",
                                   "replicas": ["http://b.lynse.test:%1$d"]}]}
                """
                        .formatted(ports.getFirst()));
        resolveReplicaTo(REUSED_IP);
        try (Node primary = shard("a", "127.0.0.2").start();
                Node replica = shard("b", REUSED_IP).start();
                Node coordinator =
                        withHostsFile(Node.coordinator(ports.getLast(), directory)).start();
                Node empty = shard("c", REUSED_IP);
                Node returned = shard("b", "127.0.0.4")) {
            primary.awaitReady();
            replica.awaitReady();
            Api api = coordinator.awaitReady().api();
            awaitReplica(api, "active");
            String replicaId = group(api).at("/replicas/0/node_id").asString();
            Map<String, ?> names = Map.of("database_name", "db", "collection_name", "c", "dim", 1);
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            api.callWithRetry("/required_collection", names);

            replica.stop();
            empty.start().awaitReady();
            api.callWithRetry(
                    "/upsert",
                    Map.of(
                            "database_name",
                            "db",
                            "collection_name",
                            "c",
                            "ids",
                            List.of(1),
                            "vectors",
                            List.of(List.of(1))));
            awaitReplica(api, "stale");
            // The coordinator and the primary must both have connected to the wrong node.
            for (String report : List.of("/nodes/1/reason", "/nodes/0/unreached")) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(group(api).at(report).toString())
                                        .contains("reached c.lynse.test"));
            }

            returned.start();
            resolveReplicaTo("127.0.0.4");

            awaitReplica(api, "active");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(group(api).at("/nodes/1/state").asString())
                                    .isEqualTo("healthy"));
            assertThat(group(api).at("/replicas/0/node_id").asString()).isEqualTo(replicaId);
            assertThat(empty.api().get("/list_databases").json().at("/params/databases")).isEmpty();
        }
    }

    private Node shard(String name, String ip) {
        var address = new Node.Address(ip, ports.getFirst(), List.of());
        return withHostsFile(Node.shard(name, address, directory))
                .withVariables(Map.of("LYNSE_HOST_NAME", name + ".lynse.test"));
    }

    private Node withHostsFile(Node node) {
        String options =
                LynseProcess.FAST_START_OPTIONS
                        + " -Djdk.net.hosts.file="
                        + directory.resolve("hosts");
        return node.withVariables(Map.of("LYNSE_JAVA_OPTS", options));
    }

    private void resolveReplicaTo(String ip) throws IOException {
        Path next = directory.resolve("hosts.next");
        Files.writeString(
                next, "127.0.0.1 localhost\n127.0.0.2 a.lynse.test\n" + ip + " b.lynse.test\n");
        Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitReplica(Api api, String state) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(group(api).at("/replicas/0/state").asString()).isEqualTo(state));
    }

    private static JsonNode group(Api api) throws IOException {
        return api.clusterInfo().at("/shard_groups/0");
    }
}
