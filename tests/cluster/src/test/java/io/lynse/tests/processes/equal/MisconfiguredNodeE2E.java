package io.lynse.tests.processes.equal;

import static io.lynse.testkit.process.EqualCluster.awaitHealthy;
import static io.lynse.testkit.process.EqualCluster.clusterPort;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Starts equal nodes with configuration errors. Each must name the cause and the fix, form no
 * cluster and leave existing data unchanged. The tests share a running cluster of two nodes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MisconfiguredNodeE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private EqualCluster running;

    /** The seed's file has a byte-order mark and CRLF line endings. The other node is no seed. */
    @BeforeAll
    void start() throws IOException {
        running = new EqualCluster("equal-misconfigured", 1, 2);
        Path file = running.configFile(running.node(0));
        Files.writeString(file, "\uFEFF" + Files.readString(file).replace("\n", "\r\n"));
        running.addNode();
        running.start();
    }

    @AfterEach
    void theRunningClusterIsUnchanged() {
        assertThat(awaitHealthy(running.node(0), 2).path("node_count").asInt()).isEqualTo(2);
    }

    @AfterAll
    void stop() {
        running.close();
    }

    @Test
    void aMisspeltRoleGetsASuggestion() throws IOException {
        Node node = running.addNode("meta, injest");

        assertStartFails(node, "cluster.roles", "injest", "'ingest'");
        assertThat(node.dataDirectory()).doesNotExist();
    }

    @Test
    void aMissingNodeIdIsNamed() throws IOException {
        Node node = running.addNode();
        edit(running, node, "  node_id: \"" + node.name() + "\"\n", "");

        assertStartFails(node, "cluster.node_id is missing");
        assertThat(node.dataDirectory()).doesNotExist();
    }

    @Test
    void theNodeIdOfASeedIsRejected() throws IOException {
        assertStartFails(nodeNamed("node-1"), "cluster.node_id", "'node-1'");
    }

    @Test
    void theNodeIdOfAJoinedNodeIsRejectedAndCanBeCorrected() throws IOException {
        Node node = nodeNamed("node-2");

        assertStartFails(node, "node_id", "node-2");

        edit(running, node, "node_id: \"node-2\"", "node_id: \"corrected\"");
        edit(running, node, "meta, ingest, query", "query");
        node.start().awaitReady().stop();
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                running.node(0)
                                        .api()
                                        .post("/cluster/forget", Map.of("node", "corrected")),
                        response -> response.status() == 200);
    }

    @Test
    void aClusterPortInUseIsNamed() throws IOException {
        Node node = running.addNode();
        try (var taken =
                new ServerSocket(clusterPort(node.port()), 1, InetAddress.getLoopbackAddress())) {
            assertStartFails(node, "cluster.grpc_port", ":" + taken.getLocalPort());
        }
        assertThat(node.dataDirectory()).doesNotExist();
    }

    @Test
    void aSeedWaitsForAnUnreachableSeedAndRejectsADifferentSeedList() throws IOException {
        try (var cluster = new EqualCluster("equal-seed-lists", 2, 2)) {
            Node first = cluster.node(0).start();
            Node second = cluster.node(1);
            String unreachable = "seed 127.0.0.1:" + clusterPort(second.port()) + " is unreachable";
            await().atMost(TIMEOUT).until(first::output, output -> output.contains(unreachable));

            String extraSeed = "\"127.0.0.1:" + FreePorts.find(1).getFirst() + "\", ";
            edit(cluster, second, "seeds: [", "seeds: [" + extraSeed);
            assertStartFails(second, "cluster.seeds", "'node-1'");
            assertThat(first.output() + second.output()).doesNotContain("forming the cluster");

            // The first seed also exits if it polled the second seed in time.
            first.kill();
            edit(cluster, second, extraSeed, "");
            cluster.start();
        }
    }

    @Test
    void theDataDirectoryOfAnotherClusterIsRejectedAndKept() throws IOException {
        try (var other = new EqualCluster("equal-other-cluster", 1, 2)) {
            Node owner = other.start().node(0);
            owner.api().callWithRetry("/create_database", Map.of("database_name", "kept"));
            owner.stop();
            Map<Path, Integer> before = contentHashes(owner.dataDirectory().resolve("members"));

            Node node = nodeNamed(owner.name());
            edit(running, node, "./data/" + node.name(), owner.dataDirectory().toString());
            edit(
                    running,
                    node,
                    "grpc_port: " + clusterPort(node.port()),
                    "grpc_port: " + clusterPort(owner.port()));
            assertStartFails(node, "data directory belongs to cluster", "cluster.seeds");

            assertThat(contentHashes(owner.dataDirectory().resolve("members")))
                    .isNotEmpty()
                    .isEqualTo(before);
            assertThat(owner.start().awaitReady().api().clusterInfo().path("databases").toString())
                    .contains("kept");
        }
    }

    private Node nodeNamed(String nodeId) throws IOException {
        Node node = running.addNode();
        edit(running, node, "node_id: \"" + node.name(), "node_id: \"" + nodeId);
        return node;
    }

    private static void edit(EqualCluster cluster, Node node, String text, String replacement)
            throws IOException {
        String config = Files.readString(cluster.configFile(node));
        assertThat(config).contains(text);
        Files.writeString(cluster.configFile(node), config.replace(text, replacement));
    }

    private static void assertStartFails(Node node, String... expected) throws IOException {
        assertThat(node.start().awaitExit()).as(node::output).isIn(1, 2);
        assertThat(node.output().lines().filter(line -> line.startsWith("lynse server: ")))
                .singleElement(STRING)
                .contains(expected);
        assertThat(node.output()).doesNotContain("stack_trace", "Stack trace", "\tat ");
    }

    private static Map<Path, Integer> contentHashes(Path directory) throws IOException {
        var hashes = new TreeMap<Path, Integer>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
