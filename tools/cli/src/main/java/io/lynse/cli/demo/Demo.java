package io.lynse.cli.demo;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.cluster.ClusterPlan;
import io.lynse.cli.cluster.LocalCluster;
import io.lynse.cli.dataset.DatasetDirectory;
import io.lynse.cli.dataset.Queries;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs the steps of the demo: wait for the nodes, load, search and measure. {@link DemoCommand}
 * handles options and cleanup.
 */
final class Demo {

    static final Target TARGET = SampleCollections.NATIVE;

    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final ClusterPlan plan;
    private final LocalCluster cluster;
    private final DatasetDirectory data;
    private final Progress progress;
    private final PrintStream out;

    Demo(
            ClusterPlan plan,
            LocalCluster cluster,
            DatasetDirectory data,
            Progress progress,
            PrintStream out) {
        this.plan = plan;
        this.cluster = cluster;
        this.data = data;
        this.progress = progress;
        this.out = out;
    }

    /**
     * Runs the demo and returns its measurements.
     *
     * @throws CommandFailedException if a node exits, or is not ready within five minutes
     */
    DemoResults run() throws IOException, InterruptedException {
        try (var client = new LynseClient(URI.create(plan.coordinatorUri()), null, CALL_TIMEOUT)) {
            awaitReady();
            double ingestRate = load(client);
            long rows = client.countRows(TARGET);
            out.printf(
                    "%nFive searches (a query, then package, score and description of the nearest"
                            + " rows):%n");
            ExampleSearches.print(out, client, TARGET, data.queries());
            out.println();
            progress.start("Searching with all " + data.queries().count() + " queries");
            SearchBenchmark.Result trial =
                    new SearchBenchmark(client, TARGET, data.queries()).run();
            progress.done("Searched with all " + data.queries().count() + " queries, three times");
            if (plan.qdrantPorts() != null) loadForQdrant(client);
            Files.writeString(
                    searchFile(),
                    LynseClient.searchBody(
                            TARGET, ExampleSearches.decodeHalfFloats(data.queries().vector(0)), 3));
            return new DemoResults(
                    rows, data.dim(), trial.recall(), trial.p50Millis(), trial.qps(), ingestRate);
        }
    }

    /** Prints the measurements as text. */
    void print(DemoResults results) {
        Queries queries = data.queries();
        out.printf(
                Locale.ROOT,
                "%n  recall@10   %.4f   (%d queries against the ground truth)%n",
                results.recallAt10(),
                queries.count());
        out.printf(
                Locale.ROOT,
                "  ingest      %,.0f vectors/s acknowledged   (%d connections, batches of %,d)%n",
                results.ingestRowsPerSecond(),
                Loader.CONNECTIONS,
                Loader.BATCH_ROWS);
        out.printf(
                Locale.ROOT,
                "  search      p50 %.1f ms on one connection, %,.0f searches/s on %d%n",
                results.searchP50Millis(),
                results.searchQps(),
                SearchBenchmark.CONNECTIONS);
    }

    /**
     * Loads generated logs and prints example queries. This follows the measurements, so it cannot
     * affect them.
     */
    void showLogs() {
        out.println();
        try (var client = new LogsClient(URI.create(plan.coordinatorUri()), null)) {
            LogDemo.run(client, progress, out);
        }
    }

    /** Prints the coordinator's address and example requests. */
    void printAddresses() {
        String uri = plan.coordinatorUri();
        out.printf(
                "%nThe cluster is running. Coordinator: %s   (logs and data: %s)%n",
                uri, plan.directory());
        out.printf("  curl '%s/cluster_info?tables=false'%n", uri);
        out.printf(
                "  curl -s %s/head -H 'content-type: application/json' -d '{\"database_name\":"
                        + " \"%s\", \"collection_name\": \"%s\", \"n\": 1}'%n",
                uri, TARGET.database(), TARGET.collection());
        out.printf(
                "  curl -s %s/search -H 'content-type: application/json' -d '@%s'%n",
                uri, searchFile().toString().replace("'", "'\\''"));
        out.printf("  bin/lynse query --url %s 'level=error | stats count by host'%n", uri);
        out.printf("  bin/lynse tail --url %s%n", uri);
        ClusterPlan.QdrantPorts qdrant = plan.qdrantPorts();
        if (qdrant == null) {
            out.printf(
                    Locale.ROOT,
                    "%nThe Qdrant-compatible API is off, because port %d or %d is in use.%n",
                    ClusterPlan.QdrantPorts.USUAL.http(),
                    ClusterPlan.QdrantPorts.USUAL.grpc());
        } else {
            out.printf(
                    Locale.ROOT,
                    "%nQdrant-compatible API: http://127.0.0.1:%d, and gRPC on port %d%n",
                    qdrant.http(),
                    qdrant.grpc());
            out.printf(
                    Locale.ROOT,
                    "  curl -s http://127.0.0.1:%d/collections/packages/points/query"
                            + " -H 'content-type: application/json'"
                            + " -d '{\"query\": 1, \"limit\": 3, \"with_payload\": true}'%n",
                    qdrant.http());
        }
        out.printf("%nOpen the console in a browser: %s/console/%n", uri);
        out.printf("Press Ctrl-C to stop the cluster and delete its data.%n");
    }

    private Path searchFile() {
        return plan.directory().resolve("search.json");
    }

    private void awaitReady() throws InterruptedException {
        long start = System.nanoTime();
        var waiting = new ArrayList<>(plan.nodes());
        int all = waiting.size();
        progress.start("Starting " + all + " nodes");
        List<LynseClient> probes = new ArrayList<>();
        try {
            for (ClusterPlan.Node node : plan.nodes()) {
                probes.add(
                        new LynseClient(
                                URI.create("http://127.0.0.1:" + node.port()),
                                null,
                                Duration.ofSeconds(2)));
            }
            while (!waiting.isEmpty()) {
                cluster.firstExit()
                        .ifPresent(exit -> {
                            throw new CommandFailedException(exit.description());
                        });
                long seconds = (System.nanoTime() - start) / 1_000_000_000;
                if (seconds > STARTUP_TIMEOUT.toSeconds()) {
                    throw new CommandFailedException(
                            cluster.describe(
                                    waiting.getLast(), "is not ready after " + seconds + " s"));
                }
                // Failed probes take CPU from the starting nodes, so only one node is probed at a
                // time. The coordinator is first in the list, and becomes ready last.
                while (!waiting.isEmpty() && probes.get(waiting.size() - 1).isReady()) {
                    waiting.removeLast();
                }
                progress.update(
                        "Starting "
                                + all
                                + " nodes: "
                                + (all - waiting.size())
                                + " ready, "
                                + seconds
                                + " s");
                if (!waiting.isEmpty()) Thread.sleep(POLL_INTERVAL);
            }
        } finally {
            probes.forEach(LynseClient::close);
        }
        progress.done(
                String.format(
                        Locale.ROOT,
                        "Started %d nodes in %.1f s: a coordinator, two shard groups of primary and"
                                + " replica",
                        all,
                        (System.nanoTime() - start) / 1e9));
    }

    private void loadForQdrant(LynseClient client) throws IOException {
        progress.start("Loading the collection packages for Qdrant clients");
        SampleCollections.createIfAbsent(client, SampleCollections.QDRANT, data.dim(), "float16");
        if (!SampleCollections.isSample(client, SampleCollections.QDRANT)) {
            progress.done("Skipped qdrant/packages: a client has created that collection");
            return;
        }
        new Loader(client, SampleCollections.QDRANT).upsert(data);
        progress.done("Loaded the collection packages for Qdrant clients");
    }

    private double load(LynseClient client) throws IOException, InterruptedException {
        String step =
                String.format(
                        Locale.ROOT,
                        "Loading %,d vectors of %d dimensions",
                        data.rows(),
                        data.dim());
        progress.start(step);
        SampleCollections.createIfAbsent(client, TARGET, data.dim(), "float32");
        double rate =
                new Loader(client, TARGET)
                        .load(
                                data,
                                rows ->
                                        progress.update(
                                                String.format(
                                                        Locale.ROOT,
                                                        "%s: %,d acknowledged",
                                                        step,
                                                        rows)));
        progress.done(
                String.format(
                        Locale.ROOT,
                        "Loaded %,d vectors of %d dimensions: %,.0f per second",
                        data.rows(),
                        data.dim(),
                        rate));
        return rate;
    }
}
