package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A cluster of equal nodes, each a {@code lynse server} process on the loopback address. */
public final class EqualCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Path directory;
    private final int groups;
    private final Map<String, String> environment;
    private final String[] flags;
    private final List<Integer> seedPorts;
    private final List<Node> nodes = new ArrayList<>();

    /** Configures the seed nodes {@code node-1} and so on, without starting them. */
    public EqualCluster(String test, int seeds, int groups, String... flags) throws IOException {
        this(Repository.freshDirectory(test), seeds, groups, Node.FAST_START_ENVIRONMENT, flags);
    }

    /** Configures the seed nodes in an existing directory, with these environment variables. */
    public EqualCluster(
            Path directory, int seeds, int groups, Map<String, String> environment, String... flags)
            throws IOException {
        this.environment = Map.copyOf(environment);
        this.flags = flags.clone();
        this.directory = directory;
        this.groups = groups;
        this.seedPorts = FreePorts.find(seeds);
        for (int port : seedPorts) configure(port);
    }

    /** Starts the seed nodes and waits until the cluster is healthy. */
    public EqualCluster start() throws IOException {
        for (Node node : nodes.reversed()) node.start();
        nodes.forEach(Node::awaitReady);
        awaitHealthy(nodes.getFirst(), nodes.size());
        return this;
    }

    /** Configures one more node with the same seeds, without starting it. */
    public Node addNode() throws IOException {
        return configure(FreePorts.find(1).getFirst());
    }

    private Node configure(int grpcPort) throws IOException {
        String name = "node-" + (nodes.size() + 1);
        int httpPort = FreePorts.find(1).getFirst();
        String seeds =
                seedPorts.stream()
                        .map(port -> "\"127.0.0.1:" + port + "\"")
                        .collect(Collectors.joining(", "));
        Files.writeString(
                directory.resolve(name + ".yaml"),
                """
                listen: "127.0.0.1:%d"
                data_dir: "./data/%s"
                cluster:
                  node_id: "%s"
                  roles: [meta, ingest, query]
                  seeds: [%s]
                  grpc_port: %d
                  groups: %d
                """
                        .formatted(httpPort, name, name, seeds, grpcPort, groups));
        Node node =
                Node.equalNode(name, httpPort, directory)
                        .withEnvironment(environment)
                        .withFlags(flags);
        nodes.add(node);
        return node;
    }

    public Node node(int index) {
        return nodes.get(index);
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    public Path directory() {
        return directory;
    }

    /** Returns the {@code data} object of a node's cluster status. */
    public static JsonNode status(Node node) throws IOException {
        return node.api().get("/api/v1/cluster/status").orFail("status").json().path("data");
    }

    /** Waits until the status that a node reports meets the condition, and returns that status. */
    public static JsonNode awaitStatus(Node node, Predicate<JsonNode> condition) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> status(node), condition);
    }

    /**
     * Waits until every replica is in sync, no move is running, and the given number of nodes is
     * up.
     */
    public static JsonNode awaitHealthy(Node node, int nodesUp) {
        return awaitStatus(node, status -> isHealthy(status, nodesUp));
    }

    /** Returns the condition of {@link #awaitHealthy}. */
    public static boolean isHealthy(JsonNode status, int nodesUp) {
        return status.path("status").asString().equals("healthy")
                && status.path("moves").isEmpty()
                && status.path("nodes")
                                .valueStream()
                                .filter(node -> node.path("state").asString().equals("up"))
                                .count()
                        == nodesUp;
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
    }
}
