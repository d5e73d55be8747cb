package io.lynse.bench;

import io.lynse.bench.baseline.StockFlat;
import io.lynse.files.FileTrees;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Benchmarks an in-process engine on real embeddings in a scratch directory. */
@Command(
        name = "engine",
        description = {
            "Measures storage and search of one node without HTTP and gRPC: ingest with CPU time by"
                + " stage, exact search compared with a plain memory read and with Lucene's exact"
                + " search, HNSW, single writes, upserts, deletes, reopening, memory and disk. The"
                + " last line of the output is one JSON object;"
                + " docs/internals/benchmark-commands.md explains its keys."
        },
        sortOptions = false)
final class EngineBench implements Callable<Integer> {

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "directory with base.f16, base.meta.jsonl.gz, queries.f16,"
                            + " queries.meta.jsonl.gz and queries.gt100.i32; default:"
                            + " samples/debian-packages")
    private @Nullable Path data;

    @Option(names = "--json", description = "print only the JSON object")
    private boolean json;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "number of measurement rounds, default ${DEFAULT-VALUE}")
    private int rounds;

    @Option(names = "--float16", description = "store two bytes per component instead of four")
    private boolean float16;

    @Option(
            names = "--warm-up",
            description =
                    "first run the warm-up that a node runs after startup, so that the first round"
                            + " is not fully cold")
    private boolean warmUp;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description =
                    "directory for temporary files, on the disk to be measured; the files are "
                            + "deleted at the end; default: the system's temporary directory")
    private @Nullable Path scratch;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (spec == null) {
            throw new IllegalStateException("picocli did not inject the command spec");
        }
        if (rounds < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds must be at least 1");
        }
        PrintWriter progress = spec.commandLine().getErr();
        if (scratch != null) Files.createDirectories(scratch);
        Path directory =
                scratch == null
                        ? Files.createTempDirectory("lynse-bench-")
                        : Files.createTempDirectory(scratch, "lynse-bench-");
        try (var cpu = ThreadCpu.start()) {
            BenchResults results = measure(directory, cpu, progress);
            if (!json) results.print(System.out);
            System.out.println(results.toJson());
            return 0;
        } finally {
            FileTrees.deleteUnchecked(directory);
        }
    }

    private BenchResults measure(Path directory, ThreadCpu cpu, PrintWriter progress)
            throws IOException, InterruptedException {
        var results = new BenchResults();
        Path from = data == null ? sample() : data;
        printProgress(progress, "reading " + from);
        Embeddings embeddings = Embeddings.read(from);
        int rows = embeddings.rows().count();
        results.put(BenchFigure.ROWS, rows);
        results.put(BenchFigure.DIMENSION, embeddings.dimension());
        ElementType elements = float16 ? ElementType.FLOAT16 : ElementType.FLOAT32;
        results.put(BenchFigure.ELEMENT_BYTES, elements.bytes());
        results.put(BenchFigure.CORES, Runtime.getRuntime().availableProcessors());
        results.put(BenchFigure.ROUNDS, rounds);

        var requests = new BenchRequests(embeddings);
        if (warmUp) warmUp(directory.resolve("warm-up"), cpu, progress, results);
        var ingest = new IngestTrial(requests, rows, cpu);
        ingest.run(
                directory.resolve("ingest"),
                embeddings.dimension(),
                elements,
                rounds,
                step -> printProgress(progress, step));
        ingest.report(results);
        try (BenchNode node =
                BenchNode.empty(directory.resolve("engine"), embeddings.dimension(), elements)) {
            node.applyAll(requests.add(0));
            reopen(node, directory.resolve("crashed"), progress, results);
            printProgress(progress, "writing the index for Lucene's exact search");
            try (StockFlat stock = StockFlat.write(directory.resolve("stock"), embeddings.rows());
                    var load = new QueryLoad(node.engine(), embeddings)) {
                printProgress(progress, "exact search, " + rounds + " rounds");
                new FlatTrial(node.engine(), load, stock).run(rounds, results);
                printProgress(progress, "searches with filters");
                var filters = new FilterTrial(node.engine(), embeddings, load);
                filters.measureExact(rounds, results);
                SpaceUsage.measure(node, rows, results);
                printProgress(progress, "building and searching an HNSW graph");
                new HnswTrial(node, load, filters, cpu).run(rounds, results);
            }
            printProgress(progress, "single writes, upserts, deletes");
            new ChangeTrial(node, requests, rows, cpu).run(results);
        }
        return results;
    }

    private static void warmUp(
            Path directory, ThreadCpu cpu, PrintWriter progress, BenchResults results)
            throws InterruptedException {
        printProgress(progress, "warming up when the CPU is idle");
        StageCpu before = cpu.read();
        results.put(BenchFigure.WARM_UP_S, BenchNode.warmUp(directory));
        results.put(BenchFigure.WARM_UP_CPU_S, cpu.read().since(before).productNanos() / 1e9);
    }

    private void reopen(BenchNode node, Path crashed, PrintWriter progress, BenchResults results) {
        printProgress(progress, "reopening");
        node.copyUncommitted(crashed);
        node.engine().checkpoint();
        var open = new Samples();
        for (int round = 0; round < rounds; round++) open.add(node.reopen());
        results.put(BenchFigure.OPEN_MS, open.median());
        long startNanos = System.nanoTime();
        BenchNode replayed = BenchNode.existing(crashed);
        results.put(BenchFigure.REPLAY_MS, (System.nanoTime() - startNanos) / 1e6);
        replayed.close();
        FileTrees.deleteUnchecked(crashed);
    }

    static Path sample() {
        String home = System.getProperty("lynse.home");
        if (home == null) {
            throw new BenchFailedException(
                    "specify the data set with --data, or start the benchmark with bin/lynse bench"
                            + " engine");
        }
        return Path.of(home, "samples/debian-packages");
    }

    private static void printProgress(PrintWriter progress, String step) {
        progress.println(step + " ...");
        progress.flush();
    }
}
