package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * A cluster of real processes. Its {@code cluster.json}, data directories and logs are in one
 * folder. Not thread-safe.
 *
 * <pre>{@code
 * try (Cluster cluster = Cluster.builder("my-test").group("a", "b").metadataOwners("a").build()) {
 *     cluster.start().awaitServing();
 *     cluster.node("b").kill();
 * }
 * }</pre>
 */
public final class Cluster implements AutoCloseable {

    private static final Duration WRITABLE_TIMEOUT = Duration.ofSeconds(120);

    private final Path directory;
    private final Map<String, Node> nodesByName = new LinkedHashMap<>();
    private final List<List<String>> groups;
    private final List<String> coordinatorNames;

    /**
     * @param nodes shard nodes first, then coordinators
     */
    Cluster(
            Path directory,
            List<Node> nodes,
            List<List<String>> groups,
            List<String> coordinatorNames) {
        this.directory = directory;
        this.groups = List.copyOf(groups);
        this.coordinatorNames = new ArrayList<>(coordinatorNames);
        nodes.forEach(this::add);
    }

    /**
     * Returns a builder for a cluster in the {@linkplain Repository#freshDirectory fresh folder}
     * with this name.
     */
    public static ClusterBuilder builder(String folderName) throws IOException {
        return builder(Repository.freshDirectory(folderName));
    }

    /** Returns a builder for a cluster in an existing folder. */
    public static ClusterBuilder builder(Path directory) {
        return new ClusterBuilder(directory);
    }

    /** Starts all processes and returns without waiting for them. */
    public Cluster start() throws IOException {
        for (Node node : nodes()) node.start();
        return this;
    }

    /**
     * Starts the shard nodes, then starts the coordinators when the shard nodes are ready. Waits
     * until all are ready.
     */
    public Cluster startShardsFirst() throws IOException {
        for (List<Node> stage : List.of(shards(), coordinators())) {
            for (Node node : stage) node.start();
            stage.forEach(Node::awaitReady);
        }
        return this;
    }

    /** Waits until every process reports that it is ready. */
    public Cluster awaitReady() {
        nodes().forEach(Node::awaitReady);
        return this;
    }

    /** Waits until every process is ready and every group accepts writes. */
    public Cluster awaitServing() {
        return awaitReady().awaitWritable();
    }

    /** Retries a write until it succeeds. It has enough rows to reach every group. */
    public Cluster awaitWritable() {
        await().atMost(WRITABLE_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    boolean created =
                            succeeds("/create_database", Map.of("database_name", "probe"))
                                    && succeeds(
                                            "/required_collection",
                                            Map.of(
                                                    "database_name",
                                                    "probe",
                                                    "collection_name",
                                                    "rows",
                                                    "dim",
                                                    1));
                    return created
                            && succeeds(
                                    "/upsert",
                                    Map.of(
                                            "database_name",
                                            "probe",
                                            "collection_name",
                                            "rows",
                                            "ids",
                                            IntStream.range(0, 16).boxed().toList(),
                                            "vectors",
                                            Collections.nCopies(16, List.of(1.0))));
                });
        return this;
    }

    private boolean succeeds(String path, Map<String, ?> body) throws IOException {
        return api().post(path, body).status() == 200;
    }

    public void killAll(List<Node> order) {
        order.forEach(Node::kill);
    }

    /**
     * Adds a coordinator on a free loopback port, without starting it. The builder's settings do
     * not apply to it.
     */
    public Node addCoordinator(String name, String... flags) {
        add(Node.coordinator(name, FreePorts.find(1).getFirst(), directory, flags));
        coordinatorNames.add(name);
        return node(name);
    }

    private void add(Node node) {
        if (nodesByName.putIfAbsent(node.name(), node) != null) {
            throw new IllegalArgumentException("duplicate node name: " + node.name());
        }
    }

    /**
     * Replaces a stopped node with one that has other environment variables. Returns the new node,
     * which is not started.
     */
    public Node reconfigure(String name, Map<String, String> environment) {
        if (node(name).isAlive()) {
            throw new IllegalStateException("cannot reconfigure " + name + " while it is running");
        }
        nodesByName.put(name, node(name).withEnvironment(environment));
        return node(name);
    }

    public Node node(String name) {
        return Objects.requireNonNull(
                nodesByName.get(name), () -> "no node " + name + " among " + nodesByName.keySet());
    }

    /** Returns the shard nodes, then the coordinators. */
    public List<Node> nodes() {
        return List.copyOf(nodesByName.values());
    }

    /** Returns the members of all groups, then the metadata owners that belong to no group. */
    public List<Node> shards() {
        return nodes().stream().filter(node -> !coordinatorNames.contains(node.name())).toList();
    }

    /**
     * Returns the members of a group as {@code cluster.json} lists them, the initial primary first.
     */
    public List<Node> members(int group) {
        return groups.get(group).stream().map(this::node).toList();
    }

    /**
     * Returns the initial primary of a group. After a failover, another member can be the primary.
     */
    public Node primary(int group) {
        return members(group).getFirst();
    }

    public List<Node> coordinators() {
        return coordinatorNames.stream().map(this::node).toList();
    }

    /** Returns the first coordinator. */
    public Node coordinator() {
        return node(coordinatorNames.getFirst());
    }

    /** Returns a client of the first coordinator. */
    public Api api() {
        return coordinator().api();
    }

    public Path directory() {
        return directory;
    }

    @Override
    public void close() {
        nodes().reversed().forEach(Node::close);
    }
}
