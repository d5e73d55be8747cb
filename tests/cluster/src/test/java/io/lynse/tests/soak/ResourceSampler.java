package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures the resources of the node that is never killed, and the size of all data directories and
 * of the bucket. Appends each sample to {@code samples.csv}. Requires Linux.
 */
final class ResourceSampler {
    private static final long MIB = 1 << 20;

    /**
     * One measured quantity.
     *
     * @param tolerance see {@link Trend#levelsOff}
     */
    private record Series(String name, long tolerance, Callable<Long> gauge, List<Long> samples) {}

    private final List<Series> series = new ArrayList<>();
    private final Node survivor;
    private final Path file;
    private final Path histograms;
    private final long startNanos = System.nanoTime();

    ResourceSampler(EqualCluster cluster, Node survivor, Path bucket, int groups)
            throws IOException {
        this.survivor = survivor;
        file = cluster.directory().resolve("samples.csv");
        histograms = Files.createDirectories(cluster.directory().resolve("heap"));
        Path process = Path.of("/proc", Long.toString(survivor.pid()));
        add("threads", 2, () -> countEntries(process.resolve("task")));
        add("open_files", 4, () -> countEntries(process.resolve("fd")));
        // A segment has about ten files, and the number of segments varies between merges.
        add("mapped_files", 30L * groups, () -> countMappedFiles(process.resolve("maps")));
        add(
                "metric_series",
                10,
                () ->
                        survivor.api()
                                .get("/metrics")
                                .orFail("/metrics")
                                .text()
                                .lines()
                                .filter(line -> !line.startsWith("#"))
                                .count());
        // The cache of the Raft log and each group's deduplication table take hours to fill.
        add("live_heap_bytes", (2 + groups) * MIB, this::measureLiveHeap);
        add("resident_bytes", 32 * MIB, survivor::residentBytes);
        for (Node node : cluster.nodes())
            add(node.name() + "_disk_bytes", 2 * MIB * groups, () -> sizeOf(node.dataDirectory()));
        add("bucket_bytes", 2 * MIB * groups, () -> sizeOf(bucket));
        Files.writeString(
                file,
                series.stream()
                        .map(Series::name)
                        .collect(Collectors.joining(",", "seconds,", "\n")));
    }

    private void add(String name, long tolerance, Callable<Long> gauge) {
        series.add(new Series(name, tolerance, gauge, new ArrayList<>()));
    }

    void sample() throws Exception {
        var line = new StringBuilder().append(elapsedSeconds());
        for (Series each : series) {
            each.samples().add(each.gauge().call());
            line.append(',').append(each.samples().getLast());
        }
        Files.writeString(file, line.append('\n'), StandardOpenOption.APPEND);
    }

    /** Prints the trend of each resource, and returns the resources that do not level off. */
    List<String> reportGrowth() {
        var growing = new ArrayList<String>();
        for (Series each : series) {
            Trend trend = Trend.of(each.samples());
            String description = each.name() + ": " + trend;
            System.out.println(description);
            if (!trend.levelsOff(each.tolerance())) growing.add(description);
        }
        return growing;
    }

    private long elapsedSeconds() {
        return Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    }

    /** Saves a class histogram, which follows a full collection, and returns its total. */
    private long measureLiveHeap() throws IOException, InterruptedException {
        Path histogram = histograms.resolve("%05d.log".formatted(elapsedSeconds()));
        Process jcmd =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                                Long.toString(survivor.pid()),
                                "GC.class_histogram")
                        .redirectErrorStream(true)
                        .redirectOutput(histogram.toFile())
                        .start();
        try {
            assertThat(jcmd.waitFor(RetryingClient.TIMEOUT)).as("jcmd has ended").isTrue();
        } finally {
            jcmd.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(histogram);
        assertThat(lines.getLast()).as("the last line of %s", histogram).startsWith("Total");
        // A collector can cover dead space with filler objects instead of compacting it.
        return bytesOf(lines.getLast())
                - lines.stream()
                        .filter(line -> line.contains("jdk.internal.vm.Filler"))
                        .mapToLong(ResourceSampler::bytesOf)
                        .sum();
    }

    private static long bytesOf(String histogramLine) {
        return Long.parseLong(histogramLine.strip().split(" +", -1)[2]);
    }

    /** A leaked mapping keeps the space of a deleted file, but has no file descriptor. */
    private long countMappedFiles(Path maps) throws IOException {
        String directory = survivor.dataDirectory().toRealPath().toString();
        return Files.readAllLines(maps).stream().filter(line -> line.contains(directory)).count();
    }

    private static long countEntries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.count();
        }
    }

    /** Returns the size of a directory tree whose files may be deleted concurrently. */
    private static long sizeOf(Path path) throws IOException {
        try {
            if (!Files.isDirectory(path)) return Files.size(path);
            long bytes = 0;
            try (var entries = Files.newDirectoryStream(path)) {
                for (Path entry : entries) bytes += sizeOf(entry);
            }
            return bytes;
        } catch (NoSuchFileException deleted) {
            return 0;
        }
    }
}
