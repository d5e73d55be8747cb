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

/** Shard groups of equal size and one coordinator, all with production JVM options. */
final class ServerCluster implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(10);
    /** Replaces the JVM options that tests normally use. Only the memory sizes are set. */
    private static final Map<String, String> AS_A_SERVER = Map.of("LYNSE_JAVA_OPTS", LynseProcess.FIXED_MEMORY);

    private final Cluster cluster;

    /**
     * Starts the cluster.
     *
     * @param folder the directory to create for it
     * @param members members per group, including the primary
     * @param settings environment variables for the shard nodes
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

    /** Returns the CPU time that the nodes have used since they started, in seconds. */
    static double cpu(List<Node> nodes) {
        return nodes.stream().mapToDouble(node -> node.cpu().toNanos() / 1e9).sum();
    }

    /** Waits until every group has a primary and every replica is in sync. */
    void awaitWhole() {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100)).ignoreExceptionsInstanceOf(IOException.class).until(() -> api().get("/readyz").status() == 200
                && groupStates().stream().allMatch(group -> group.path("replicas").valueStream().allMatch(replica -> replica.path("state").asString().equals("active"))));
    }

    /** Waits until a replica of the first group has applied the primary's current last entry. An in-sync replica has the entry in its log but may not have applied it. */
    void awaitApplied(Node replica) throws IOException {
        double last = cluster.primary(0).api().metric("lynse_last_lsn");
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100)).until(() -> replica.api().metric("lynse_applied_lsn") >= last);
    }

    /** Returns the sum of the epochs of all groups. Each promotion increases it by one. */
    long epochs() throws IOException {
        return groupStates().stream().mapToLong(group -> group.path("primary_epoch").asLong()).sum();
    }

    private List<JsonNode> groupStates() throws IOException {
        return api().clusterInfo().path("shard_groups").valueStream().toList();
    }

    /** Deletes the data, which can be gigabytes, and keeps the process logs. */
    @Override
    public void close() throws IOException {
        cluster.close();
        Repository.deleteAll(cluster.folder().resolve("data"));
    }
}
