package io.lynse.tests.costs;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Checks that a busy primary does not trigger a failover. Three replicated groups share the
 * machine, and clients send requests as fast as they can: repeated bulk upserts of the same rows,
 * large JSON writes, and reads with large responses, which fill the heap with garbage. Requests may
 * be rejected as overload, and those are counted.
 */
final class OverloadBenchmark implements Benchmark {

    private static final Duration DURATION =
            Duration.ofSeconds(
                    Math.round(60 * Double.parseDouble(System.getProperty("lynse.minutes", "10"))));
    private static final int GROUPS = 3;
    private static final int STORED_ROWS = 100_000;
    private static final int JSON_ROWS = 500;
    private static final int LARGE_RESPONSE_ROWS = 1_000;
    private static final int CLIENTS_PER_KIND = 4;

    private interface Request {
        ApiResponse send(Random random) throws IOException;
    }

    // By HTTP status; 0 means no response.
    private final Map<Integer, LongAdder> responseCounts = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    @Override
    public List<Measurement> measure(Path directory) throws IOException, InterruptedException {
        try (var cluster = new ServerCluster(directory, GROUPS, 2, Map.of())) {
            RowLoader rows = RowLoader.recreate(cluster, "pressure");
            rows.addRows(0, STORED_ROWS);
            cluster.awaitHealthy();
            long epochs = cluster.epochSum();
            double cpu = ServerCluster.cpuSeconds(cluster.nodes());
            double gcPauseSeconds = gcPauseSeconds(cluster);
            long start = System.nanoTime();
            load(rows);
            double seconds = (System.nanoTime() - start) / 1e9;
            cpu = ServerCluster.cpuSeconds(cluster.nodes()) - cpu;
            gcPauseSeconds = gcPauseSeconds(cluster) - gcPauseSeconds;
            cluster.awaitHealthy();
            System.out.println("responses by status: " + new TreeMap<>(responseCounts));
            return List.of(
                    Measurement.atMost(
                            0,
                            String.format(
                                    Locale.ROOT,
                                    "promotions in %.1f minutes of full load",
                                    seconds / 60),
                            cluster.epochSum() - epochs,
                            ""),
                    Measurement.informational(
                            "CPU usage of the nodes, all cores",
                            100 * cpu / seconds / Runtime.getRuntime().availableProcessors(),
                            "%"),
                    Measurement.informational(
                            "time that a shard node spent in GC pauses",
                            100 * gcPauseSeconds / seconds / cluster.shards().size(),
                            "%"));
        }
    }

    private void load(RowLoader rows) throws InterruptedException {
        List<Request> kinds =
                List.of(
                        random ->
                                rows.writeBatch(
                                        "upsert",
                                        (long) random.nextInt(STORED_ROWS / RowLoader.BATCH)
                                                * RowLoader.BATCH),
                        random -> rows.post("/upsert", json(random)),
                        random ->
                                rows.post(
                                        "/search",
                                        Map.of(
                                                "vector",
                                                RowLoader.vector(random),
                                                "k",
                                                LARGE_RESPONSE_ROWS,
                                                "return_fields",
                                                true)),
                        _ -> rows.post("/head", Map.of("n", LARGE_RESPONSE_ROWS)));
        var clients = new ArrayList<Thread>();
        for (Request kind : kinds) {
            for (int i = 0; i < CLIENTS_PER_KIND; i++) {
                var random = new Random(clients.size());
                clients.add(
                        Thread.ofPlatform()
                                .name("client-" + clients.size())
                                .start(() -> sendUntilStopped(kind, random)));
            }
        }
        TimeUnit.NANOSECONDS.sleep(DURATION.toNanos());
        stopped = true;
        for (Thread client : clients) client.join();
    }

    private void sendUntilStopped(Request kind, Random random) {
        while (!stopped) {
            int status;
            try {
                status = kind.send(random).status();
            } catch (IOException noResponse) {
                status = 0;
            }
            responseCounts.computeIfAbsent(status, _ -> new LongAdder()).increment();
        }
    }

    private static Map<String, ?> json(Random random) {
        int first = random.nextInt(STORED_ROWS - JSON_ROWS);
        return Map.of(
                "ids",
                IntStream.range(first, first + JSON_ROWS).boxed().toList(),
                "vectors",
                Collections.nCopies(JSON_ROWS, RowLoader.vector(random)));
    }

    /** Returns the total GC pause time of all shard nodes, in seconds. */
    private static double gcPauseSeconds(ServerCluster cluster) throws IOException {
        double seconds = 0;
        for (Node node : cluster.shards()) {
            seconds +=
                    node.api()
                            .get("/metrics")
                            .orFail("/metrics")
                            .text()
                            .lines()
                            .filter(line -> line.startsWith("jvm_gc_pause_seconds_sum"))
                            .mapToDouble(line ->
                                    Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                            .sum();
        }
        return seconds;
    }
}
