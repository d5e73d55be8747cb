package io.lynse.tests.costs;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.ClusterBuilder;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Shard groups of equal size and one coordinator, all with production JVM options. */
final class ServerCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Replaces the JVM options that tests normally use. Only the memory sizes are set. */
    static final Map<String, String> PRODUCTION_JVM =
            Map.of("LYNSE_JAVA_OPTS", LynseProcess.FIXED_MEMORY);

    private final Cluster cluster;

    /**
     * Starts the cluster.
     *
     * @param directory the directory to create for it
     * @param members members per group, including the primary
     * @param settings environment variables for the shard nodes
     */
    ServerCluster(Path directory, int groupCount, int members, Map<String, String> settings)
            throws IOException {
        var environment = new HashMap<>(PRODUCTION_JVM);
        environment.putAll(settings);
        ClusterBuilder builder =
                Cluster.builder(Files.createDirectories(directory)).environment(PRODUCTION_JVM);
        for (int group = 0; group < groupCount; group++) {
            var names = new ArrayList<String>();
            for (int member = 0; member < members; member++) {
                names.add("sg%d-%c".formatted(group, 'a' + member));
            }
            builder.group(names).customize(names, node -> node.withEnvironment(environment));
        }
        cluster = builder.build().start().awaitReady();
        awaitHealthy();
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
    static double cpuSeconds(List<Node> nodes) {
        return nodes.stream().mapToDouble(node -> node.cpuTime().toNanos() / 1e9).sum();
    }

    /** Waits until every group has a primary and every replica is in sync. */
    void awaitHealthy() {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        api().get("/readyz").status() == 200
                                && groupStates().stream()
                                        .allMatch(group ->
                                                group.path("replicas")
                                                        .valueStream()
                                                        .allMatch(replica ->
                                                                replica.path("state")
                                                                        .asString()
                                                                        .equals("active"))));
    }

    /**
     * Waits until a replica of the first group has applied the primary's current last entry. An
     * in-sync replica has the entry in its log but may not have applied it.
     */
    void awaitApplied(Node replica) throws IOException {
        double last = cluster.primary(0).api().metric("lynse_last_lsn");
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> replica.api().metric("lynse_applied_lsn") >= last);
    }

    /** Returns the sum of the epochs of all groups. Each promotion increases it by one. */
    long epochSum() throws IOException {
        return groupStates().stream()
                .mapToLong(group -> group.path("primary_epoch").asLong())
                .sum();
    }

    private List<JsonNode> groupStates() throws IOException {
        return api().clusterInfo().path("shard_groups").valueStream().toList();
    }

    /** Deletes the data, which can be gigabytes, and keeps the process logs. */
    @Override
    public void close() throws IOException {
        cluster.close();
        Repository.deleteAll(cluster.directory().resolve("data"));
    }
}
