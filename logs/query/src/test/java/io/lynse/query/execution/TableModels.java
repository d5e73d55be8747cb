package io.lynse.query.execution;

import static io.lynse.query.execution.CorrelationModels.inOrder;
import static io.lynse.query.execution.CorrelationModels.ordered;
import static io.lynse.query.execution.NaiveTable.set;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.execution.CommandModels.Model;
import io.lynse.query.execution.NaiveAggregates.Rounded;
import io.lynse.query.execution.NaiveValues.UnspecifiedResult;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Models of the commands that reshape a table, or read its earlier rows. */
final class TableModels {
    private TableModels() {}

    static List<Model> all() {
        return List.of(
                new Model("chart", TableModels::chart),
                new Model("xyseries", TableModels::xySeries),
                new Model("untable", TableModels::untable),
                new Model("transpose", TableModels::transpose),
                new Model("addcoltotals", TableModels::columnTotals),
                new Model("makeresults", TableModels::makeResults),
                new Model("accum", TableModels::accumulate),
                new Model("delta", query -> lag(query, "delta")),
                new Model("autoregress", query -> lag(query, "autoregress")),
                new Model("filldown", TableModels::fillDown));
    }

    /** Copies random fields to new ones, so that a model knows the names. */
    private static void copy(RandomQuery query, String... targets) {
        for (String target : targets) {
            String source = query.generator.field();
            query.update(
                    "eval " + target + " = " + source, row -> set(row, target, row.get(source)));
        }
    }

    private static void reshaped(RandomQuery query, String... readable) {
        query.aggregated(List.of(readable), List.of(), List.of());
        query.columns = null;
    }

    private static void chart(RandomQuery query) {
        copy(query, "cx", "cy", "cv");
        String function = query.generator.pick("count", "dc", "max", "avg");
        boolean isCount = function.equals("count") || function.equals("dc");
        int limit = query.random.nextInt(4);
        boolean usesOther = query.random.nextBoolean();
        boolean usesNull = query.random.nextBoolean();
        query.add(
                "chart limit=%d %s(cv) %s useother=%s usenull=%s"
                        .formatted(
                                limit,
                                function,
                                query.generator.pick("over cx by cy", "by cx, cy", "by cx cy"),
                                usesOther,
                                usesNull),
                input -> {
                    requireDistinctColumns(input);
                    NaiveTable table = input.filter(row -> row.containsKey("cx"));
                    List<String> kept = bestSeries(table, function, limit);
                    table =
                            table.update(row -> {
                                Object y = row.get("cy");
                                String name = usesNull ? "NULL" : null;
                                if (y != null) name = NaiveValues.text(y);
                                if (y != null && !kept.contains(name))
                                    name = usesOther ? "OTHER" : null;
                                set(row, "cy", name);
                            });
                    table = table.filter(row -> row.containsKey("cy"));
                    var rows = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group : table.groups(List.of("cx"))) {
                        Map<String, Object> row = group.keys(List.of("cx"));
                        // The type of a key is that of the first series.
                        row.put("cx", anyTypeOf(row.get("cx"), input, "cx"));
                        if (isCount) table.values("cy").forEach(name -> row.put((String) name, 0L));
                        for (NaiveTable cell : group.groups(List.of("cy"))) {
                            String name = (String) cell.values("cy").getFirst();
                            set(row, name, NaiveAggregates.compute(function, "cv", cell));
                        }
                        rows.add(row);
                    }
                    return NaiveTable.unordered(rows).sort(NaiveTable.order("cx", false));
                });
        reshaped(query, "cx");
    }

    /** After untable or transpose, a series can have the name of the first column. */
    private static void requireDistinctColumns(NaiveTable table) {
        if (table.values("cy").contains("cx")) throw new UnspecifiedResult();
    }

    private static Object anyTypeOf(@Nullable Object value, NaiveTable table, String field) {
        String text = NaiveValues.text(Objects.requireNonNull(value));
        return NaiveValues.representative(
                table.values(field).stream()
                        .filter(v -> NaiveValues.text(v).equals(text))
                        .toList());
    }

    private static List<String> bestSeries(NaiveTable table, String function, int limit) {
        var scores = new HashMap<String, Double>();
        for (NaiveTable cell : table.filter(r -> r.containsKey("cy")).groups(List.of("cx", "cy"))) {
            Object value = NaiveAggregates.compute(function, "cv", cell);
            Number number = value instanceof Rounded r ? r.value() : NaiveValues.number(value);
            String name = NaiveValues.text(cell.values("cy").getFirst());
            scores.merge(name, number == null ? 0 : number.doubleValue(), Double::sum);
        }
        var names = new ArrayList<>(scores.keySet());
        if (limit == 0 || names.size() <= limit) return names;
        ToDoubleFunction<String> score = name -> scores.getOrDefault(name, 0.0);
        names.sort(
                Comparator.comparingDouble(score)
                        .reversed()
                        .thenComparing((a, b) -> NaiveValues.sortOrder(a, b, false))
                        .thenComparing(Comparator.naturalOrder()));
        double last = score.applyAsDouble(names.get(limit - 1));
        double gap = last - score.applyAsDouble(names.get(limit));
        boolean isExact = function.equals("count") || function.equals("dc");
        if (!isExact && gap <= 1e-6 * (1 + Math.abs(last))) throw new UnspecifiedResult();
        return names.subList(0, limit);
    }

    private static void xySeries(RandomQuery query) {
        copy(query, "cx", "cy", "cv");
        query.add(
                "xyseries cx cy cv",
                table -> {
                    requireDistinctColumns(table);
                    var rows = new LinkedHashMap<String, Map<String, Object>>();
                    for (Map<String, Object> row : inOrder(table)) {
                        Object x = row.get("cx");
                        Object y = row.get("cy");
                        if (x == null || y == null) continue;
                        rows.putIfAbsent(NaiveValues.text(x), new HashMap<>(Map.of("cx", x)));
                        set(
                                Objects.requireNonNull(rows.get(NaiveValues.text(x))),
                                NaiveValues.text(y),
                                row.get("cv"));
                    }
                    return ordered(List.copyOf(rows.values()));
                });
        reshaped(query, "cx");
    }

    /** Leaves the columns cx, cy and cv, in this order. */
    private static void threeColumns(RandomQuery query) {
        copy(query, "cx", "cy", "cv");
        query.update("table cx, cy, cv", row -> row.keySet().retainAll(List.of("cx", "cy", "cv")));
    }

    private static void untable(RandomQuery query) {
        threeColumns(query);
        query.add(
                "untable cx name cell",
                table -> {
                    var rows = new ArrayList<Map<String, Object>>();
                    for (Map<String, Object> row : inOrder(table)) {
                        for (String name : List.of("cy", "cv")) {
                            Object x = row.get("cx");
                            Object value = row.get(name);
                            if (x != null && value != null)
                                rows.add(Map.of("cx", x, "name", name, "cell", value));
                        }
                    }
                    return ordered(rows);
                });
        query.aggregated(List.of("cx", "name", "cell"), List.of(), List.of());
    }

    private static void transpose(RandomQuery query) {
        threeColumns(query);
        int count = query.random.nextInt(8);
        query.add(
                "transpose" + (count == 5 ? "" : " " + count),
                table -> {
                    List<Map<String, Object>> input =
                            inOrder(count == 0 ? table : table.head(count));
                    var rows = new ArrayList<Map<String, Object>>();
                    for (String name : List.of("cx", "cy", "cv")) {
                        var row = new HashMap<String, Object>(Map.of("column", name));
                        for (int i = 0; i < input.size(); i++)
                            set(row, "row " + (i + 1), input.get(i).get(name));
                        if (!input.isEmpty()) rows.add(row);
                    }
                    return ordered(rows);
                });
        reshaped(query, "column");
    }

    private static void columnTotals(RandomQuery query) {
        copy(query, "cv");
        query.fields.removeIf("cv"::equals);
        if (query.fields.isEmpty()) query.fields.add("n");
        CorrelationModels.addedRows(query, false);
        query.add(
                "addcoltotals cv labelfield=host",
                table -> {
                    if (table.rows().isEmpty()) return table;
                    var total = new HashMap<String, Object>(Map.of("host", "Total"));
                    if (table.values("cv").stream().anyMatch(v -> NaiveValues.number(v) != null)) {
                        Object sum = NaiveAggregates.compute("sum", "cv", table);
                        // Integers beyond 64 bits in between make the sum a double.
                        if (sum instanceof Long whole && Math.abs((double) whole) > 1e15)
                            sum = new Rounded((double) whole, 1e6);
                        set(total, "cv", sum);
                    }
                    return CorrelationModels.concat(table, ordered(List.of(total)));
                });
    }

    private static void makeResults(RandomQuery query) {
        int count = query.random.nextInt(5);
        query.type = QueryOutcome.Type.EVENTS;
        query.hasTime = true;
        query.columns = null;
        query.restart(
                "makeresults count=" + count,
                _ -> ordered(Collections.nCopies(count, Map.of("_time", Instant.EPOCH))));
    }

    /** Adds a command that sets a field of each row from the rows up to that one. */
    private static void running(
            RandomQuery query,
            String command,
            String target,
            Function<List<Map<String, Object>>, @Nullable Object> rule) {
        query.columns = null;
        query.add(
                command,
                table -> {
                    List<Map<String, Object>> input = inOrder(table);
                    var rows = new ArrayList<Map<String, Object>>();
                    for (int i = 0; i < input.size(); i++) {
                        rows.add(new HashMap<>(input.get(i)));
                        set(rows.getLast(), target, rule.apply(input.subList(0, i + 1)));
                    }
                    return ordered(rows);
                });
    }

    private static void accumulate(RandomQuery query) {
        String field = query.generator.field();
        String target = "total" + query.names++;
        running(
                query,
                "accum " + field + " as " + target,
                target,
                rows ->
                        NaiveValues.number(rows.getLast().get(field)) == null
                                ? null
                                : NaiveAggregates.compute("sum", field, ordered(rows)));
    }

    private static void lag(RandomQuery query, String command) {
        String field = query.generator.field();
        String target = query.target();
        int distance = query.random.nextInt(1, 4);
        running(
                query,
                "%s %s as %s p=%d".formatted(command, field, target, distance),
                target,
                rows -> {
                    if (rows.size() <= distance) return null;
                    Object earlier = rows.get(rows.size() - 1 - distance).get(field);
                    if (command.equals("autoregress")) return earlier;
                    return NaiveValues.calculate(rows.getLast().get(field), '-', earlier);
                });
    }

    private static void fillDown(RandomQuery query) {
        String field = query.generator.field();
        running(
                query,
                "filldown " + field,
                field,
                rows -> ordered(rows.reversed()).values(field).stream().findFirst().orElse(null));
    }
}
