package io.lynse.tests.transport;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.linearizability.ProxyLink;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An in-process cluster on real sockets. Group {@code sg0} has a replica and a primary whose gRPC
 * port can be blocked. Group {@code sg1} has one node, which stores the metadata. There is one
 * coordinator.
 */
final class BlockableCluster implements AutoCloseable {

    private final List<Server> running = new ArrayList<>();
    private final NodeAddress primary;
    final ProxyLink grpcProxy;
    final Api api;

    BlockableCluster(Path directory) throws IOException {
        List<Integer> ports = FreePorts.find(4);
        List<NodeAddress> nodes =
                ports.stream().limit(3).map(port -> new NodeAddress("127.0.0.1", port)).toList();
        primary = nodes.get(0);
        int backendGrpcPort = ports.get(3);
        startShard(directory, primary, backendGrpcPort);
        for (NodeAddress node : nodes.subList(1, 3)) startShard(directory, node, node.grpcPort());
        grpcProxy =
                new ProxyLink(
                        new InetSocketAddress("127.0.0.1", GrpcPort.of(primary.httpPort())),
                        new InetSocketAddress("127.0.0.1", backendGrpcPort));
        var config =
                new ClusterConfig(
                        64,
                        Durability.DEFAULT,
                        List.of(
                                new ClusterConfig.Group(
                                        "sg0",
                                        primary,
                                        1,
                                        List.of(
                                                new ClusterConfig.Replica(
                                                        nodes.get(1), ReplicaState.ACTIVE))),
                                new ClusterConfig.Group("sg1", nodes.get(2), 1, List.of())),
                        List.of("db"),
                        List.of(),
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null,
                        null);
        var settings =
                new CoordinatorSettings(
                        config,
                        directory.resolve("cache.json"),
                        ApiKeys.NONE,
                        "c",
                        "http://127.0.0.1:1",
                        Duration.ofSeconds(20),
                        List.of(nodes.get(2)),
                        Duration.ofSeconds(120));
        // The interval is also the timeout of a probe, which a busy machine must not exceed.
        Server coordinator =
                Server.coordinator(
                        settings,
                        Map.of("lynse.health.interval", "5s", "lynse.health.failures", 3));
        running.add(coordinator);
        api = coordinator.api().withTimeout(Duration.ofSeconds(120));
    }

    private void startShard(Path directory, NodeAddress node, int grpcPort) {
        running.add(
                Server.node(
                        directory.resolve("node" + node.httpPort()),
                        "127.0.0.1",
                        node.httpPort(),
                        Map.of("lynse.grpc.port", grpcPort)));
    }

    String primaryUri() {
        return primary.uri();
    }

    JsonNode info() throws IOException {
        return api.clusterInfo();
    }

    /** Returns the transport that the coordinator uses for the primary of {@code sg0}. */
    String transport() throws IOException {
        return info().at("/shard_groups/0/nodes/0/transport").asString("");
    }

    @Override
    public void close() {
        running.removeLast().close(); // the coordinator
        ShardNodes.inParallel(running.stream().<Runnable>map(node -> node::close).toList());
        grpcProxy.close();
    }
}
