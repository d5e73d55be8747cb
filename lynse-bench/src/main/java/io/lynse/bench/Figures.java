package io.lynse.bench;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** The values measured so far. A metric that was not measured is omitted from the table and is null in the JSON object, which always has every key. */
final class Figures {

    private final Map<BenchFigure, Double> values = new EnumMap<>(BenchFigure.class);

    void put(BenchFigure figure, double value) {
        values.put(figure, value);
    }

    double get(BenchFigure figure) {
        Double value = values.get(figure);
        if (value == null) throw new IllegalStateException(figure + " is not measured yet");
        return value;
    }

    /** Returns the results as one JSON object on one line. */
    String toJson() {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("benchmark", "engine");
        json.put("jdk", System.getProperty("java.version"));
        json.put("heap_max_mb", Runtime.getRuntime().maxMemory() >> 20);
        for (BenchFigure figure : BenchFigure.values()) json.put(figure.key(), rounded(figure));
        return JsonMapper.shared().writeValueAsString(json);
    }

    void print(PrintStream out) {
        for (BenchFigure.Section section : BenchFigure.Section.values()) {
            out.println();
            out.println(section.title());
            boolean any = false;
            for (BenchFigure figure : BenchFigure.values()) {
                Double value = values.get(figure);
                if (figure.section() != section || value == null) continue;
                out.printf(Locale.ROOT, "%,14." + figure.decimals() + "f  %s%n", value, figure.meaning());
                any = true;
            }
            if (!any) out.println("               not measured");
        }
        out.println();
    }

    private @Nullable Number rounded(BenchFigure figure) {
        Double value = values.get(figure);
        if (value == null) return null;
        BigDecimal rounded = BigDecimal.valueOf(value).setScale(figure.decimals(), RoundingMode.HALF_UP);
        return figure.decimals() == 0 ? (Number) rounded.longValueExact() : rounded;
    }
}
