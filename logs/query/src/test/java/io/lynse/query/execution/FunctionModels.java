package io.lynse.query.execution;

import static io.lynse.query.execution.NaiveTable.set;
import static io.lynse.query.execution.NaiveValues.text;

import io.lynse.query.execution.CommandModels.Model;
import io.lynse.query.execution.NaiveValues.UnspecifiedResult;
import io.lynse.query.execution.RandomConditions.Generated;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The naive models of multivalues, array paths, and aggregates with wildcards. */
final class FunctionModels {
    /** The values of the field {@code arr}, and the elements that each path finds in them. */
    static final Map<String, Map<String, List<Object>>> ARRAYS =
            Map.of(
                    "[]",
                    Map.of(),
                    "[{\"v\":7",
                    Map.of(),
                    "[{\"v\":\"é\"}]",
                    Map.of("{}.v", List.of("é"), "{0}.v", List.of("é")),
                    "[{\"v\":7,\"t\":[\"auth\",1]},{\"v\":null},{\"v\":\"ERROR\",\"t\":[1]}]",
                    Map.of(
                            "{}.v", List.of(7L, "ERROR"),
                            "{0}.v", List.of(7L),
                            "{}.t{}", List.of("auth", 1L, 1L)),
                    "[{\"t\":[]},{\"v\":2.5},{\"v\":\"200\"},{\"v\":true,\"t\":[\"a b\"]}]",
                    Map.of("{}.v", List.of(2.5, "200", true), "{}.t{}", List.of("a b")));

    /** A field that can have several values. */
    private record Multivalue(String name, Function<Map<String, Object>, List<Object>> rule) {
        List<Object> of(Map<String, Object> row) {
            return rule.apply(row);
        }
    }

    private FunctionModels() {}

    static List<Model> all() {
        return List.of(
                new Model("search", query -> with(query, FunctionModels::search)),
                new Model("where", query -> with(query, FunctionModels::where)),
                new Model("eval", query -> with(query, FunctionModels::eval)),
                new Model("stats", query -> with(query, FunctionModels::stats)),
                new Model("top", query -> with(query, FunctionModels::top)),
                new Model("stats", FunctionModels::wildcards));
    }

    private static void with(RandomQuery query, BiConsumer<RandomQuery, Multivalue> command) {
        if (query.random.nextInt(3) > 0) {
            String path = query.generator.pick("{}.v", "{}.v", "{0}.v", "{}.t{}");
            if (query.random.nextInt(5) == 0)
                query.update("fields - arr", row -> row.remove("arr"));
            if (query.random.nextInt(5) == 0) query.sort();
            command.accept(query, new Multivalue("arr" + path, row -> read(row.get("arr"), path)));
            return;
        }
        List<String> parts = query.someFields(1, 3);
        query.update(
                "eval mv = mvappend(" + String.join(", ", parts) + ")",
                row -> set(row, "mv", collapse(append(parts, row))));
        command.accept(query, new Multivalue("mv", row -> elements(row.get("mv"))));
        query.update("fields - mv", row -> row.remove("mv"));
    }

    private static List<Object> read(@Nullable Object json, String path) {
        if (json == null) return List.of();
        Map<String, List<Object>> paths = ARRAYS.get(json.toString());
        if (paths == null) throw new UnspecifiedResult();
        return paths.getOrDefault(path, List.of());
    }

    private static List<Object> append(List<String> fields, Map<String, Object> row) {
        var all = new ArrayList<Object>();
        for (String field : fields) all.addAll(elements(row.get(field)));
        // The model has no JSON parser.
        if (all.stream().anyMatch(each -> text(each).startsWith("[")))
            throw new UnspecifiedResult();
        return all;
    }

    private static List<Object> elements(@Nullable Object value) {
        if (value == null) return List.of();
        return value instanceof List<?> list ? List.copyOf(list) : List.of(value);
    }

    private static @Nullable Object collapse(List<?> elements) {
        if (elements.isEmpty()) return null;
        return elements.size() == 1 ? elements.getFirst() : elements;
    }

    private static void search(RandomQuery query, Multivalue field) {
        String value =
                query.generator.pick("7", "error", "é", "2.50", "a*", "*", "1", "200", "true");
        String operator = query.generator.pick("=", "=", "!=", ">");
        Predicate<Object> test =
                element ->
                        operator.equals(">")
                                ? Boolean.TRUE.equals(NaiveValues.test(element, ">", value))
                                : NaiveValues.searchEquals(element, value) == operator.equals("=");
        boolean negated = query.random.nextInt(4) == 0;
        query.add(
                "search " + (negated ? "NOT " : "") + field.name + operator + value,
                table -> table.filter(row -> field.of(row).stream().anyMatch(test) != negated));
    }

    private static void where(RandomQuery query, Multivalue field) {
        Generated other = query.generator.value(0);
        String operator = query.generator.pick("=", "!=", "<", ">=");
        boolean negated = query.random.nextInt(4) == 0;
        query.add(
                "where %s'%s' %s %s"
                        .formatted(negated ? "not " : "", field.name, operator, other.text()),
                table ->
                        table.filter(row -> {
                            Boolean any = field.of(row).isEmpty() ? null : false;
                            for (Object element : field.of(row))
                                any =
                                        NaiveValues.or(
                                                any,
                                                NaiveValues.test(element, operator, other.on(row)));
                            return any != null && any != negated;
                        }));
    }

    private static void eval(RandomQuery query, Multivalue field) {
        record Call(String text, Function<List<Object>, @Nullable Object> rule) {}
        Call call =
                RandomEvents.pick(
                        query.random,
                        List.of(
                                new Call("mvcount(X)", all -> (long) all.size()),
                                new Call("mvindex(X, -1)", List::getLast),
                                new Call(
                                        "mvindex(X, 1)", all -> all.size() > 1 ? all.get(1) : null),
                                new Call(
                                        "mvjoin(mvreverse(X), \";\")",
                                        all -> join(all.reversed().stream())),
                                new Call(
                                        "mvjoin(mvdedup(X), \";\")",
                                        all ->
                                                join(
                                                        all.stream()
                                                                .map(NaiveValues::text)
                                                                .distinct())),
                                new Call(
                                        "mvjoin(mvmap(X, \"<\" . X), \";\")",
                                        all -> join(all.stream().map(each -> "<" + text(each)))),
                                new Call(
                                        "mvjoin(len(X), \";\")",
                                        all ->
                                                join(
                                                        all.stream()
                                                                .map(each ->
                                                                        text(each)
                                                                                .codePoints()
                                                                                .count()))),
                                new Call(
                                        "mvjoin(mvfilter(isnum(X)), \";\")",
                                        all ->
                                                join(
                                                        all.stream()
                                                                .filter(each ->
                                                                        NaiveValues.number(each)
                                                                                != null)))));
        String target = query.target();
        query.update(
                "eval " + target + " = " + call.text.replace("X", field.name),
                row ->
                        set(
                                row,
                                target,
                                field.of(row).isEmpty() ? null : call.rule.apply(field.of(row))));
    }

    private static @Nullable String join(Stream<?> elements) {
        List<String> texts = elements.map(NaiveValues::text).toList();
        return texts.isEmpty() ? null : String.join(";", texts);
    }

    /** Returns a row for each element. A row without elements stays, without the field. */
    private static NaiveTable expand(NaiveTable table, Multivalue field) {
        var rows = new ArrayList<NaiveTable.Ranked>();
        for (NaiveTable.Ranked row : table.rows()) {
            List<Object> elements = field.of(row.fields());
            if (elements.isEmpty()) rows.add(row);
            for (Object element : elements) {
                var copy = new HashMap<>(row.fields());
                copy.put(field.name, element);
                rows.add(new NaiveTable.Ranked(row.rank(), copy));
            }
        }
        return new NaiveTable(rows);
    }

    private static void stats(RandomQuery query, Multivalue field) {
        boolean isKey = query.random.nextBoolean();
        String other = query.generator.field();
        String key = isKey ? field.name : other;
        String argument = isKey ? other : field.name;
        String function =
                query.generator.pick("count", "dc", "sum", "max", "values", "mode", "median");
        String result = "f" + query.names++;
        query.add(
                "stats %s(%s) as %s by %s".formatted(function, argument, result, key),
                table -> {
                    var rows = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group : expand(table, field).groups(List.of(key))) {
                        Map<String, Object> row = group.keys(List.of(key));
                        set(row, result, NaiveAggregates.compute(function, argument, group));
                        rows.add(row);
                    }
                    return NaiveTable.unordered(rows);
                });
        query.aggregated(List.of(key), List.of(result), List.of());
        if (isKey) renameKey(query, key);
    }

    private static void top(RandomQuery query, Multivalue field) {
        List<String> key = List.of(field.name);
        query.add(
                "top 999 " + field.name,
                table -> {
                    NaiveTable all =
                            expand(table, field).filter(row -> row.containsKey(field.name));
                    var rows = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group : all.groups(key)) {
                        Map<String, Object> row = group.keys(key);
                        row.put("count", (long) group.rows().size());
                        double percent = 100.0 * group.rows().size() / all.rows().size();
                        row.put("percent", new NaiveAggregates.Rounded(percent, 1e-9));
                        rows.add(row);
                    }
                    return NaiveTable.unordered(rows)
                            .sort(
                                    NaiveTable.order("count", true)
                                            .thenComparing(NaiveTable.order(field.name, false)));
                });
        query.aggregated(key, List.of("count", "percent"), List.of("count"));
        renameKey(query, field.name);
    }

    /** Other models expect simple names. */
    private static void renameKey(RandomQuery query, String key) {
        String name = "f" + query.names++;
        query.update("rename " + key + " as " + name, row -> set(row, name, row.remove(key)));
        query.fields.replaceAll(field -> field.equals(key) ? name : field);
    }

    private static void wildcards(RandomQuery query) {
        List<String> fields = query.someFields(2, 4);
        query.update("table " + String.join(", ", fields), row -> row.keySet().retainAll(fields));
        String key = fields.getFirst();
        String function = query.generator.pick("count", "dc", "values", "max", "mode");
        String prefix = "f" + query.names++ + "_";
        query.add(
                "stats %s(*) as %s* by %s".formatted(function, prefix, key),
                table -> {
                    var rows = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group : table.groups(List.of(key))) {
                        Map<String, Object> row = group.keys(List.of(key));
                        for (String field : fields.subList(1, fields.size())) {
                            if (!field.startsWith("_") && !group.values(field).isEmpty())
                                set(
                                        row,
                                        prefix + field,
                                        NaiveAggregates.compute(function, field, group));
                        }
                        rows.add(row);
                    }
                    return NaiveTable.unordered(rows);
                });
        query.aggregated(List.of(key), List.of(), List.of());
        query.columns = null;
    }
}
