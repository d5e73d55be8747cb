package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Shard groups of one size and a coordinator, each process with the JVM's options of a server. */
final class ServerCluster implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    /** Tests start their nodes with fewer options than a server has. Here only the memory sizes are set. */
    private static final Map<String, String> AS_A_SERVER = Map.of("LYNSE_JAVA_OPTS", LynseProcess.FIXED_MEMORY);

    private final Path folder;
    private final List<List<Node>> groups = new ArrayList<>();
    private final Node coordinator;

    /**
     * Starts it.
     * @param folder   which is made
     * @param members  of each group, its primary counted
     * @param settings of the shard nodes, as environment variables; none: the defaults
     */
    ServerCluster(Path folder, int groupCount, int members, Map<String, String> settings) throws IOException {
        this.folder = Files.createDirectories(folder);
        var environment = new HashMap<>(AS_A_SERVER);
        environment.putAll(settings);
        List<Integer> ports = FreePorts.find(groupCount * members + 1);
        var described = new ArrayList<Map<String, ?>>();
        for (int group = 0; group < groupCount; group++) {
            var nodes = new ArrayList<Node>();
            for (int member = 0; member < members; member++) {
                Node.Place place = Node.Place.loopback(ports.get(group * members + member));
                nodes.add(Node.shard("sg%d-%c".formatted(group, 'a' + member), place, folder).in(environment));
            }
            groups.add(nodes);
            described.add(Map.of("name", "sg" + group, "primary", nodes.getFirst().uri(), "replicas", nodes.stream().skip(1).map(Node::uri).toList()));
        }
        Files.writeString(folder.resolve("cluster.json"), Api.JSON.writeValueAsString(Map.of("shard_groups", described)));
        coordinator = Node.coordinator("coordinator", Node.Place.loopback(ports.getLast()), folder).in(AS_A_SERVER);
        for (Node node : nodes()) node.start();
        nodes().forEach(Node::awaitReady);
        awaitWhole();
    }

    Api api() {
        return coordinator.api();
    }

    List<Node> shards() {
        return groups.stream().flatMap(List::stream).toList();
    }

    Node coordinator() {
        return coordinator;
    }

    List<Node> nodes() {
        return Stream.concat(shards().stream(), Stream.of(coordinator)).toList();
    }

    /** Of the processes of those nodes since they were started, in seconds. */
    static double cpu(List<Node> nodes) {
        return nodes.stream().mapToDouble(node -> node.cpu().toNanos() / 1e9).sum();
    }

    /** Until every group has its primary, and every replica is active. */
    void awaitWhole() {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100)).ignoreExceptionsInstanceOf(IOException.class).until(() -> api().get("/readyz").status() == 200
                && groupStates().stream().allMatch(group -> group.path("replicas").valueStream().allMatch(replica -> replica.path("state").asString().equals("active"))));
    }

    /** Until a replica of the first group has applied what its primary had just now: an active one has it in its log, and may show less. */
    void awaitApplied(Node replica) throws IOException {
        double last = figure(shards().getFirst(), "lynse_last_lsn");
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100)).until(() -> figure(replica, "lynse_applied_lsn") >= last);
    }

    private static double figure(Node node, String metric) throws IOException {
        return node.api().get("/metrics").orFail("/metrics").text().lines().filter(line -> line.startsWith(metric + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(metric.length() + 1))).findFirst().orElseThrow();
    }

    /** Of all groups; each promotion raises it by one. */
    long epochs() throws IOException {
        return groupStates().stream().mapToLong(group -> group.path("primary_epoch").asLong()).sum();
    }

    private List<JsonNode> groupStates() throws IOException {
        return api().get("/cluster_info?tables=false").orFail("/cluster_info").params().path("shard_groups").valueStream().toList();
    }

    /** Gigabytes go, the processes' words stay. */
    @Override
    public void close() throws IOException {
        nodes().forEach(Node::close);
        Repository.deleteAll(folder.resolve("data"));
    }
}
