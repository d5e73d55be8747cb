package io.lynse.bench.cluster;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The settings and figures of one measurement, in display order. */
final class StepResult {

    private final String step;
    private final Map<String, Object> values = new LinkedHashMap<>();

    StepResult(String step) {
        this.step = step;
    }

    StepResult put(String key, Object value) {
        values.put(key, value);
        return this;
    }

    StepResult put(String key, double value, int decimals) {
        return put(key, round(value, decimals));
    }

    /** Adds the latency percentiles and the request counts. */
    StepResult putOutcome(LoadRun.Outcome outcome) {
        Histogram micros = outcome.latencyMicros();
        put("p50_ms", micros.getValueAtPercentile(50) / 1e3, 3);
        put("p90_ms", micros.getValueAtPercentile(90) / 1e3, 3);
        put("p99_ms", micros.getValueAtPercentile(99) / 1e3, 3);
        put("p999_ms", micros.getValueAtPercentile(99.9) / 1e3, 3);
        put("max_ms", micros.getMaxValue() / 1e3, 3);
        put("seconds", outcome.seconds(), 2);
        put("requests", outcome.succeeded() + outcome.errors());
        put("errors", outcome.errors());
        String firstError = outcome.firstError();
        return firstError == null ? this : put("first_error", firstError);
    }

    /**
     * Adds the generator's share of all cores, and each server's CPU time per operation.
     *
     * @param operations the number of rows or searches
     */
    StepResult putCpu(CpuMeter cpu, double seconds, long operations) throws IOException {
        int cores = Runtime.getRuntime().availableProcessors();
        put("generator_cpu_percent", 100 * cpu.generatorSeconds() / seconds / cores, 1);
        double[] servers = cpu.serverSeconds();
        if (servers.length == 0 || operations == 0) return this;
        return put(
                "server_cpu_us",
                Arrays.stream(servers)
                        .mapToObj(used -> round(used * 1e6 / operations, 1))
                        .toList());
    }

    Map<String, Object> toJson() {
        var json = new LinkedHashMap<String, Object>();
        json.put("step", step);
        json.putAll(values);
        return json;
    }

    String toText() {
        return values.entrySet().stream()
                .map(String::valueOf)
                .collect(Collectors.joining(" ", step + ": ", ""));
    }

    private static BigDecimal round(double value, int decimals) {
        return BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP);
    }
}
