package io.lynse.tests.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.CoordinatorStatus;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Equal nodes with the default settings, the chart's memory, Qdrant ports and an object store. */
final class FullCluster implements AutoCloseable {

    static final String NEAR_LIMIT = "capacity_near_limit";

    private static final String CHART_MEMORY = "-Xmx1536m -XX:MaxDirectMemorySize=2g";
    private static final int SEEDS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    /** Matches the log lines of faults that the cluster repairs before a client can detect them. */
    private static final Pattern HIDDEN_FAULT =
            Pattern.compile(
                    "unexpected error|fatal|corrupt|differs? from|Exception in thread|OutOfMemory");

    private final EqualCluster cluster;
    private final List<Api> qdrantPorts = new ArrayList<>();

    FullCluster(String name, int nodes, String javaOptions) throws IOException {
        Path directory = Repository.freshDirectory(name);
        cluster = new EqualCluster(directory, SEEDS, EqualCluster.GROWING, Map.of());
        while (cluster.nodes().size() < nodes) cluster.addNode();
        for (int port : FreePorts.find(nodes)) {
            cluster.withEnvironment(
                    qdrantPorts.size(),
                    Map.of(
                            "LYNSE_JAVA_OPTS",
                            CHART_MEMORY + " " + javaOptions,
                            "LYNSE_QDRANT_HTTP_PORT",
                            Integer.toString(port),
                            "LYNSE_STORAGE_OBJECT_STORE_DIR",
                            directory.resolve("store").toString(),
                            // The testkit shortens these waits.
                            "LYNSE_REPLACE_AFTER",
                            "10m",
                            "LYNSE_REPLACE_STOPPED_AFTER",
                            "30m"));
            qdrantPorts.add(Api.at(port));
        }
    }

    List<Node> nodes() {
        return cluster.nodes();
    }

    ClusterClient client() {
        return new ClusterClient(nodes().stream().map(Node::api).toList());
    }

    ClusterClient qdrantClient() {
        return new ClusterClient(qdrantPorts);
    }

    Node leader() {
        return await("a leader")
                .atMost(TIMEOUT)
                .until(
                        () -> running().filter(CoordinatorStatus::isLeader).findFirst(),
                        leader -> leader.isPresent())
                .orElseThrow();
    }

    /** Returns a running node that is not the leader, and a metadata owner among three nodes. */
    Node follower() {
        Node leader = leader();
        return running().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    private Stream<Node> running() {
        return nodes().stream().filter(Node::isAlive);
    }

    /** Starts the stopped nodes, and waits until the limits are the cluster's only problems. */
    void startAndRecover() throws IOException {
        for (Node node : nodes()) if (!node.isAlive()) node.start();
        await("recovery")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .failFast(this::assertAllRunning)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(this::assertRecovered);
    }

    private void assertAllRunning() {
        for (Node node : nodes())
            assertThat(node.isAlive()).as("%s is running", node.name()).isTrue();
    }

    private void assertRecovered() throws IOException {
        for (Node node : nodes()) node.api().get("/readyz").orFail(node.name());
        assertThat(problems())
                .allMatch(problem ->
                        problem.path("code").asString().equals(NEAR_LIMIT)
                                || problem.path("severity").asString().equals("info"));
        JsonNode status = EqualCluster.status(leader());
        assertThat(status.path("moves")).isEmpty();
        assertThat(status.path("nodes"))
                .hasSameSizeAs(nodes())
                .allMatch(node -> node.path("state").asString().equals("up"))
                .allMatch(node -> node.path("primaries").asInt() > 0);
    }

    JsonNode problems() throws IOException {
        return leader().api()
                .get("/api/v1/cluster/health")
                .orFail("health")
                .json()
                .findPath("problems");
    }

    /** Replaces every node by an empty one, which restores the backup at its next start. */
    void wipeForRestore(String backup) throws IOException {
        assertAllRunning();
        for (Node node : nodes()) node.kill();
        for (Node node : nodes()) Repository.deleteAll(node.dataDirectory());
        cluster.withStore(Map.of("LYNSE_RESTORE_FROM_BACKUP", backup));
    }

    void assertNoHiddenFault() {
        for (Node node : nodes())
            assertThat(node.output().lines().filter(HIDDEN_FAULT.asPredicate()))
                    .as("faults in the log of %s", node.name())
                    .isEmpty();
    }

    /** Returns the highest resident memory and number of mappings among the running nodes. */
    String describeMemory() throws IOException {
        long resident = 0;
        long mappings = 0;
        for (Node node : running().toList()) {
            resident = Math.max(resident, node.residentBytes());
            Path maps = Path.of("/proc", Long.toString(node.pid()), "maps");
            mappings = Math.max(mappings, Files.readAllLines(maps).size());
        }
        return (resident >> 20) + " MiB resident, " + mappings + " mappings";
    }

    @Override
    public void close() {
        cluster.close();
    }
}
