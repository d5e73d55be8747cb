package io.lynse.tests.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures the cost of replication, the recovery time, the stability under load, and the cost and
 * growth of equal nodes, and compares them with their targets. {@code -Dlynse.parts=ingest,layout}
 * selects benchmarks. The module's README lists their options. The targets assume an otherwise idle
 * machine; ratios are somewhat less sensitive to other load.
 */
class CostsRun {

    private static final Map<String, Benchmark> BENCHMARKS = new LinkedHashMap<>();

    static {
        BENCHMARKS.put("ingest", new IngestBenchmark());
        BENCHMARKS.put("catch-up", new CatchUpCost());
        BENCHMARKS.put("pressure", new OverloadBenchmark());
        BENCHMARKS.put("layout", new LayoutBenchmark());
        BENCHMARKS.put("capacity", new CapacityBenchmark());
        BENCHMARKS.put("delay", new NetworkDelayBenchmark());
        BENCHMARKS.put("reshard", new ReshardingBenchmark());
    }

    @Test
    void replicationMeetsItsTargets() throws Exception {
        List<String> chosen =
                List.of(
                        System.getProperty("lynse.parts", String.join(",", BENCHMARKS.keySet()))
                                .split(","));
        assertThat(BENCHMARKS.keySet()).as("-Dlynse.parts").containsAll(chosen);
        Path directory = Repository.freshDirectory("costs");
        var measurements = new ArrayList<Measurement>();
        for (var benchmark : BENCHMARKS.entrySet()) {
            if (!chosen.contains(benchmark.getKey())) continue;
            long start = System.nanoTime();
            List<Measurement> results =
                    measure(benchmark.getValue(), directory.resolve(benchmark.getKey()));
            System.out.printf(
                    Locale.ROOT,
                    "%n| %s, %.0f s | measured | target |%n|---|---|---|%n",
                    benchmark.getKey(),
                    (System.nanoTime() - start) / 1e9);
            results.forEach(System.out::println);
            measurements.addAll(results);
        }
        List<Measurement> failed =
                measurements.stream().filter(measurement -> !measurement.passes()).toList();
        System.out.printf(
                "%n%d passed, %d failed%n",
                measurements.stream().filter(Measurement::hasTarget).count() - failed.size(),
                failed.size());
        assertThat(failed).isEmpty();
    }

    /** Records an aborted benchmark as failed, so that the remaining ones still run. */
    private static List<Measurement> measure(Benchmark benchmark, Path directory)
            throws InterruptedException {
        try {
            return benchmark.measure(directory);
        } catch (IOException | RuntimeException | AssertionError failure) {
            failure.printStackTrace(System.out);
            return List.of(Measurement.atMost(0, "aborted: " + failure.getMessage(), 1, ""));
        }
    }
}
