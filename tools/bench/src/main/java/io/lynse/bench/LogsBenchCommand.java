package io.lynse.bench;

import io.lynse.bench.LogQueryTrial.CheckedQuery;
import io.lynse.error.IoErrors;
import io.lynse.files.FileTrees;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Benchmarks log ingest and queries on Lynse or on VictoriaLogs, through HTTP. */
@Command(
        name = "logs",
        description =
                "Starts one node without a result cache, loads generated JSON events, and measures"
                    + " ingest, disk, memory and eight queries. Verifies every answer. The last"
                    + " line of the output is one JSON object; docs/internals/benchmark-commands.md"
                    + " explains its keys.",
        sortOptions = false)
final class LogsBenchCommand implements Callable<Integer> {

    private static final int CONNECTIONS = 4;
    private static final int FIRST_ROUNDS = 5;
    private static final Duration WARM_UP_PER_QUERY = Duration.ofSeconds(2);
    private static final double MB = 1e6;

    /** The input file, the write-ahead log and the segments, with a margin. */
    private static final long SCRATCH_BYTES_PER_EVENT = 700;

    /** A larger input is stored compressed, so that reading it takes little of the disk's time. */
    private static final int PLAIN_INPUT_EVENTS_MAX = 10_000_000;

    /** With a compressed input file. At that size, the node trims its log during the load. */
    private static final long COMPRESSED_SCRATCH_BYTES_PER_EVENT = 300;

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
            names = "--nodes",
            paramLabel = "N",
            description =
                    "1 for a single node, or 3 to 10 for equal nodes, default ${DEFAULT-VALUE}")
    private int nodes = 1;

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
            names = "--warm",
            description =
                    "also measure each query after repeating it for 2 s, and a second load of the"
                            + " events")
    private boolean warm;

    @Option(
            names = "--remote",
            description =
                    "move the events to the object store, and count the requests and bytes of"
                            + " queries")
    private boolean remote;

    @Option(
            names = "--victorialogs",
            paramLabel = "URL",
            description =
                    "measure the empty VictoriaLogs server at this URL instead of a Lynse node")
    private @Nullable URI victoriaLogs;

    @Option(
            names = "--stream-fields",
            paramLabel = "FIELDS",
            description = "the stream fields of VictoriaLogs, default ${DEFAULT-VALUE}")
    private String streamFields = "service";

    @Option(
            names = "--write-events",
            paramLabel = "FILE",
            description = "write the events to a new file as JSON lines, and measure nothing")
    private @Nullable Path eventsFile;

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
        if (nodes != 1 && (nodes < 3 || nodes > 10 || remote || victoriaLogs != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes must be 1, or 3 to 10 without --remote and --victorialogs");
        }
        if (remote && (warm || victoriaLogs != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--remote cannot be combined with --warm or --victorialogs");
        }
        if (!compression.matches("lz4|zstd")) {
            throw new ParameterException(spec.commandLine(), "--compression must be lz4 or zstd");
        }
        if (victoriaLogs != null
                && (victoriaLogs.getHost() == null
                        || !String.valueOf(victoriaLogs.getScheme()).matches("https?"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--victorialogs must be a URL such as http://127.0.0.1:9428");
        }
        if (eventsFile != null) {
            writeEvents(eventsFile);
            return 0;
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
        long scratchBytes =
                (long) nodes
                        * events
                        * (compressesInput()
                                ? COMPRESSED_SCRATCH_BYTES_PER_EVENT
                                : SCRATCH_BYTES_PER_EVENT);
        if (Files.getFileStore(directory).getUsableSpace() < scratchBytes) {
            throw new BenchFailedException(
                    String.format(
                            Locale.ROOT,
                            "%d events need %.0f MB in %s. Choose another disk with --scratch.",
                            events,
                            scratchBytes / MB,
                            directory.getParent()));
        }
        measure(Path.of(home, "bin/lynse"), directory);
        if (!json) System.out.println("\n" + table);
        System.out.println(JsonMapper.shared().writeValueAsString(results));
        return 0;
    }

    private void writeEvents(Path file) {
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            if (!List.of("--write-events", "--events").contains(option.longestName())) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--write-events cannot be combined with " + option.longestName());
            }
        }
        try {
            EventBatchFile.write(Files.createFile(file), new GeneratedEvents(events), false);
        } catch (IOException failure) {
            throw new BenchFailedException(
                    "cannot create " + file + ": " + IoErrors.describe(failure), failure);
        }
    }

    private boolean compressesInput() {
        return events > PLAIN_INPUT_EVENTS_MAX;
    }

    private void measure(Path launcher, Path directory) throws IOException, InterruptedException {
        results.put("benchmark", "logs");
        results.put("jdk", System.getProperty("java.version"));
        results.put("server", victoriaLogs == null ? "lynse" : "victorialogs");
        if (victoriaLogs == null) results.put("compression", compression);
        report("cores", Runtime.getRuntime().availableProcessors(), 0, "cores");
        report("nodes", nodes, 0, "nodes");
        report("events", events, 0, "events");
        printProgress("generating " + events + " events");
        var generated = new GeneratedEvents(events);
        var input = EventBatchFile.write(directory.resolve("events"), generated, compressesInput());
        report("input_mb", input.bytes() / MB, 1, "MB of input");
        if (remote)
            new RemoteLogsTrial(launcher, directory, compression, storage, this::report)
                    .run(events, generated, input);
        else if (victoriaLogs == null) measureNode(launcher, directory, generated, input);
        else measureVictoriaLogs(victoriaLogs, generated, input);
    }

    private void measureVictoriaLogs(URI url, GeneratedEvents generated, EventBatchFile input)
            throws InterruptedException {
        var server = new VictoriaLogsServer(url, streamFields);
        try {
            if (server.countEvents(0) != 0 || server.countEvents(1) != 0) {
                throw new BenchFailedException(
                        "VictoriaLogs already has events. Start it with an empty"
                                + " -storageDataPath.");
            }
            measureFirstLoad(server, input, VictoriaLogsServer.trials(generated));
            // The background merges of the first load have had the time of the queries to finish.
            report("segments_mb", server.dataBytes() / MB, 1, "MB of compressed events and index");
            if (warm) measureSecondLoad(server, input);
        } catch (IOException failure) {
            throw new BenchFailedException(
                    "a request to VictoriaLogs failed: " + IoErrors.describe(failure), failure);
        }
    }

    private void measureNode(
            Path launcher, Path directory, GeneratedEvents generated, EventBatchFile input)
            throws IOException, InterruptedException {
        printProgress(nodes == 1 ? "starting a node" : "starting " + nodes + " nodes");
        try (var servers = new BenchServers()) {
            BenchServer server = servers.start(nodes, launcher, directory, compression, storage);
            try {
                measureFirstLoad(server, input, LogQueryTrial.all(generated));
                if (warm) measureSecondLoad(server, input);
            } catch (IOException failure) {
                throw server.failure("a request failed: " + IoErrors.describe(failure));
            }
            server.peakResidentBytes()
                    .ifPresent(bytes ->
                            report(
                                    "peak_rss_mb",
                                    bytes / MB,
                                    0,
                                    "MB of peak resident memory of the node"));
            printProgress("stopping the node, which writes a checkpoint");
            server.shutDown();
        }
        long walBytes = walBytes(directory.resolve("data"));
        long allBytes = SpaceUsage.fileBytes(directory.resolve("data"));
        int loads = warm ? 2 : 1;
        report(
                "segments_mb",
                (allBytes - walBytes) / MB / loads,
                1,
                "MB of segments per load, after a checkpoint");
        report("wal_mb", walBytes / MB, 1, "MB of write-ahead log after a checkpoint");
    }

    private long walBytes(Path data) throws IOException {
        if (nodes == 1) return SpaceUsage.fileBytes(data.resolve("log"));
        try (var members = Files.list(data.resolve("members"))) {
            return members.map(member -> member.resolve("log"))
                    .filter(Files::isDirectory)
                    .mapToLong(SpaceUsage::fileBytes)
                    .sum();
        }
    }

    private void measureFirstLoad(
            LogServer server, EventBatchFile input, List<LogQueryTrial> trials)
            throws IOException, InterruptedException {
        printProgress("ingesting");
        report(
                "ingest_events_per_s",
                events / ingestSeconds(server, input, 0),
                0,
                "events per second, until searchable, cold");
        for (LogQueryTrial trial : trials) {
            printProgress(trial.description());
            measureFirstRounds(server, trial);
            report(
                    trial.key(),
                    medianMillis(server, trial, Duration.ZERO),
                    2,
                    "ms, median, cold: " + trial.description());
        }
        if (!warm) return;
        for (LogQueryTrial trial : trials) {
            printProgress(trial.description() + ", warm");
            report(
                    "warm_" + trial.key(),
                    medianMillis(server, trial, WARM_UP_PER_QUERY),
                    2,
                    "ms, median, warm: " + trial.description());
        }
    }

    private void measureFirstRounds(LogServer server, LogQueryTrial trial) throws IOException {
        var millis = new double[FIRST_ROUNDS];
        for (int round = 0; round < FIRST_ROUNDS; round++)
            millis[round] = verifiedMillis(server, trial.rounds().apply(round));
        List<BigDecimal> runs = Arrays.stream(millis).mapToObj(each -> round(each, 2)).toList();
        report("first_" + trial.key(), millis[0], 2, "ms, first run: " + trial.description());
        report(
                "first_five_" + trial.key(),
                Arrays.stream(millis).sum() / FIRST_ROUNDS,
                2,
                "ms, mean of the first five runs " + runs + ": " + trial.description());
        results.put("first_runs_" + trial.key(), runs);
    }

    private void measureSecondLoad(LogServer server, EventBatchFile input)
            throws IOException, InterruptedException {
        printProgress("ingesting, warm");
        report(
                "warm_ingest_events_per_s",
                events / ingestSeconds(server, input, 1),
                0,
                "events per second, until searchable, warm");
    }

    private double ingestSeconds(LogServer server, EventBatchFile input, int load)
            throws IOException, InterruptedException {
        var next = new AtomicInteger();
        Callable<Boolean> connection =
                () -> {
                    for (int i = next.getAndIncrement();
                            i < input.batches();
                            i = next.getAndIncrement()) {
                        server.ingest(load, i, input.read(i));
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
        long stored = server.countEvents(load);
        if (stored != events) {
            throw new BenchFailedException(
                    "the server has %d of %d events. Its retention period must include %s."
                            .formatted(stored, events, GeneratedEvents.DAY));
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private double medianMillis(LogServer server, LogQueryTrial trial, Duration warmUp)
            throws IOException {
        long warmUpEnd = System.nanoTime() + warmUp.toNanos();
        int round = FIRST_ROUNDS;
        while (System.nanoTime() < warmUpEnd) verifiedMillis(server, trial.rounds().apply(round++));
        var samples = new Samples();
        for (int i = 0; i < rounds; i++)
            samples.add(verifiedMillis(server, trial.rounds().apply(round++)));
        return samples.median();
    }

    private static double verifiedMillis(LogServer server, CheckedQuery query) throws IOException {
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
        results.put(key, round(value, decimals));
        table.append(
                String.format(Locale.ROOT, "%,14." + decimals + "f  %s%n", value, description));
    }

    private static BigDecimal round(double value, int decimals) {
        return BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP);
    }

    private void printProgress(String step) {
        spec.commandLine().getErr().println(step + " ...");
    }

    private static void cleanUp(Path directory) {
        for (ProcessHandle node : ProcessHandle.current().children().toList()) {
            node.destroyForcibly();
            node.onExit().join();
        }
        FileTrees.deleteUnchecked(directory);
    }
}
