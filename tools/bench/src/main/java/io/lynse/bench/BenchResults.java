package io.lynse.bench;

import io.lynse.memory.MemoryPlan;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The values measured so far. A metric that was not measured is omitted from the table and is null
 * in the JSON object, which always has every key.
 */
final class BenchResults {

    private final Map<BenchFigure, Double> values = new EnumMap<>(BenchFigure.class);

    void put(BenchFigure metric, double value) {
        values.put(metric, value);
    }

    double get(BenchFigure metric) {
        Double value = values.get(metric);
        if (value == null) throw new IllegalStateException(metric + " is not measured yet");
        return value;
    }

    /** Returns the results as one JSON object on one line. */
    String toJson() {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("benchmark", "engine");
        json.put("jdk", System.getProperty("java.version"));
        json.put("heap_max_mb", MemoryPlan.ofThisProcess().heapBytes() >> 20);
        for (BenchFigure metric : BenchFigure.values()) json.put(metric.key(), rounded(metric));
        return JsonMapper.shared().writeValueAsString(json);
    }

    void print(PrintStream out) {
        for (BenchFigure.Section section : BenchFigure.Section.values()) {
            out.println();
            out.println(section.title());
            boolean any = false;
            for (BenchFigure metric : BenchFigure.values()) {
                Double value = values.get(metric);
                if (metric.section() != section || value == null) continue;
                out.printf(
                        Locale.ROOT,
                        "%,14." + metric.decimals() + "f  %s%n",
                        value,
                        metric.description());
                any = true;
            }
            if (!any) out.println("               not measured");
        }
        out.println();
    }

    private @Nullable Number rounded(BenchFigure metric) {
        Double value = values.get(metric);
        if (value == null) return null;
        BigDecimal rounded =
                BigDecimal.valueOf(value).setScale(metric.decimals(), RoundingMode.HALF_UP);
        return metric.decimals() == 0 ? (Number) rounded.longValueExact() : rounded;
    }
}
