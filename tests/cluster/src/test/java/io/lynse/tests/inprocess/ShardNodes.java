package io.lynse.tests.inprocess;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.shard.grpc.control.GrpcGroupMetadata;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tls.Tls;

import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Shard nodes that run in this JVM and can be stopped and restarted. Each has its own port and data
 * directory.
 */
public final class ShardNodes implements AutoCloseable {

    private final Path directory;
    private final boolean http;
    private final List<NodeAddress> addresses = new ArrayList<>();
    // The action that stops each running node.
    private final Map<Integer, Runnable> running = new TreeMap<>();
    private volatile boolean closing;

    /** Starts complete nodes, including HTTP. */
    public ShardNodes(Path directory, int count) {
        this(directory, count, true);
    }

    /** Starts one complete node for each element, with those additional settings. */
    public ShardNodes(Path directory, List<Map<String, ?>> settings) {
        this(directory, 0, true);
        for (int port : FreePorts.find(settings.size()))
            addresses.add(new NodeAddress("127.0.0.1", port));
        for (int i = 0; i < settings.size(); i++) start(i, settings.get(i));
    }

    private ShardNodes(Path directory, int count, boolean http) {
        this.directory = directory;
        this.http = http;
        for (int port : FreePorts.find(count)) addresses.add(new NodeAddress("127.0.0.1", port));
        for (int i = 0; i < count; i++) start(i);
    }

    /**
     * Starts nodes without HTTP and Spring, which account for most of the startup time. They suit
     * groups without replicas and tests that use only gRPC.
     */
    public static ShardNodes withoutHttp(Path directory, int count) {
        return new ShardNodes(directory, count, false);
    }

    public List<NodeAddress> addresses() {
        return addresses;
    }

    public List<String> uris() {
        return addresses.stream().map(NodeAddress::uri).toList();
    }

    public void start(int node) {
        running.put(node, http ? startWithHttp(node, Map.of()) : startWithoutHttp(node));
    }

    /** Starts a complete node with additional settings. */
    public void start(int node, Map<String, ?> settings) {
        running.put(node, startWithHttp(node, settings));
    }

    private Runnable startWithHttp(int node, Map<String, ?> settings) {
        int port = addresses.get(node).httpPort();
        var all = new HashMap<String, Object>(settings);
        all.put("lynse.grpc.port", GrpcPort.of(port));
        return Server.node(directory(node), "127.0.0.1", port, all)::close;
    }

    /**
     * Starts a node and returns the action that stops it. If other nodes keep running, the action
     * first transfers the Raft leadership.
     */
    private Runnable startWithoutHttp(int node) {
        var groupMetadata = new GrpcGroupMetadata(NodeChannels.factory(null, Tls.NONE));
        var started =
                new RealNode(
                        directory(node),
                        addresses.get(node).httpPort(),
                        groupMetadata,
                        UnaryOperator.identity());
        started.start();
        return () -> {
            if (closing) {
                started.close();
            } else {
                started.stopGracefully();
            }
            groupMetadata.close();
        };
    }

    public void stop(int node) {
        Runnable stop = running.remove(node);
        if (stop != null) stop.run();
    }

    /** Deletes the data of a stopped node. */
    public void wipe(int node) throws IOException {
        FileSystemUtils.deleteRecursively(directory(node));
    }

    /** Returns the directory in which a node stores the cluster metadata. */
    public Path metadataDirectory(int node) {
        return directory(node).resolve("metadata");
    }

    public Path directory(int node) {
        return directory.resolve("node" + node);
    }

    @Override
    public void close() {
        closing = true;
        inParallel(running.values());
        running.clear();
    }

    /**
     * Stops nodes in parallel, because each waits for its Raft server, and a primary for a
     * successor.
     */
    public static void inParallel(Collection<Runnable> stops) {
        CompletableFuture.allOf(
                        stops.stream()
                                .map(stop ->
                                        CompletableFuture.runAsync(
                                                stop, Thread::startVirtualThread))
                                .toArray(CompletableFuture[]::new))
                .join();
    }
}
