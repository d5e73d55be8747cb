package io.lynse.bench;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Measures memory and disk usage. */
final class Space {

    private static final double MB = 1e6;

    private Space() {}

    static void measure(BenchNode node, int rows, Figures figures) {
        figures.put(BenchFigure.DISK_BYTES_PER_ROW, (double) fileBytes(node.directory().resolve("collections")) / rows);
        figures.put(BenchFigure.LOG_MB, fileBytes(node.directory().resolve("log")) / MB);
        System.gc();
        figures.put(BenchFigure.HEAP_MB, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MB);
        figures.put(BenchFigure.OFF_HEAP_COPIES_MB, node.engine().health().copyBytes() / MB);
        long buffers = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct")).mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        figures.put(BenchFigure.OFF_HEAP_BUFFERS_MB, buffers / MB);
        residentBytes(figures);
    }

    private static void residentBytes(Figures figures) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            lines.filter(line -> line.startsWith("VmRSS:")).findFirst()
                    .ifPresent(line -> figures.put(BenchFigure.RSS_MB, Long.parseLong(line.replaceAll("\\D", "")) * 1024 / MB));
        } catch (IOException notLinux) {
            // The resident set size is not reported on this platform.
        }
    }

    private static long fileBytes(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException failure) {
            throw new BenchFailed("cannot read " + folder + ": " + failure.getMessage(), failure);
        }
    }
}
