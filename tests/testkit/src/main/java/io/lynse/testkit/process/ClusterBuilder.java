package io.lynse.testkit.process;

import io.lynse.testkit.http.Api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Describes a {@link Cluster}: its shard groups, metadata owners and coordinators, and the settings
 * of each process.
 */
public final class ClusterBuilder {

    private static final String DEFAULT_COORDINATOR = "coordinator";

    /** A change to the settings of the named nodes. */
    private record Customization(List<String> names, UnaryOperator<Node> change) {}

    private final Path folder;
    private final List<List<String>> groups = new ArrayList<>();
    private final List<Customization> customizations = new ArrayList<>();
    private List<String> metadataOwners = List.of();
    private List<String> coordinators = List.of(DEFAULT_COORDINATOR);
    private String[] shardFlags = {};
    private String[] coordinatorFlags = {};
    private Map<String, String> environment = Node.FAST_START_ENVIRONMENT;
    private Map<String, String> store = Map.of();
    private IntFunction<List<Node.Address>> places =
            count -> FreePorts.find(count).stream().map(Node.Address::loopback).toList();
    private String scheme = "http";

    ClusterBuilder(Path folder) {
        this.folder = folder;
    }

    /**
     * Adds a shard group. Groups are named {@code sg0}, {@code sg1} and so on. The first member is
     * the primary.
     */
    public ClusterBuilder group(String... members) {
        return group(List.of(members));
    }

    public ClusterBuilder group(List<String> members) {
        groups.add(List.copyOf(members));
        return this;
    }

    /** Adds groups without replicas. Each node has the name of its group. */
    public ClusterBuilder singleNodeGroups(int count) {
        for (int i = 0; i < count; i++) group("sg" + groups.size());
        return this;
    }

    /**
     * Sets {@code metadata_owners}. A name that is in no group adds a node that stores only
     * metadata. By default the coordinator chooses the owners.
     */
    public ClusterBuilder metadataOwners(String... names) {
        metadataOwners = List.of(names);
        return this;
    }

    /**
     * Names the coordinators; the list can be empty. By default there is one, named {@code
     * coordinator}.
     */
    public ClusterBuilder coordinators(String... names) {
        coordinators = List.of(names);
        return this;
    }

    public ClusterBuilder shardFlags(String... flags) {
        shardFlags = flags.clone();
        return this;
    }

    public ClusterBuilder coordinatorFlags(String... flags) {
        coordinatorFlags = flags.clone();
        return this;
    }

    /** Sets the environment variables of every process. */
    public ClusterBuilder environment(Map<String, String> variables) {
        environment = Map.copyOf(variables);
        return this;
    }

    /** Adds object store variables, such as {@link MinioServer#environment}, to every process. */
    public ClusterBuilder store(Map<String, String> variables) {
        store = Map.copyOf(variables);
        return this;
    }

    /**
     * Changes the settings of some nodes, after the common flags and environment variables are
     * applied.
     */
    public ClusterBuilder customize(List<String> names, UnaryOperator<Node> change) {
        customizations.add(new Customization(List.copyOf(names), change));
        return this;
    }

    /**
     * Sets the source of addresses. It receives the node count and returns them in the order of
     * {@link Cluster#nodes}. Default: free loopback ports.
     */
    public ClusterBuilder places(IntFunction<List<Node.Address>> source) {
        places = source;
        return this;
    }

    /**
     * Writes {@code https} addresses to {@code cluster.json}. The {@link #environment} must provide
     * the certificates.
     */
    public ClusterBuilder https() {
        scheme = "https";
        return this;
    }

    /** Assigns the addresses and writes {@code cluster.json}. Starts no process. */
    public Cluster build() throws IOException {
        List<String> shards =
                Stream.concat(groups.stream().flatMap(List::stream), metadataOwners.stream())
                        .distinct()
                        .toList();
        Iterator<Node.Address> free = places.apply(shards.size() + coordinators.size()).iterator();
        var nodes = new ArrayList<Node>();
        for (String name : shards) {
            nodes.add(customized(Node.shard(name, free.next(), folder, shardFlags)));
        }
        for (String name : coordinators) {
            Node node =
                    name.equals(DEFAULT_COORDINATOR)
                            ? Node.coordinator(free.next(), folder, coordinatorFlags)
                            : Node.coordinator(name, free.next(), folder, coordinatorFlags);
            nodes.add(customized(node));
        }
        var cluster = new Cluster(folder, nodes, groups, coordinators);
        // Fails on a misspelled name.
        customizations.forEach(customization -> customization.names().forEach(cluster::node));
        Files.writeString(
                folder.resolve("cluster.json"), Api.JSON.writeValueAsString(config(cluster)));
        return cluster;
    }

    private Node customized(Node node) {
        Node result = node.withEnvironment(environment).withVariables(store);
        for (Customization customization : customizations) {
            if (customization.names().contains(node.name())) {
                result = customization.change().apply(result);
            }
        }
        return result;
    }

    private Map<String, ?> config(Cluster cluster) {
        var shardGroups = new ArrayList<Map<String, ?>>();
        for (List<String> members : groups) {
            List<String> uris = uris(cluster, members);
            shardGroups.add(
                    Map.of(
                            "name",
                            "sg" + shardGroups.size(),
                            "primary",
                            uris.getFirst(),
                            "replicas",
                            uris.subList(1, uris.size())));
        }
        if (metadataOwners.isEmpty()) return Map.of("shard_groups", shardGroups);
        return Map.of(
                "shard_groups", shardGroups, "metadata_owners", uris(cluster, metadataOwners));
    }

    private List<String> uris(Cluster cluster, List<String> names) {
        return names.stream()
                .map(name -> cluster.node(name).uri().replaceFirst("^http", scheme))
                .toList();
    }
}
