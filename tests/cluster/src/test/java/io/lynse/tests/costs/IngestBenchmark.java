package io.lynse.tests.costs;

import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;

/**
 * Measures what a replica adds to the cost of writes. A group with a replica and a group without
 * one alternate on the same machine, so that background load affects both. Each round fills a new
 * collection.
 *
 * <p>CPU time is that of the shard nodes, including their flushes and merges. The coordinator's CPU
 * time is the same in both setups and would flatter the ratio, so it is reported separately.
 */
final class IngestBenchmark implements Benchmark {

    private static final int ROUNDS = Integer.getInteger("lynse.rounds", 9);
    // JIT compilation takes this long, and twice as long for two nodes as for one.
    private static final int WARM_UP_ROUNDS = Integer.getInteger("lynse.warm-up-rounds", 25);
    private static final int ROWS = 50_000;
    private static final int SINGLE_WRITES = 2_000;
    // Fraction of a core, for all nodes of a cluster together.
    private static final double IDLE_CPU = 0.15;
    private static final int POLLS_MAX = 120;

    /** One round of one setup. CPU time is in microseconds per row. */
    private record Round(
            double rowsPerSecond, double primaryCpu, double replicaCpu, double coordinatorCpu) {

        double shardsCpu() {
            return primaryCpu + replicaCpu;
        }

        double clusterCpu() {
            return shardsCpu() + coordinatorCpu;
        }
    }

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        var alone = new ArrayList<Round>();
        var replicated = new ArrayList<Round>();
        try (var one = new ServerCluster(directory.resolve("alone"), 1, 1, Map.of());
                var two = new ServerCluster(directory.resolve("replicated"), 1, 2, Map.of())) {
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                Round first = ingest(one);
                Round second = ingest(two);
                System.out.printf(
                        "round %d%s: alone %s, replicated %s%n",
                        round, round < 0 ? ", warm-up" : "", first, second);
                if (round < 0) continue;
                alone.add(first);
                replicated.add(second);
            }
            double[] millis = measureSingleWrites(two);
            double rate = median(alone, Round::rowsPerSecond);
            double cpu = median(alone, Round::shardsCpu);
            return List.of(
                    Measurement.informational("rows per second, primary alone", rate, ""),
                    Measurement.informational(
                            "rows per second, primary and replica",
                            median(replicated, Round::rowsPerSecond),
                            ""),
                    Measurement.atLeast(
                            45,
                            "throughput ratio",
                            100 * median(replicated, Round::rowsPerSecond) / rate,
                            "%"),
                    Measurement.informational("CPU per row, primary alone", cpu, "us"),
                    Measurement.informational(
                            "CPU per row, primary and replica",
                            median(replicated, Round::shardsCpu),
                            "us"),
                    Measurement.atMost(
                            2.0, "CPU ratio", median(replicated, Round::shardsCpu) / cpu, ""),
                    Measurement.informational(
                            "CPU per row, primary of the replicated group",
                            median(replicated, Round::primaryCpu),
                            "us"),
                    Measurement.informational(
                            "CPU per row, replica", median(replicated, Round::replicaCpu), "us"),
                    Measurement.informational(
                            "CPU ratio including the coordinators",
                            median(replicated, Round::clusterCpu)
                                    / median(alone, Round::clusterCpu),
                            ""),
                    Measurement.atMost(
                            10,
                            "one row acknowledged by both, idle, p50",
                            millis[millis.length / 2],
                            "ms"),
                    Measurement.atMost(
                            40,
                            "one row acknowledged by both, idle, p99",
                            millis[millis.length * 99 / 100],
                            "ms"));
        }
    }

    private static Round ingest(ServerCluster cluster) throws IOException, InterruptedException {
        RowLoader rows = RowLoader.recreate(cluster, "ingest");
        awaitIdle(cluster.shards());
        List<Node> shards = cluster.shards();
        DoubleSupplier primary = cpuFromNow(shards.subList(0, 1));
        DoubleSupplier replica = cpuFromNow(shards.subList(1, shards.size()));
        DoubleSupplier coordinator = cpuFromNow(List.of(cluster.coordinator()));
        long start = System.nanoTime();
        rows.addRows(0, ROWS);
        double seconds = (System.nanoTime() - start) / 1e9;
        rows.post("/checkpoint", Map.of()).orFail("checkpoint");
        awaitIdle(cluster.shards());
        return new Round(
                ROWS / seconds,
                primary.getAsDouble(),
                replica.getAsDouble(),
                coordinator.getAsDouble());
    }

    /**
     * Returns a supplier of the CPU time that the nodes have used since this call, in microseconds
     * per row of a round.
     */
    private static DoubleSupplier cpuFromNow(List<Node> nodes) {
        double before = ServerCluster.cpuSeconds(nodes);
        return () -> (ServerCluster.cpuSeconds(nodes) - before) * 1e6 / ROWS;
    }

    /** Waits up to 30 seconds for background work to finish. */
    private static void awaitIdle(List<Node> nodes) throws InterruptedException {
        double last = ServerCluster.cpuSeconds(nodes);
        for (int poll = 0; poll < POLLS_MAX; poll++) {
            TimeUnit.MILLISECONDS.sleep(250);
            double now = ServerCluster.cpuSeconds(nodes);
            if (now - last < IDLE_CPU / 4) return;
            last = now;
        }
    }

    /**
     * Sends single-row writes sequentially over one connection. Returns their latencies in
     * milliseconds, sorted.
     */
    private static double[] measureSingleWrites(ServerCluster cluster) throws IOException {
        RowLoader rows = RowLoader.recreate(cluster, "single");
        var random = new Random(11);
        var millis = new double[SINGLE_WRITES];
        for (int i = -SINGLE_WRITES; i < SINGLE_WRITES; i++) {
            Map<String, ?> body =
                    Map.of(
                            "ids",
                            List.of(i + SINGLE_WRITES),
                            "vectors",
                            List.of(RowLoader.vector(random)));
            long start = System.nanoTime();
            rows.post("/add", body).orFail("add");
            if (i >= 0) millis[i] = (System.nanoTime() - start) / 1e6;
        }
        Arrays.sort(millis);
        return millis;
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> metric) {
        double[] sorted = rounds.stream().mapToDouble(metric).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
