package io.lynse.tests.costs;

import static io.lynse.tests.costs.TimedWrites.percentile;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.faults.NamespaceNetwork;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures the write latency and the time of a failover on three equal nodes, each in its own
 * network namespace, with a delay on every packet. Requires root.
 */
final class NetworkDelayBenchmark implements Benchmark {

    private static final int NODES = 3;
    private static final Duration DELAY =
            Duration.ofNanos(1_000L * Integer.getInteger("lynse.delay-micros", 1_000));
    private static final Duration WARM_UP =
            Duration.ofSeconds(Integer.getInteger("lynse.delay-warm-up-seconds", 60));
    private static final Duration MEASURED =
            Duration.ofSeconds(Integer.getInteger("lynse.delay-seconds", 20));
    private static final int KILLS = Integer.getInteger("lynse.kills", 4);

    /** The pause before and after a kill, so that no restart overlaps a failover. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(4);

    private static final int IDS = 10_000;

    /** Enough rows that a write reaches every group, and therefore waits for every failover. */
    private static final int FAILOVER_ROWS = 32;

    private static final int CONNECTS = 101;

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        try (NamespaceNetwork network = NamespaceNetwork.open(NODES, DELAY);
                var cluster =
                        new EqualCluster(
                                Files.createDirectories(directory),
                                IntStream.range(0, NODES).mapToObj(network::nodeAddress).toList(),
                                NODES,
                                ServerCluster.PRODUCTION_JVM)) {
            List<Node> nodes = cluster.start().nodes();
            RowLoader rows = RowLoader.recreate(nodes.stream().map(Node::api).toList(), "delay");
            var measurements = new ArrayList<>(measureLatency(rows));
            measurements.addFirst(
                    Measurement.informational(
                            "TCP handshake with " + network.delayMechanism() + ", median",
                            handshakeMillis(network.nodeAddress(0)),
                            "ms"));
            for (int round = 0; round < KILLS; round++) {
                measurements.add(measureFailover(nodes, rows.collection(), round % 2 == 0));
            }
            return measurements;
        } finally {
            Repository.deleteAll(directory.resolve("data"));
        }
    }

    /** A handshake takes one round trip, so it shows the delay that the network really has. */
    private static double handshakeMillis(Node.Address node) throws IOException {
        var millis = new ArrayList<Double>();
        var address = new InetSocketAddress(node.host(), node.port());
        for (int i = 0; i < CONNECTS; i++) {
            try (var socket = new Socket()) {
                long start = System.nanoTime();
                socket.connect(address);
                millis.add((System.nanoTime() - start) / 1e6);
            }
        }
        Collections.sort(millis);
        return percentile(millis, 50);
    }

    private static List<Measurement> measureLatency(RowLoader rows) throws InterruptedException {
        try (var writes = new TimedWrites(rows, 1, IDS, Duration.ZERO)) {
            // One client alone would take minutes to reach the thresholds of the JIT compiler.
            try (var _ = new TimedWrites(rows, 1, IDS, Duration.ZERO);
                    var _ = new TimedWrites(rows, 1, IDS, Duration.ZERO);
                    var _ = new TimedWrites(rows, FAILOVER_ROWS, IDS, Duration.ZERO)) {
                Thread.sleep(WARM_UP.multipliedBy(3).dividedBy(4));
            }
            Thread.sleep(WARM_UP.dividedBy(4));
            long start = System.nanoTime();
            Thread.sleep(MEASURED);
            List<Double> millis = writes.millisBetween(start, System.nanoTime());
            return List.of(
                    Measurement.informational("writes of one row", millis.size(), ""),
                    Measurement.informational(
                            "write latency, median", percentile(millis, 50), "ms"),
                    Measurement.informational("write latency, p99", percentile(millis, 99), "ms"));
        }
    }

    /** Kills a node that has a primary, and returns the longest write through the other nodes. */
    private static Measurement measureFailover(
            List<Node> nodes, String collection, boolean killLeader)
            throws IOException, InterruptedException {
        JsonNode status =
                EqualCluster.awaitStatus(nodes.getFirst(), NetworkDelayBenchmark::isBalanced);
        String name =
                status.path("nodes")
                        .valueStream()
                        .filter(node -> node.path("leader").asBoolean() == killLeader)
                        .findFirst()
                        .orElseThrow()
                        .path("id")
                        .asString();
        Node victim =
                nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
        var survivors =
                new RowLoader(
                        nodes.stream().filter(node -> !node.equals(victim)).map(Node::api).toList(),
                        collection);
        Measurement result;
        try (var writes = new TimedWrites(survivors, FAILOVER_ROWS, IDS, Duration.ofMillis(10))) {
            Thread.sleep(QUIET_TIME);
            long killedAt = System.nanoTime();
            victim.kill();
            Thread.sleep(QUIET_TIME);
            double longest = writes.millisBetween(killedAt, System.nanoTime()).getLast();
            result =
                    Measurement.informational(
                            "longest write after killing %s (%s), with %d retries"
                                    .formatted(
                                            name,
                                            killLeader ? "the leader" : "not the leader",
                                            writes.retries()),
                            longest,
                            "ms");
        }
        victim.start().awaitReady();
        return result;
    }

    private static boolean isBalanced(JsonNode status) {
        return EqualCluster.isHealthy(status, NODES)
                && status.path("nodes")
                        .valueStream()
                        .allMatch(node -> node.path("primaries").asInt() == 1)
                && status.path("nodes")
                        .valueStream()
                        .anyMatch(node -> node.path("leader").asBoolean());
    }
}
