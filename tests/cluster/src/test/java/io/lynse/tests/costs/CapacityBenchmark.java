package io.lynse.tests.costs;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures the CPU time that the same work costs the busiest of one, three and six equal nodes.
 * Nodes that share a machine cannot show more throughput, but on separate machines the busiest node
 * limits it.
 */
final class CapacityBenchmark implements Benchmark {

    private static final String NODE_COUNTS = System.getProperty("lynse.nodes", "1,3,6");
    private static final List<Load> LOADS =
            Arrays.stream(
                            System.getProperty("lynse.loads", "search,primary_search,scan,ingest")
                                    .split(","))
                    .map(name -> Load.valueOf(name.toUpperCase(Locale.ROOT)))
                    .toList();
    private static final int GROUPS = Integer.getInteger("lynse.groups", 12);
    private static final int SHARDS = Integer.getInteger("lynse.shards", 6);
    private static final int ROWS = Integer.getInteger("lynse.rows", 50_000);
    private static final int EVENTS = Integer.getInteger("lynse.events", 240_000);

    /** The JVMs share the cores, so the warm-up grows with their number. */
    private static final Duration WARM_UP_PER_NODE =
            Duration.ofSeconds(Integer.getInteger("lynse.capacity-warm-up-seconds", 8));

    private static final Duration MEASURED =
            Duration.ofSeconds(Integer.getInteger("lynse.capacity-seconds", 5));
    private static final Duration WARM_UP_ROUND = Duration.ofSeconds(1);

    /** Lets the replicas apply the last entries, so that their time is counted. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    private static final double SIX_TO_THREE_PERCENT_MAX = 60;

    private enum Load {
        SEARCH("1,000 searches", 1_000, true),
        PRIMARY_SEARCH("1,000 searches with read_from=primary", 1_000, false),
        SCAN("1,000 log scans", 1_000, false),
        INGEST("1,000,000 events of one host", 1_000_000, true);

        final String label;
        final int operations;
        final boolean hasTarget;

        Load(String label, int operations, boolean hasTarget) {
            this.label = label;
            this.operations = operations;
            this.hasTarget = hasTarget;
        }
    }

    private record Clients(RowLoader rows, EventLoader scanned, EventLoader ingested) {
        static Clients load(List<Api> apis) throws IOException {
            var clients =
                    new Clients(
                            RowLoader.recreate(apis, "search", SHARDS),
                            new EventLoader(apis, "scanned"),
                            new EventLoader(apis, "ingested"));
            if (LOADS.contains(Load.SEARCH) || LOADS.contains(Load.PRIMARY_SEARCH)) {
                clients.rows.addRows(0, ROWS);
                clients.rows.post("/flush", Map.of()).orFail("flush");
            }
            if (LOADS.contains(Load.SCAN)) clients.scanned.addEvents(EVENTS);
            return clients;
        }

        /** Runs a load for the duration, and returns the number of its operations. */
        long run(Load load, Duration duration) throws IOException {
            return switch (load) {
                case SEARCH -> rows.search("/search", duration);
                case PRIMARY_SEARCH -> rows.search("/search?read_from=primary", duration);
                case SCAN -> scanned.scan(duration);
                case INGEST -> ingested.ingest(duration);
            };
        }
    }

    /** The CPU time of each node in a period. */
    private record Usage(List<CpuSample> nodes, double seconds) {
        static Usage now(List<Node> nodes) throws IOException {
            var samples = new ArrayList<CpuSample>();
            for (Node node : nodes) samples.add(CpuSample.of(node));
            return new Usage(samples, System.nanoTime() / 1e9);
        }

        Usage since(Usage earlier) {
            var used = new ArrayList<CpuSample>();
            for (int i = 0; i < nodes.size(); i++)
                used.add(nodes.get(i).since(earlier.nodes.get(i)));
            return new Usage(used, seconds - earlier.seconds);
        }

        /** Returns each node's work, less what it does in the same time when it is idle. */
        DoubleSummaryStatistics above(Usage idle) {
            var work = new DoubleSummaryStatistics();
            for (int i = 0; i < nodes.size(); i++) {
                work.accept(
                        nodes.get(i).work() - idle.nodes.get(i).work() * seconds / idle.seconds);
            }
            return work;
        }

        double compilationPercent() {
            double compilation = nodes.stream().mapToDouble(CpuSample::compilation).sum();
            return 100
                    * compilation
                    / (compilation + nodes.stream().mapToDouble(CpuSample::work).sum());
        }
    }

    /** The CPU seconds for a load's number of operations. */
    private record Cost(double busiestNode, double allNodes, double compilationPercent) {}

    private record Result(double idlePercent, Map<Load, Cost> costs) {}

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        var results = new TreeMap<Integer, Result>();
        for (String count : NODE_COUNTS.split(",", -1)) {
            int nodes = Integer.parseInt(count);
            results.put(
                    nodes,
                    measureCluster(Files.createDirectories(directory.resolve(count)), nodes));
        }
        var measurements = new ArrayList<Measurement>();
        results.forEach((nodes, result) ->
                measurements.add(
                        Measurement.informational(
                                "idle: busiest of " + nodes, result.idlePercent(), "% of a core")));
        for (Load load : LOADS) {
            var costs = new TreeMap<Integer, Cost>();
            results.forEach((nodes, result) -> costs.put(nodes, result.costs().get(load)));
            measurements.addAll(describe(load, costs));
        }
        return measurements;
    }

    private static List<Measurement> describe(Load load, Map<Integer, Cost> costs) {
        var measurements = new ArrayList<Measurement>();
        costs.forEach((nodes, cost) -> {
            String name = "%s: %%s %d".formatted(load.label, nodes);
            measurements.add(
                    Measurement.informational(
                            name.formatted("busiest of"), cost.busiestNode(), "s"));
            measurements.add(
                    Measurement.informational(name.formatted("sum of"), cost.allNodes(), "s"));
            measurements.add(
                    Measurement.informational(
                            name.formatted("excluded JIT share of"),
                            cost.compilationPercent(),
                            "%"));
        });
        Cost three = costs.get(3);
        Cost six = costs.get(6);
        if (three != null && six != null) {
            String name = load.label + ": busiest of 6 to busiest of 3";
            double percent = 100 * six.busiestNode() / three.busiestNode();
            measurements.add(
                    load.hasTarget
                            ? Measurement.atMost(SIX_TO_THREE_PERCENT_MAX, name, percent, "%")
                            : Measurement.informational(name, percent, "%"));
        }
        return measurements;
    }

    private static Result measureCluster(Path directory, int size)
            throws IOException, InterruptedException {
        Map<String, String> environment =
                Map.of("LYNSE_JAVA_OPTS", LynseProcess.FIXED_MEMORY + " " + CpuSample.JVM_OPTION);
        try (var cluster = new EqualCluster(directory, size, GROUPS, environment)) {
            List<Node> nodes = cluster.start().nodes();
            Clients clients = Clients.load(nodes.stream().map(Node::api).toList());
            long rounds = WARM_UP_PER_NODE.multipliedBy(size).dividedBy(WARM_UP_ROUND);
            for (int round = 0; round < rounds; round++) {
                try {
                    clients.run(LOADS.get(round % LOADS.size()), WARM_UP_ROUND);
                } catch (IOException failed) {
                    // Cold JVMs that share the cores can exceed a timeout.
                    if (round >= rounds / 2) throw failed;
                    System.out.printf("warm-up round %d: %s%n", round, failed.getMessage());
                }
            }
            EqualCluster.awaitHealthy(nodes.getFirst(), size);
            Usage idle = measureIdle(nodes);
            var costs = new EnumMap<Load, Cost>(Load.class);
            for (Load load : LOADS) costs.put(load, measureLoad(nodes, clients, load, idle));
            double idleSeconds =
                    idle.nodes().stream().mapToDouble(CpuSample::work).max().orElseThrow();
            return new Result(100 * idleSeconds / idle.seconds(), costs);
        } finally {
            Repository.deleteAll(directory.resolve("data"));
        }
    }

    private static Usage measureIdle(List<Node> nodes) throws IOException, InterruptedException {
        Thread.sleep(SETTLE_TIME);
        Usage start = Usage.now(nodes);
        Thread.sleep(MEASURED);
        return Usage.now(nodes).since(start);
    }

    private static Cost measureLoad(List<Node> nodes, Clients clients, Load load, Usage idle)
            throws IOException, InterruptedException {
        Usage start = Usage.now(nodes);
        long operations = clients.run(load, MEASURED);
        if (load == Load.INGEST) Thread.sleep(SETTLE_TIME);
        Usage used = Usage.now(nodes).since(start);
        System.out.printf(
                "%d nodes, %s: %d operations, CPU seconds %s%n",
                nodes.size(),
                load,
                operations,
                used.nodes().stream()
                        .map(node -> String.format(Locale.ROOT, "%.2f", node.work()))
                        .toList());
        DoubleSummaryStatistics work = used.above(idle);
        double scale = (double) load.operations / operations;
        return new Cost(work.getMax() * scale, work.getSum() * scale, used.compilationPercent());
    }
}
