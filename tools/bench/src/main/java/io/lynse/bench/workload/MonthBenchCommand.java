package io.lynse.bench.workload;

import io.lynse.bench.cluster.CpuMeter;
import io.lynse.bench.cluster.FlagRange;
import io.lynse.bench.cluster.LoadTarget;
import io.lynse.error.IoErrors;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The {@code lynse bench month} command. */
@Command(
        name = "month",
        description =
                "Moves 30 days of logs into a simulated S3, and measures the time, the GETs and the"
                        + " downloads of Grafana's requests after a restart.")
public final class MonthBenchCommand extends WorkloadCommand {

    private static final int CLIENTS = 8;

    /** With fewer lines, an application could have none in a part of the month. */
    private static final int LINES_MIN = 20_000;

    /** The expected answers take 5 bytes of heap per line. */
    private static final int LINES_MAX = 40_000_000;

    private static final int BLOCKS_OF_ONE_NODE = 8;

    /** Each shard group of a cluster has its own blocks. */
    private static final int BLOCKS_OF_A_CLUSTER = 50;

    /** The margin seals the last block, although each block ends with a whole push. */
    private static final double SEALED_SHARE = 0.98;

    private static final long BLOCK_BYTES_MAX = 512 << 20;
    private static final int UPLOAD_INTERVAL_SECONDS = 60;
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration READ_AHEAD_PAUSE = Duration.ofMillis(50);
    private static final double MIB = 1 << 20;

    @Option(
            names = "--logs",
            paramLabel = "FILE",
            arity = "1..*",
            required = true,
            description =
                    "samples of plain text logs; each application takes its lines from one file")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--lines",
            paramLabel = "N",
            description = "number of lines, a multiple of 200 and at least 20000; default 9000000")
    private int lines = 9_000_000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "seed of the generated data; default 1")
    private long seed = 1;

    @Option(
            names = "--delay-ms",
            paramLabel = "N",
            description = "delay that the store adds to each request; default 30")
    private int delayMillis = 30;

    @Option(
            names = "--cache-percent",
            paramLabel = "N",
            description =
                    "each node's segment cache after the restart, as a share of the stored blocks;"
                            + " default 10")
    private int cachePercent = 10;

    public MonthBenchCommand() {
        super(Product.LYNSE);
    }

    @Override
    void validate() {
        refuseUrls();
        FlagRange.require("--lines", lines, LINES_MIN, LINES_MAX);
        FlagRange.require("--delay-ms", delayMillis, 0, 1_000);
        FlagRange.require("--cache-percent", cachePercent, 1, 1_000);
        PodLogs.validate(files, lines);
    }

    @Override
    void measure(WorkloadRun run) throws IOException, InterruptedException {
        run.log("encoding the requests for " + lines + " lines");
        // The repeated requests end up to an hour later, which must not be in the future.
        long end =
                Instant.now()
                        .truncatedTo(ChronoUnit.HOURS)
                        .minus(1, ChronoUnit.HOURS)
                        .getEpochSecond();
        var logs = new PodLogs(files, lines, MonthRequests.timeline(lines, end), seed);
        var bursts = new ArrayList<PodLogs.Burst>();
        List<ByteBuffer> pushes =
                run.store(
                        Stream.generate(() -> logs.nextPush(bursts::add))
                                .limit(lines / PodLogs.PUSH_LINES));
        long rawBytes = bursts.stream().mapToLong(PodLogs.Burst::bytes).sum();
        var requests = new MonthRequests(bursts, end);

        Path bucket = run.settings().directory().resolve("store");
        try (var store = new DirectoryS3(bucket, Duration.ofMillis(delayMillis))) {
            Map<String, String> variables = variables(run, store, rawBytes);
            run.start(heapOrChartDefault(), variables);
            run.servers().awaitHealthy();
            WorkloadRun.Measurement push =
                    run.sendOnce("push", new LogTenant(run).pushes(pushes), CLIENTS);
            push.row().put("lines_per_s", lines / push.outcome().seconds()).print();
            awaitUploads(run);

            long cacheBytes = bytes(store.blockObjects()) * cachePercent / 100;
            variables.put("LYNSE_STORAGE_SEGMENT_CACHE_SIZE", cacheBytes + "b");
            double indexBytes = metric(run, "lynse_segment_cache_index_bytes");
            store.takeReads();
            Report.Row restart = run.restart(heapOrChartDefault(), variables);
            run.servers().awaitHealthy();
            withReads(restart, store).print();
            describe(run, store)
                    .put("raw_mib", rawBytes / MIB)
                    .put("index_mib", indexBytes / MIB)
                    .put("cache_mib", cacheBytes / MIB)
                    .print();

            List<LoadTarget> targets = run.settings().targets();
            for (MonthRequests.Request request : requests.all()) {
                measure(run, store, requests, request, targets.getFirst());
                measure(run, store, requests, request.repeated(), targets.getLast());
            }
            run.withSizes(run.report().row("sizes")).print();
        }
    }

    /** Scales the block size to the data, so that nearly all lines are in sealed blocks. */
    private static Map<String, String> variables(
            WorkloadRun run, DirectoryS3 store, long rawBytes) {
        int blocks = run.settings().nodes() == 1 ? BLOCKS_OF_ONE_NODE : BLOCKS_OF_A_CLUSTER;
        long blockBytes = Math.min(BLOCK_BYTES_MAX, (long) (SEALED_SHARE * rawBytes / blocks));
        var variables = new HashMap<>(store.environment());
        variables.put("LYNSE_STORAGE_FLUSH_THRESHOLD", blockBytes + "b");
        variables.put(
                "LYNSE_STORAGE_UPLOAD_INTERVAL",
                (long) Math.ceil(run.scaled(UPLOAD_INTERVAL_SECONDS)) + "s");
        return variables;
    }

    private static void awaitUploads(WorkloadRun run) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + UPLOAD_TIMEOUT.toNanos();
        do {
            if (System.nanoTime() > deadline)
                throw new IOException(
                        "the uploads did not end within "
                                + UPLOAD_TIMEOUT.toMinutes()
                                + " minutes");
            Thread.sleep(POLL_INTERVAL);
        } while (metric(run, "lynse_pending_uploads") != 0);
    }

    /** After a restart, all lines are in segments, and every node has a replica of each. */
    private Report.Row describe(WorkloadRun run, DirectoryS3 store) throws IOException {
        List<ObjectInfo> objects = store.blockObjects();
        List<ObjectInfo> summaries =
                objects.stream()
                        .filter(object -> BucketLayout.isBlockSummary(object.key()))
                        .toList();
        long segmentBytes = bytes(objects) - bytes(summaries);
        double allBytes = metric(run, "lynse_stream_stored_bytes") / run.settings().nodes();
        return run.report()
                .row("store")
                .put("lines", lines)
                .put("delay_ms", delayMillis)
                .put("blocks", summaries.size())
                .put("segments", objects.size() - summaries.size())
                .put("segments_mib", segmentBytes / MIB)
                .put("summaries_mib", bytes(summaries) / MIB)
                .put("remote_percent", 100 * segmentBytes / allBytes);
    }

    private void measure(
            WorkloadRun run,
            DirectoryS3 store,
            MonthRequests requests,
            MonthRequests.Request request,
            LoadTarget target)
            throws IOException, InterruptedException {
        store.takeReads();
        CpuMeter cpu = run.cpuMeter();
        long startNanos = System.nanoTime();
        byte[] response = get(target, request.route());
        Report.Row row =
                run.report()
                        .row(request.name())
                        .put("ms", (System.nanoTime() - startNanos) / 1e6)
                        .put("server_cpu_s", run.serverSeconds(cpu));
        // Read-ahead that the query no longer needs can end after the response.
        Thread.sleep(READ_AHEAD_PAUSE.plusMillis(delayMillis));
        withReads(row, store).print();
        try {
            requests.verify(request, response);
        } catch (IOException | JacksonException wrong) {
            run.fail(request.name() + ": wrong answer: " + IoErrors.describe(wrong));
        }
    }

    private static Report.Row withReads(Report.Row row, DirectoryS3 store) {
        DirectoryS3.BlockReads reads = store.takeReads();
        return row.put("gets", reads.gets())
                .put("downloaded_mib", reads.bytes() / MIB)
                .put("round_trips", reads.roundTrips());
    }

    private static long bytes(List<ObjectInfo> objects) {
        return objects.stream().mapToLong(ObjectInfo::bytes).sum();
    }

    /** Returns the sum of a metric's series on all nodes. */
    private static double metric(WorkloadRun run, String name) throws IOException {
        double sum = 0;
        for (LoadTarget target : run.settings().targets()) {
            sum +=
                    new String(get(target, "/metrics"), StandardCharsets.UTF_8)
                            .lines()
                            .filter(line ->
                                    line.startsWith(name + " ") || line.startsWith(name + "{"))
                            .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ", "")))
                            .sum();
        }
        return sum;
    }

    private static byte[] get(LoadTarget target, String route) throws IOException {
        return HttpConnection.calls("GET", List.of(route), "", (_, _) -> {}).sendFirst(target);
    }
}
