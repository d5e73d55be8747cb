package io.lynse.cli.cluster;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes a small cluster on one machine: a coordinator and two shard groups, each with a primary
 * and a replica. This record starts no process and writes no file.
 *
 * @param firstPort HTTP port of the coordinator; the four shard nodes use the following ports
 * @param directory the directory for data, configuration and logs
 * @param qdrantPorts the coordinator's ports for the Qdrant-compatible API, or null for none
 */
public record ClusterPlan(int firstPort, Path directory, @Nullable QdrantPorts qdrantPorts) {

    private static final String HOST = "127.0.0.1";
    private static final int GROUPS = 2;
    private static final int NODES = 1 + GROUPS * 2;
    private static final int PORT_MAX = 65_535;

    /**
     * One process of the cluster.
     *
     * @param arguments the arguments for {@code bin/lynse}
     */
    public record Node(String name, int port, List<String> arguments) {
        public Node {
            arguments = List.copyOf(arguments);
        }

        String uri() {
            return ClusterPlan.uri(port);
        }

        boolean isInitialPrimary() {
            return name.endsWith("-primary");
        }
    }

    /** The ports of the Qdrant-compatible API. */
    public record QdrantPorts(int http, int grpc) {
        public static final QdrantPorts USUAL = new QdrantPorts(6333, 6334);
    }

    public ClusterPlan(int firstPort, Path directory) {
        this(firstPort, directory, null);
    }

    public ClusterPlan {
        checkFirstPort(firstPort);
    }

    /**
     * Validates the first port.
     *
     * @throws IllegalArgumentException if any node's port would be outside the valid range
     */
    public static void checkFirstPort(int firstPort) {
        if (firstPort < 1 || firstPort + NODES - 1 > PORT_MAX) {
            throw new IllegalArgumentException(
                    "the first port must be between 1 and "
                            + (PORT_MAX - NODES + 1)
                            + ", got "
                            + firstPort);
        }
    }

    /** Returns all nodes, with the coordinator first. */
    public List<Node> nodes() {
        var nodes = new ArrayList<Node>();
        var coordinator =
                new ArrayList<>(
                        List.of(
                                "serve",
                                "--role",
                                "coordinator",
                                "--host",
                                HOST,
                                "--port",
                                String.valueOf(firstPort),
                                "--cluster-config",
                                configFile().toString(),
                                "--cluster-state",
                                directory.resolve("cluster_state.cache.json").toString()));
        if (qdrantPorts != null) {
            coordinator.add("--qdrant-http-port=" + qdrantPorts.http());
            coordinator.add("--qdrant-grpc-port=" + qdrantPorts.grpc());
        }
        nodes.add(new Node("coordinator", firstPort, coordinator));
        for (int group = 0; group < GROUPS; group++) {
            nodes.add(shard("sg" + group + "-primary", primaryPort(group)));
            nodes.add(shard("sg" + group + "-replica", primaryPort(group) + 1));
        }
        return List.copyOf(nodes);
    }

    /** Returns this plan with these ports, or unchanged if a node needs one of them. */
    public ClusterPlan withQdrant(QdrantPorts ports) {
        boolean conflict =
                nodes().stream()
                        .anyMatch(
                                node -> node.port() == ports.http() || node.port() == ports.grpc());
        return conflict ? this : new ClusterPlan(firstPort, directory, ports);
    }

    public Path configFile() {
        return directory.resolve("cluster.json");
    }

    public Path logFile(Node node) {
        return directory.resolve(node.name() + ".log");
    }

    public String coordinatorUri() {
        return uri(firstPort);
    }

    /** Returns the contents of {@link #configFile()}. */
    public String configJson() {
        var groups = new ArrayList<Map<String, Object>>();
        for (int group = 0; group < GROUPS; group++) {
            var json = new LinkedHashMap<String, Object>();
            json.put("name", "sg" + group);
            json.put("primary", uri(primaryPort(group)));
            json.put("replicas", List.of(uri(primaryPort(group) + 1)));
            groups.add(json);
        }
        var config = new LinkedHashMap<String, Object>();
        config.put("bucket_count", 4096);
        config.put("write_mirror_replicas", true);
        config.put("shard_groups", groups);
        // A cluster of this size has one metadata owner by default, and cannot fail over without
        // it. The demo must survive the loss of any node.
        config.put(
                "metadata_owners",
                List.of(uri(primaryPort(0)), uri(primaryPort(0) + 1), uri(primaryPort(1))));
        return JsonMapper.builder()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .build()
                .writeValueAsString(config);
    }

    private Node shard(String name, int port) {
        return new Node(
                name,
                port,
                List.of(
                        "serve",
                        "--host",
                        HOST,
                        "--port",
                        String.valueOf(port),
                        "--data-dir",
                        directory.resolve(name).toString()));
    }

    private int primaryPort(int group) {
        return firstPort + 1 + 2 * group;
    }

    private static String uri(int port) {
        return "http://" + HOST + ":" + port;
    }
}
