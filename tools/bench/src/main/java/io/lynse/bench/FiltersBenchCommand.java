package io.lynse.bench;

import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.files.FileTrees;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.FilterTerm.Comparison;
import io.lynse.model.filter.Operand;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Benchmarks selective filters and the cost of field indexes, on generated rows. */
@Command(
        name = "filters",
        description = {
            "Compares an exact search with searches whose filters are used for the first time and"
                    + " match 0.02 %% of the rows, and measures the cost of indexing fields. The"
                    + " output is one JSON object."
        },
        sortOptions = false)
final class FiltersBenchCommand implements Callable<Integer> {

    private static final int DIMENSION = 384;
    private static final int TENANTS = 5_000;
    private static final int BATCHES_PER_STEP = 50;
    private static final int WARM_UP_FILTERS = 2_000;
    private static final int MEASURED_FILTERS = 500;
    private static final int UNFILTERED_SEARCHES = 100;

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--rows",
            paramLabel = "N",
            defaultValue = "610000",
            description = "number of rows, default ${DEFAULT-VALUE}")
    private int rows;

    @Option(
            names = "--scratch",
            paramLabel = "DIR",
            description =
                    "directory for temporary files; default: the system's temporary directory")
    private @Nullable Path scratch;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    private final SplittableRandom random = new SplittableRandom(1);

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rows < TENANTS) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--rows must be at least " + TENANTS);
        }
        Path directory =
                scratch == null
                        ? Files.createTempDirectory("lynse-bench-")
                        : Files.createTempDirectory(
                                Files.createDirectories(scratch), "lynse-bench-");
        try (BenchNode node = BenchNode.empty(directory, DIMENSION, ElementType.FLOAT32)) {
            System.out.println(toJson(measure(node)));
            return 0;
        } finally {
            FileTrees.deleteUnchecked(directory);
        }
    }

    private Map<String, Double> measure(BenchNode node) throws InterruptedException {
        var results = new LinkedHashMap<String, Double>();
        double ingestSeconds = load(node);
        node.engine().checkpoint();
        double firstMillis = filteredMillis(node, TENANTS - 1);
        filteredMillis(node, TENANTS - 2);
        node.awaitIndexes();
        double indexSeconds = indexCpuSeconds();
        results.put("ingest_s", ingestSeconds);
        results.put("index_cpu_s", indexSeconds);
        results.put("index_cost_percent", 100 * indexSeconds / (ingestSeconds + indexSeconds));
        results.put("index_mb", indexBytes(node) / 1e6);
        results.put("first_filter_ms", firstMillis);

        while (node.engine().scanCost(BenchNode.COLLECTION).waiting() > 0) Thread.sleep(50);
        var unfiltered = new Samples();
        for (int i = -UNFILTERED_SEARCHES; i < UNFILTERED_SEARCHES; i++) {
            var query = new Query(vector(), QueryLoad.OPTIONS);
            double seconds =
                    QueryLoad.seconds(() -> node.engine().search(BenchNode.COLLECTION, query));
            if (i >= 0) unfiltered.add(seconds * 1e3);
        }
        var filtered = new Samples();
        for (int tenant = 0; tenant < WARM_UP_FILTERS + MEASURED_FILTERS; tenant++) {
            double millis = filteredMillis(node, tenant);
            if (tenant >= WARM_UP_FILTERS) filtered.add(millis);
        }
        results.put("unfiltered_ms", unfiltered.median());
        results.put("new_filter_ms", filtered.median());
        results.put("new_filter_p99_ms", filtered.percentile(99));
        results.put("new_filter_ratio", filtered.median() / unfiltered.median());
        return results;
    }

    /** Writes all rows and returns the seconds that this took, without generating the rows. */
    private double load(BenchNode node) {
        double seconds = 0;
        var entries = new ArrayList<EncodedEntry>();
        for (long from = 0; from < rows; from += BenchRequests.BATCH) {
            entries.add(batch(from, (int) Math.min(BenchRequests.BATCH, rows - from)));
            if (entries.size() == BATCHES_PER_STEP || from + BenchRequests.BATCH >= rows) {
                seconds += QueryLoad.seconds(() -> node.applyAll(entries));
                entries.clear();
            }
        }
        return seconds;
    }

    private EncodedEntry batch(long from, int count) {
        var vectors = new float[count][];
        var fields = new ArrayList<@Nullable Fields>();
        for (int i = 0; i < count; i++) {
            vectors[i] = vector();
            fields.add(
                    Fields.of(
                            Map.of(
                                    "tenant", (from + i) % TENANTS,
                                    "price", random.nextInt(100_000) / 100.0,
                                    "active", random.nextBoolean(),
                                    "tags", List.of("t" + random.nextInt(100), "all"),
                                    "meta", Map.of("source", "s" + random.nextInt(20)))));
        }
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(vectors),
                        Ids.range(from, count),
                        FieldBlock.of(fields));
        byte[] writeId = ByteBuffer.allocate(2 * Long.BYTES).putLong(1).putLong(from).array();
        return EncodedEntry.of(
                EntryType.WRITE_ROWS,
                Wire.writeRows(BenchNode.COLLECTION, batch, from + 1, writeId));
    }

    private float[] vector() {
        var vector = new float[DIMENSION];
        for (int i = 0; i < DIMENSION; i++) vector[i] = random.nextFloat() - 0.5f;
        return vector;
    }

    private double filteredMillis(BenchNode node, int tenant) {
        FilterTerm where =
                FilterTerm.compare(Operand.field("tenant"), Comparison.EQUAL, Operand.of(tenant));
        var query = new Query(vector(), QueryLoad.OPTIONS.where(where.toCondition()));
        long startNanos = System.nanoTime();
        int hits = node.engine().search(BenchNode.COLLECTION, query).ids().size();
        double millis = (System.nanoTime() - startNanos) / 1e6;
        int expected = Math.min(QueryLoad.K, Math.ceilDiv(rows - tenant, TENANTS));
        if (hits != expected) {
            throw new BenchFailedException(
                    "tenant " + tenant + " has " + hits + " hits instead of " + expected);
        }
        return millis;
    }

    /** Returns the size of the index files, and of the small segments' indexes on the heap. */
    private static long indexBytes(BenchNode node) {
        long heapBytes =
                Objects.requireNonNull(node.engine().health().indexMemory().get("field_index"))
                        .bytes();
        return heapBytes + indexFileBytes(node.directory().toFile());
    }

    /** Unlike {@link Files#walk}, this tolerates a merge that deletes files. */
    private static long indexFileBytes(File file) {
        File[] children = file.listFiles();
        if (children != null)
            return Stream.of(children).mapToLong(FiltersBenchCommand::indexFileBytes).sum();
        return file.getName().endsWith(SidecarDirectory.INDEX_SUFFIX) ? file.length() : 0;
    }

    private static double indexCpuSeconds() {
        return Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> thread.getName().matches("lynse-(segment|field)-index.*"))
                        .mapToLong(Thread::threadId)
                        .map(ManagementFactory.getThreadMXBean()::getThreadCpuTime)
                        .sum()
                / 1e9;
    }

    private String toJson(Map<String, Double> results) {
        return results.entrySet().stream()
                .map(each ->
                        String.format(Locale.ROOT, "\"%s\":%.3f", each.getKey(), each.getValue()))
                .collect(Collectors.joining(",", "{\"rows\":" + rows + ",", "}"));
    }
}
