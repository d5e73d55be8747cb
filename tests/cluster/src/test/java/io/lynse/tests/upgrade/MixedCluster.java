package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A cluster whose processes can each run either release. The groups are {@code a, b} and {@code c,
 * d}, and the metadata owners are {@code a, b, c}.
 */
final class MixedCluster implements AutoCloseable {
    static final String PREVIOUS_VERSION = "0.1.0";

    enum Release {
        PREVIOUS,
        CURRENT;

        Path installation() {
            if (this == CURRENT) return Repository.root();
            return Path.of(
                    Objects.requireNonNull(
                            System.getProperty("lynse.release-0.1.0"),
                            "lynse.release-0.1.0 is not set; run .ci/full upgrade"));
        }
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Cluster cluster;
    private final RoundRobin balancer;

    MixedCluster(String folder, String... coordinators) throws IOException {
        cluster =
                Cluster.builder(folder)
                        .group("a", "b")
                        .group("c", "d")
                        .metadataOwners("a", "b", "c")
                        .coordinators(coordinators)
                        .build();
        balancer = new RoundRobin(cluster.coordinators().stream().map(Node::api).toList());
    }

    /** Starts the previous release, and returns a flat and an HNSW collection with rows. */
    List<NumberedRows> startPreviousRelease() throws IOException {
        startAll(Release.PREVIOUS);
        var flat = new NumberedRows(balancer, "flat", "FLAT-L2");
        var graph = new NumberedRows(balancer, "graph", "HNSW-L2");
        flat.create(api(), 200);
        graph.create(api(), 6000);
        return List.of(flat, graph);
    }

    /** Starts every process on a release, and waits until the cluster is healthy. */
    void startAll(Release release) throws IOException {
        for (Node node : cluster.nodes()) node.startFrom(release.installation());
        cluster.awaitServing();
        awaitHealthy();
    }

    /**
     * Restarts processes on a release, and waits until the cluster is healthy. The processes stop
     * in turn and start together, which saves time.
     */
    void restart(Release release, String... names) throws IOException {
        List<Node> nodes = Stream.of(names).map(this::node).toList();
        List<Node> coordinators = nodes.stream().filter(cluster.coordinators()::contains).toList();
        for (Node node : coordinators) balancer.remove(node.api());
        for (Node node : nodes) node.stop();
        for (Node node : nodes) node.startFrom(release.installation());
        for (Node node : nodes) node.awaitReady();
        awaitHealthy();
        for (Node node : coordinators) balancer.add(node.api());
    }

    /** Makes a member the primary. A member that has just started is rejected for a moment. */
    void switchOver(String group, String member) {
        Map<String, ?> body = Map.of("group", group, "to", node(member).uri());
        await().atMost(TIMEOUT).untilAsserted(() -> api().call("/cluster/switchover", body));
        awaitHealthy();
    }

    /** Replaces a replica's data with a snapshot of its primary. */
    void rebuild(String group, String member) throws IOException {
        api().call("/cluster/rebuild", Map.of("group", group, "uri", node(member).uri()));
        awaitHealthy();
    }

    /** Waits until no coordinator reports a problem, such as a stale replica or an owner's lag. */
    void awaitHealthy() {
        for (Node coordinator : cluster.coordinators()) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        JsonNode info = coordinator.api().clusterInfo();
                        assertThat(info.required("degraded_reasons")).isEmpty();
                        assertThat(info.findValuesAsString("state"))
                                .containsOnly("active", "healthy");
                    });
        }
    }

    Node node(String name) {
        return cluster.node(name);
    }

    /** Returns a client of the first coordinator. */
    Api api() {
        return cluster.api();
    }

    Path directory() {
        return cluster.directory();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
