package io.lynse.bench;

import io.lynse.bench.LogQueryTrial.CheckedQuery;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Benchmarks log ingest and queries on one node, through its HTTP API. */
@Command(
        name = "logs",
        description =
                "Starts one node without a result cache, loads generated JSON events, and measures"
                    + " ingest, disk, memory and six queries. Verifies every answer. The last line"
                    + " of the output is one JSON object; docs/reference/cli.md explains its keys.",
        sortOptions = false)
final class LogsBenchCommand implements Callable<Integer> {

    private static final int CONNECTIONS = 4;
    private static final int WARM_UP_ROUNDS = 5;
    private static final double MB = 1e6;

    /** The input file, the write-ahead log and the segments, with a margin. */
    private static final long SCRATCH_BYTES_PER_EVENT = 700;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "1000000",
            description = "number of events, default ${DEFAULT-VALUE}")
    private int events;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            description = "lz4 or zstd, default ${DEFAULT-VALUE}")
    private String compression = "lz4";

    @Option(
            names = "--storage",
            paramLabel = "KEY=VALUE",
            description =
                    "a key of the node's storage settings, such as s3_bucket=NAME; repeatable")
    private Map<String, String> storage = new LinkedHashMap<>();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "21",
            description = "measured runs of each query, default ${DEFAULT-VALUE}")
    private int rounds;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description =
                    "directory for temporary files, on the disk to be measured; default: the"
                            + " system's temporary directory")
    private @Nullable Path scratch;

    @Option(names = "--json", description = "print only the JSON object")
    private boolean json;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    private final Map<String, Object> results = new LinkedHashMap<>();
    private final StringBuilder table = new StringBuilder();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (events < 1 || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--events and --rounds must be at least 1");
        }
        if (!compression.matches("lz4|zstd")) {
            throw new ParameterException(spec.commandLine(), "--compression must be lz4 or zstd");
        }
        String home = System.getProperty("lynse.home");
        if (home == null)
            throw new BenchFailedException("start this benchmark with bin/lynse bench logs");
        Path directory =
                scratch == null
                        ? Files.createTempDirectory("lynse-bench-")
                        : Files.createTempDirectory(
                                Files.createDirectories(scratch), "lynse-bench-");
        // The hook also runs on Ctrl-C and SIGTERM.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(directory), "bench-cleanup"));
        if (Files.getFileStore(directory).getUsableSpace() < events * SCRATCH_BYTES_PER_EVENT) {
            throw new BenchFailedException(
                    "%d events need %.0f MB in %s. Choose another disk with --scratch."
                            .formatted(
                                    events,
                                    events * SCRATCH_BYTES_PER_EVENT / MB,
                                    directory.getParent()));
        }
        measure(Path.of(home, "bin/lynse"), directory);
        if (!json) System.out.println("\n" + table);
        System.out.println(JsonMapper.shared().writeValueAsString(results));
        return 0;
    }

    private void measure(Path launcher, Path directory) throws IOException, InterruptedException {
        results.put("benchmark", "logs");
        results.put("jdk", System.getProperty("java.version"));
        results.put("compression", compression);
        report("cores", Runtime.getRuntime().availableProcessors(), 0, "cores");
        report("events", events, 0, "events");
        printProgress("generating " + events + " events");
        var generated = new GeneratedEvents(events);
        var input = EventBatchFile.write(directory.resolve("events.ndjson"), generated);
        report("input_mb", input.bytes() / MB, 1, "MB of input");
        printProgress("starting a node");
        try (var server = BenchServer.start(launcher, directory, compression, storage)) {
            server.awaitReady();
            try {
                printProgress("ingesting");
                report(
                        "ingest_events_per_s",
                        events / ingestSeconds(server, input),
                        0,
                        "events per second, until searchable");
                for (LogQueryTrial trial : LogQueryTrial.all(generated)) {
                    printProgress(trial.description());
                    report(
                            trial.key(),
                            medianMillis(server, trial),
                            2,
                            "ms, median: " + trial.description());
                }
            } catch (IOException failure) {
                throw server.failure("a request failed: " + failure);
            }
            server.peakResidentBytes()
                    .ifPresent(
                            bytes ->
                                    report(
                                            "peak_rss_mb",
                                            bytes / MB,
                                            0,
                                            "MB of peak resident memory of the node"));
            printProgress("stopping the node, which writes a checkpoint");
            server.shutDown();
        }
        long walBytes = SpaceUsage.fileBytes(directory.resolve("data/log"));
        long allBytes = SpaceUsage.fileBytes(directory.resolve("data"));
        report("segments_mb", (allBytes - walBytes) / MB, 1, "MB of segments after a checkpoint");
        report("wal_mb", walBytes / MB, 1, "MB of write-ahead log after a checkpoint");
    }

    private double ingestSeconds(BenchServer server, EventBatchFile input)
            throws IOException, InterruptedException {
        var next = new AtomicInteger();
        Callable<Boolean> connection =
                () -> {
                    for (int i = next.getAndIncrement();
                            i < input.batches();
                            i = next.getAndIncrement()) {
                        server.ingest(input.read(i), "batch-" + i);
                    }
                    return true;
                };
        long startNanos = System.nanoTime();
        try (var threads = Executors.newFixedThreadPool(CONNECTIONS)) {
            for (Future<Boolean> done :
                    threads.invokeAll(Collections.nCopies(CONNECTIONS, connection))) {
                done.get();
            }
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof BenchFailedException expected) throw expected;
            throw new IOException(failure.getCause());
        }
        verifiedMillis(server, LogQueryTrial.count("*", events));
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private double medianMillis(BenchServer server, LogQueryTrial trial) throws IOException {
        var samples = new Samples();
        for (int round = 0; round < WARM_UP_ROUNDS + rounds; round++) {
            double millis = verifiedMillis(server, trial.rounds().apply(round));
            if (round >= WARM_UP_ROUNDS) samples.add(millis);
        }
        return samples.median();
    }

    private static double verifiedMillis(BenchServer server, CheckedQuery query)
            throws IOException {
        long startNanos = System.nanoTime();
        JsonNode data = server.query(query.text());
        double millis = (System.nanoTime() - startNanos) / 1e6;
        if (!query.isCorrect().test(data)) {
            throw new BenchFailedException(
                    "wrong answer to '%s': %.1000s".formatted(query.text(), data));
        }
        return millis;
    }

    private void report(String key, double value, int decimals, String description) {
        results.put(key, BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP));
        table.append(
                String.format(Locale.ROOT, "%,14." + decimals + "f  %s%n", value, description));
    }

    private void printProgress(String step) {
        spec.commandLine().getErr().println(step + " ...");
    }

    private static void cleanUp(Path directory) {
        for (ProcessHandle node : ProcessHandle.current().children().toList()) {
            node.destroyForcibly();
            node.onExit().join();
        }
        BenchNode.delete(directory);
    }
}
