package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A cluster of equal nodes, each a {@code lynse server} process. */
public final class EqualCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String ALL_ROLES = "meta, ingest, query";

    /** The default waits are longer than a test. */
    public static final Map<String, String> REPLACEMENT_WAITS =
            Map.of("LYNSE_REPLACE_AFTER", "15s", "LYNSE_REPLACE_STOPPED_AFTER", "15s");

    /**
     * A number of groups that leaves {@code cluster.groups} unset, so the groups follow the nodes.
     */
    public static final int GROWING = 0;

    private final Path directory;
    private final int groups;
    private final Map<String, String> environment;
    private final String[] flags;
    private final List<Node.Address> seeds;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, String> store = new HashMap<>();

    /** Configures the seed nodes {@code node-1} and so on, without starting them. */
    public EqualCluster(String test, int seeds, int groups, String... flags) throws IOException {
        this(test, loopbackAddresses(seeds), groups, flags);
    }

    /** Configures one seed node for each HTTP address. */
    public EqualCluster(String test, List<Node.Address> seeds, int groups, String... flags)
            throws IOException {
        this(Repository.freshDirectory(test), seeds, groups, Node.FAST_START_ENVIRONMENT, flags);
    }

    /** Configures the seed nodes in an existing directory, with these environment variables. */
    public EqualCluster(
            Path directory, int seeds, int groups, Map<String, String> environment, String... flags)
            throws IOException {
        this(directory, loopbackAddresses(seeds), groups, environment, flags);
    }

    /** Configures one seed node for each HTTP address, with these environment variables. */
    public EqualCluster(
            Path directory,
            List<Node.Address> seeds,
            int groups,
            Map<String, String> environment,
            String... flags)
            throws IOException {
        this.environment = Map.copyOf(environment);
        this.flags = flags.clone();
        this.directory = directory;
        this.groups = groups;
        this.seeds = List.copyOf(seeds);
        for (Node.Address seed : seeds) configure(seed, ALL_ROLES);
    }

    /**
     * Adds object store variables, such as {@link MinioServer#environment}, to all nodes, including
     * those added later. Call it before any node starts.
     */
    public EqualCluster withStore(Map<String, String> variables) {
        store.putAll(variables);
        nodes.replaceAll(node -> node.withVariables(variables));
        return this;
    }

    /** Starts the seed nodes and waits until the cluster is healthy. */
    public EqualCluster start() throws IOException {
        for (Node node : nodes.reversed()) node.start();
        nodes.forEach(Node::awaitReady);
        awaitHealthy(nodes.getFirst(), nodes.size());
        return this;
    }

    /** Configures one more node with the same seeds and all roles, without starting it. */
    public Node addNode() throws IOException {
        return addNode(ALL_ROLES);
    }

    /** Like {@link #addNode()}, with the given comma-separated roles. */
    public Node addNode(String roles) throws IOException {
        return configure(loopbackAddresses(1).getFirst(), roles);
    }

    private Node configure(Node.Address address, String roles) throws IOException {
        String name = "node-" + (nodes.size() + 1);
        String seedList =
                seeds.stream()
                        .map(seed -> "\"" + seed.host() + ":" + clusterPort(seed.port()) + "\"")
                        .collect(Collectors.joining(", "));
        Node node =
                Node.equalNode(name, address, directory)
                        .withEnvironment(REPLACEMENT_WAITS)
                        .withVariables(environment)
                        .withVariables(store)
                        .withFlags(flags);
        Files.writeString(
                configFile(node),
                """
                listen: "%s:%d"
                data_dir: "./data/%s"
                cluster:
                  node_id: "%s"
                  roles: [%s]
                  seeds: [%s]
                  grpc_port: %d
                  %s
                """
                        .formatted(
                                address.host(),
                                address.port(),
                                name,
                                name,
                                roles,
                                seedList,
                                clusterPort(address.port()),
                                groups == GROWING ? "" : "groups: " + groups));
        nodes.add(node);
        return node;
    }

    private static List<Node.Address> loopbackAddresses(int count) {
        return FreePorts.find(count).stream().map(Node.Address::loopback).toList();
    }

    /** Returns the cluster port of a node. {@link FreePorts} reserves it with the HTTP port. */
    public static int clusterPort(int httpPort) {
        return httpPort + FreePorts.GRPC_OFFSET;
    }

    /** Returns a node's YAML file, which a test may edit before it starts the node. */
    public Path configFile(Node node) {
        return directory.resolve(node.name() + ".yaml");
    }

    public Node node(int index) {
        return nodes.get(index);
    }

    public List<Node> nodes() {
        return List.copyOf(nodes);
    }

    /** Adds to the environment of a node that has not been started, and returns that node. */
    public Node withEnvironment(int index, Map<String, String> environment) {
        var merged = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        merged.putAll(REPLACEMENT_WAITS);
        merged.putAll(store);
        merged.putAll(environment);
        nodes.set(index, node(index).withEnvironment(merged));
        return node(index);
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
