package io.lynse.bench.workload;

import io.lynse.bench.cluster.FlagRange;
import io.lynse.bench.cluster.ScaledDataSet;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;

/** The {@code lynse bench collections} command. */
@Command(
        name = "collections",
        description =
                "Creates thousands of small collections in Lynse or Qdrant over gRPC, and measures"
                        + " searches, writes, the idle servers, and the recovery of a killed node.")
public final class CollectionsBenchCommand extends WorkloadCommand {

    private static final int CLIENTS = 4;
    private static final int WRITERS = 8;

    /** So many collections stay open with any heap. */
    private static final int BUSY_COLLECTIONS = 50;

    private static final double SEARCH_SECONDS = 10;
    private static final double LIST_SECONDS = 2;
    private static final double IDLE_SECONDS = 20;
    private static final double WRITES_PER_SECOND = 20;
    private static final double WRITE_SECONDS = 20;
    private static final double OUTAGE_SECONDS = 10;
    private static final Duration FAILOVER_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "directory of the source data set, as for lynse bench engine; default: the"
                            + " sample of 5,000 rows")
    private Path directory = installed("samples/debian-packages");

    @Option(
            names = "--collections",
            paramLabel = "N",
            description = "number of collections, each with 40 points; default 2000")
    private int count = 2_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "seed of the order of the requests; default 1")
    private long seed = 1;

    public CollectionsBenchCommand() {
        super(Product.QDRANT);
    }

    @Override
    void validate() {
        refuseUrls();
        FlagRange.require("--collections", count, 1, 100_000);
    }

    @Override
    void measure(WorkloadRun run) throws IOException, InterruptedException {
        run.log("encoding the requests for " + count + " collections");
        var random = new SplittableRandom(seed);
        var collections = new SmallCollections(run, new ScaledDataSet(directory, 1), count);
        Requests creations = collections.creations();
        int[] order = RandomRotation.permutation(count, random);
        Requests first = collections.searches(order);
        Requests again = collections.searches(RandomRotation.permutation(count, random));
        Requests busy =
                collections.searches(Arrays.copyOf(order, Math.min(count, BUSY_COLLECTIONS)));

        run.start(heapOrChartDefault());
        run.servers().awaitHealthy();
        WorkloadRun.Measurement creation = run.sendOnce("create", creations, CLIENTS);
        creation.row()
                .put("collections", count)
                .put("acknowledged_s", creation.outcome().seconds())
                .print();
        run.sendOnce("search each, first", first, CLIENTS).print();
        run.sendOnce("search each, repeated", again, CLIENTS).print();
        run.repeat("search a few, warm-up", busy, CLIENTS, SEARCH_SECONDS);
        run.repeat("search a few", busy, CLIENTS, SEARCH_SECONDS).print();
        run.repeat("list", collections.listing(), 1, LIST_SECONDS).print();
        withHandles(run, run.idle(IDLE_SECONDS, IDLE_SECONDS)).print();

        // The kill follows the writes at once, so that the node must recover them from its log.
        Requests writes = writes(run, collections, WRITE_SECONDS, random);
        run.measure("20 writes a second", writes, paced(writes)).print();
        run.servers().killLast();
        if (run.settings().nodes() > 1) measureOutage(run, collections, again, random);
        measureRecovery(run);
        run.sendOnce("restarted: search each", first, CLIENTS).print();
        run.sendOnce("restarted: count each", collections.counts(), CLIENTS).print();
        withHandles(run, run.withSizes(run.report().row("restarted: sizes"))).print();
    }

    private void measureOutage(
            WorkloadRun run,
            SmallCollections collections,
            Requests searches,
            SplittableRandom random)
            throws IOException, InterruptedException {
        // Qdrant is set to acknowledge after all replicas, so it refuses writes without a node.
        if (run.settings().product() == Product.LYNSE) {
            Requests writes = writes(run, collections, OUTAGE_SECONDS, random);
            measureWithRetries(run, "one node killed: 20 writes a second", writes, paced(writes));
        }
        measureWithRetries(
                run,
                "one node killed: search each",
                searches,
                ClosedLoop.Plan.once(CLIENTS, count));
    }

    private static void measureWithRetries(
            WorkloadRun run, String name, Requests requests, ClosedLoop.Plan plan)
            throws IOException, InterruptedException {
        var retries = new LongAdder();
        WorkloadRun.Measurement window =
                run.measure(
                        name, RetryingConnection.wrap(requests, FAILOVER_TIMEOUT, retries), plan);
        window.row().put("retries", retries.sum()).print();
    }

    private void measureRecovery(WorkloadRun run) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Report.Row row =
                run.report()
                        .row("restart of the killed node")
                        .put("ready_s", run.servers().start(heapOrChartDefault(), Map.of()));
        run.servers().awaitHealthy();
        if (run.settings().product() == Product.LYNSE)
            row.put("healthy_s", (System.nanoTime() - startNanos) / 1e9);
        row.print();
    }

    private Requests writes(
            WorkloadRun run, SmallCollections collections, double seconds, SplittableRandom random)
            throws IOException {
        long writes = (long) Math.ceil(WRITES_PER_SECOND * run.scaled(seconds));
        return collections.writes(random.ints(writes, 0, count).toArray());
    }

    /** Sends every write, however slow the servers are, because the final counts expect all. */
    private static ClosedLoop.Plan paced(Requests writes) {
        return new ClosedLoop.Plan(
                WRITERS,
                writes.count(),
                Double.POSITIVE_INFINITY,
                1 / WRITES_PER_SECOND,
                writes.count());
    }

    private static Report.Row withHandles(WorkloadRun run, Report.Row row) throws IOException {
        LocalServers servers = run.servers();
        row.put("files", servers.files());
        servers.mappingsMax().ifPresent(mappings -> row.put("node_mappings", mappings));
        servers.openFilesMax().ifPresent(files -> row.put("node_open_files", files));
        return row;
    }
}
