package io.lynse.tests.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Compares three equal nodes with a {@code cluster.json} layout of nine shard nodes and one
 * coordinator. In both layouts, a collection spans three groups of three members.
 *
 * <p>The layouts run one after the other. If both ran at once, the heartbeats of the equal nodes'
 * idle groups would also slow the baseline, and the ratios would hide the cost of the group count.
 */
final class LayoutBenchmark implements Benchmark {

    private static final int NODES = 3;
    private static final int GROUPS = Integer.getInteger("lynse.groups", 12);
    private static final int ROWS = Integer.getInteger("lynse.rows", 20_000);
    private static final Duration WARM_UP =
            Duration.ofSeconds(Integer.getInteger("lynse.layout-warm-up-seconds", 12));
    private static final Duration MEASURED =
            Duration.ofSeconds(Integer.getInteger("lynse.layout-seconds", 5));
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final Duration SEARCH_ROUND = Duration.ofSeconds(1);

    private record Throughput(double rowsPerSecond, double searchesPerSecond) {}

    /** One round of a load, which returns its rate per second. */
    @FunctionalInterface
    private interface LoadRound {
        double run() throws IOException;
    }

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        if (GROUPS < NODES || ROWS < RowLoader.BATCH || ROWS % RowLoader.BATCH != 0) {
            throw new IllegalArgumentException(
                    "lynse.groups must be at least %d, and lynse.rows a positive multiple of %d"
                            .formatted(NODES, RowLoader.BATCH));
        }
        Throughput equal;
        double idleMegabytes;
        double loadedMegabytes;
        Path equalDirectory = Files.createDirectories(directory.resolve("equal"));
        try (var cluster =
                new EqualCluster(equalDirectory, NODES, GROUPS, ServerCluster.PRODUCTION_JVM)) {
            List<Node> nodes = cluster.start().nodes();
            Thread.sleep(IDLE);
            idleMegabytes = largestResidentMegabytes(nodes);
            equal = measureThroughput("equal nodes", nodes.stream().map(Node::api).toList());
            loadedMegabytes = largestResidentMegabytes(nodes);
        } finally {
            Repository.deleteAll(equalDirectory.resolve("data"));
        }
        Throughput baseline;
        try (var cluster =
                new ServerCluster(directory.resolve("cluster-json"), NODES, NODES, Map.of())) {
            baseline = measureThroughput("cluster.json", List.of(cluster.api()));
        }
        return List.of(
                Measurement.informational("shard groups of the equal nodes", GROUPS, ""),
                Measurement.informational("rows per second, equal nodes", equal.rowsPerSecond, ""),
                Measurement.informational(
                        "rows per second, cluster.json", baseline.rowsPerSecond, ""),
                Measurement.atLeast(
                        70,
                        "ingest ratio",
                        100 * equal.rowsPerSecond / baseline.rowsPerSecond,
                        "%"),
                Measurement.informational(
                        "searches per second, equal nodes", equal.searchesPerSecond, ""),
                Measurement.informational(
                        "searches per second, cluster.json", baseline.searchesPerSecond, ""),
                Measurement.atLeast(
                        70,
                        "search ratio",
                        100 * equal.searchesPerSecond / baseline.searchesPerSecond,
                        "%"),
                Measurement.atMost(600, "largest RSS of an idle equal node", idleMegabytes, "MB"),
                Measurement.informational(
                        "largest RSS of an equal node after the load", loadedMegabytes, "MB"));
    }

    private static Throughput measureThroughput(String layout, List<Api> apis) throws IOException {
        double ingest = medianRate(layout + ", rows", () -> ingest(apis));
        RowLoader rows = RowLoader.recreate(apis, "search");
        rows.addRows(0, ROWS);
        rows.post("/flush", Map.of()).orFail("flush");
        assertThat(rows.groupCount()).as("groups of a collection, %s", layout).isEqualTo(NODES);
        return new Throughput(
                ingest, medianRate(layout + ", searches", () -> rows.searchRate(SEARCH_ROUND)));
    }

    private static double ingest(List<Api> apis) throws IOException {
        RowLoader rows = RowLoader.recreate(apis, "ingest");
        long start = System.nanoTime();
        rows.addRows(0, ROWS);
        return ROWS / ((System.nanoTime() - start) / 1e9);
    }

    /** Prints every round, because rates that still rise show that the warm-up was too short. */
    private static double medianRate(String name, LoadRound round) throws IOException {
        System.out.printf("%s per second, warm-up: %s%n", name, repeat(round, WARM_UP));
        List<Long> rates = repeat(round, MEASURED);
        System.out.printf("%s per second, measured: %s%n", name, rates);
        Collections.sort(rates);
        return rates.get(rates.size() / 2);
    }

    /** Runs at least one round, and starts no round after the duration has elapsed. */
    private static List<Long> repeat(LoadRound round, Duration duration) throws IOException {
        var rates = new ArrayList<Long>();
        long start = System.nanoTime();
        do {
            rates.add(Math.round(round.run()));
        } while (System.nanoTime() - start < duration.toNanos());
        return rates;
    }

    private static double largestResidentMegabytes(List<Node> nodes) throws IOException {
        long largest = 0;
        for (Node node : nodes) largest = Math.max(largest, node.residentBytes());
        return largest / 1e6;
    }
}
