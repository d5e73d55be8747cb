package io.lynse.bench;

import io.lynse.error.IoErrors;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.ObjectName;

/** Measures memory and disk usage. */
final class SpaceUsage {

    private static final double MB = 1e6;

    private SpaceUsage() {}

    /** The launcher makes {@code System.gc} concurrent, which would leave garbage in the heap. */
    private static void collectFully() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException failure) {
            throw new IllegalStateException("cannot run a full collection", failure);
        }
    }

    static void measure(BenchNode node, int rows, BenchResults results) {
        results.put(
                BenchFigure.DISK_BYTES_PER_ROW,
                (double) fileBytes(node.directory().resolve("collections")) / rows);
        results.put(BenchFigure.LOG_MB, fileBytes(node.directory().resolve("log")) / MB);
        collectFully();
        results.put(
                BenchFigure.HEAP_MB,
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MB);
        results.put(BenchFigure.OFF_HEAP_COPIES_MB, node.engine().health().quantizedBytes() / MB);
        long buffers =
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
        results.put(BenchFigure.OFF_HEAP_BUFFERS_MB, buffers / MB);
        measureResidentSize(results);
    }

    private static void measureResidentSize(BenchResults results) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            lines.filter(line -> line.startsWith("VmRSS:"))
                    .findFirst()
                    .ifPresent(line ->
                            results.put(
                                    BenchFigure.RSS_MB,
                                    Long.parseLong(line.replaceAll("\\D", "")) * 1024 / MB));
        } catch (IOException notLinux) {
            // The resident set size is not reported on this platform.
        }
    }

    static long fileBytes(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException failure) {
            throw new BenchFailedException(
                    "cannot read " + directory + ": " + IoErrors.describe(failure), failure);
        }
    }
}
