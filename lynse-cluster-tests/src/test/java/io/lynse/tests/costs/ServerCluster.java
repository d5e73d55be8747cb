package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.ClusterBuilder;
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
import tools.jackson.databind.JsonNode;

/** Shard groups of one size and a coordinator, each process with the JVM's options of a server. */
final class ServerCluster implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    /** Tests start their nodes with fewer options than a server has. Here only the memory sizes are set. */
    private static final Map<String, String> AS_A_SERVER = Map.of("LYNSE_JAVA_OPTS", LynseProcess.FIXED_MEMORY);

    private final Cluster cluster;

    /**
     * Starts it.
     * @param folder   which is made
     * @param members  of each group, its primary counted
     * @param settings of the shard nodes, as environment variables; none: the defaults
     */
    ServerCluster(Path folder, int groupCount, int members, Map<String, String> settings) throws IOException {
        var environment = new HashMap<>(AS_A_SERVER);
        environment.putAll(settings);
        ClusterBuilder builder = Cluster.builder(Files.createDirectories(folder)).environment(AS_A_SERVER);
        for (int group = 0; group < groupCount; group++) {
            var names = new ArrayList<String>();
            for (int member = 0; member < members; member++) names.add("sg%d-%c".formatted(group, 'a' + member));
            builder.group(names).customize(names, node -> node.in(environment));
        }
        cluster = builder.build().start().awaitReady();
        awaitWhole();
    }

    Api api() {
        return cluster.api();
    }

    List<Node> shards() {
        return cluster.shards();
    }

    Node coordinator() {
        return cluster.coordinator();
    }

    List<Node> nodes() {
        return cluster.nodes();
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
        double last = cluster.primary(0).api().metric("lynse_last_lsn");
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100)).until(() -> replica.api().metric("lynse_applied_lsn") >= last);
    }

    /** Of all groups; each promotion raises it by one. */
    long epochs() throws IOException {
        return groupStates().stream().mapToLong(group -> group.path("primary_epoch").asLong()).sum();
    }

    private List<JsonNode> groupStates() throws IOException {
        return api().clusterInfo().path("shard_groups").valueStream().toList();
    }

    /** Gigabytes go, the processes' words stay. */
    @Override
    public void close() throws IOException {
        cluster.close();
        Repository.deleteAll(cluster.folder().resolve("data"));
    }
}
