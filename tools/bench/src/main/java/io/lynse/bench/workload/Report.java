package io.lynse.bench.workload;

import io.lynse.bench.Samples;

import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints a table row for each measurement as it ends, and keeps the rows for the JSON result. */
final class Report {

    private static final List<String> COLUMNS =
            List.of("per_s", "p50_ms", "p99_ms", "server_cpu_ms", "client_cpu_ms");
    private static final List<String> JSON_ONLY =
            List.of("name", "requests", "window_s", "max_ms", "client_collections");
    private static final MathContext PRECISION = new MathContext(4);

    private final PrintWriter table;
    private final List<Map<String, Object>> rows = new ArrayList<>();

    Report(PrintWriter table) {
        this.table = table;
    }

    Row row(String name) {
        return new Row().put("name", name);
    }

    List<Map<String, Object>> rows() {
        return rows;
    }

    private void printLine(Object name, Function<String, Object> cells, String rest) {
        var line = new StringBuilder("%-44s".formatted(name));
        for (String column : COLUMNS)
            line.append(("%" + (column.length() + 3) + "s").formatted(cells.apply(column)));
        table.println((line + rest).stripTrailing());
        table.flush();
    }

    /** The figures of one measurement, in display order. */
    final class Row {
        private final Map<String, Object> values = new LinkedHashMap<>();

        /**
         * Adds a figure. A {@code double} is rounded, and omitted if it is NaN, which means "not
         * measured".
         */
        Row put(String key, Object value) {
            if (!(value instanceof Double number)) {
                values.put(key, value);
            } else if (Double.isFinite(number)) {
                values.put(
                        key,
                        new BigDecimal(
                                BigDecimal.valueOf(number).round(PRECISION).toPlainString()));
            }
            return this;
        }

        /** Adds the rate and the latencies of a measurement. */
        Row putWindow(Samples millis, double seconds) {
            return put("requests", millis.size())
                    .put("window_s", seconds)
                    .put("per_s", millis.size() / seconds)
                    .put("p50_ms", millis.median())
                    .put("p99_ms", millis.percentile(99))
                    .put("max_ms", millis.percentile(100));
        }

        void print() {
            if (rows.isEmpty()) printLine("measurement", column -> column, "");
            rows.add(values);
            String rest =
                    values.entrySet().stream()
                            .filter(value ->
                                    !COLUMNS.contains(value.getKey())
                                            && !JSON_ONLY.contains(value.getKey()))
                            .map(value -> "  " + value)
                            .collect(Collectors.joining());
            Object name = values.getOrDefault("name", "");
            if (values.containsKey("per_s")) {
                printLine(name, column -> values.getOrDefault(column, ""), rest);
            } else {
                table.println("%-44s%s".formatted(name, rest));
                table.flush();
            }
        }
    }
}
