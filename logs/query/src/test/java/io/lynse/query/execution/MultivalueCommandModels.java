package io.lynse.query.execution;

import io.lynse.query.execution.CommandModels.Model;
import io.lynse.query.execution.NaiveTable.Ranked;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Models of the commands that create, expand and merge multivalues. */
final class MultivalueCommandModels {
    private MultivalueCommandModels() {}

    static List<Model> all() {
        var models = new ArrayList<Model>();
        for (String command : List.of("mvexpand", "expand", "unroll", "explode"))
            models.add(new Model(command, query -> expand(query, command)));
        models.add(new Model("makemv", query -> expand(query, "mvexpand")));
        models.add(new Model("nomv", MultivalueCommandModels::join));
        models.add(new Model("rex", MultivalueCommandModels::join));
        models.add(new Model("mvcombine", MultivalueCommandModels::combine));
        return models;
    }

    /** Adds a command that splits a field into another, and returns the parts for a row. */
    private static Function<Map<String, Object>, List<String>> split(
            RandomQuery query, String target) {
        String source = query.generator.field();
        String command =
                query.generator.pick(
                        "eval %2$s = %1$s | makemv delim=\"r\" %2$s",
                        "eval %2$s = %1$s | makemv %2$s tokenizer=\"([^r]*)r?\"",
                        "rex field=%1$s \"(?P<%2$s>[^r]+)\" max_match=0");
        query.add(command.formatted(source, target), table -> table);
        return row ->
                row.containsKey(source)
                        ? Stream.of(NaiveValues.text(row.get(source)).split("r", -1))
                                .filter(part -> !part.isEmpty())
                                .toList()
                        : List.of();
    }

    private static void join(RandomQuery query) {
        String target = "f" + query.names++;
        var parts = split(query, target);
        query.update(
                "nomv " + target,
                row -> {
                    List<String> values = parts.apply(row);
                    skipJsonArray(values);
                    if (!values.isEmpty()) row.put(target, String.join("\n", values));
                });
    }

    /** A single part can be a JSON array, whose elements the commands read. See RowCommandsTest. */
    private static void skipJsonArray(List<String> parts) {
        if (parts.size() == 1 && parts.getFirst().startsWith("["))
            throw new NaiveValues.UnspecifiedResult();
    }

    private static void expand(RandomQuery query, String command) {
        String target = "f" + query.names++;
        var parts = split(query, target);
        int limit =
                command.endsWith("expand") && query.random.nextBoolean() ? 1 : Integer.MAX_VALUE;
        query.fields.add(target);
        query.columns = null;
        query.add(
                command + " " + target + (limit == 1 ? " limit=1" : ""),
                table -> {
                    var rows = new ArrayList<Ranked>();
                    for (Ranked row : OrderModels.inOrder(table)) {
                        List<String> values = parts.apply(row.fields());
                        skipJsonArray(values);
                        if (values.isEmpty()) rows.add(new Ranked(rows.size(), row.fields()));
                        for (String value : values.stream().limit(limit).toList()) {
                            rows.add(new Ranked(rows.size(), new HashMap<>(row.fields())));
                            rows.getLast().fields().put(target, value);
                        }
                    }
                    return new NaiveTable(rows);
                });
    }

    private static void combine(RandomQuery query) {
        String key = query.generator.field();
        String source = query.generator.field();
        String target = "f" + query.names++;
        query.columns = null;
        query.hasTime = false;
        query.add(
                "eval %2$s = \"=\" . %3$s | table %1$s %2$s | mvcombine delim=\";\" %2$s | nomv %2$s"
                        .formatted(key, target, source),
                table -> {
                    var rows = new ArrayList<Ranked>();
                    for (NaiveTable group :
                            new NaiveTable(OrderModels.inOrder(table)).groups(List.of(key))) {
                        var row = new HashMap<String, Object>();
                        NaiveTable.set(row, key, group.fields().getFirst().get(key));
                        List<String> values =
                                group.values(source).stream()
                                        .map(value -> "=" + NaiveValues.text(value))
                                        .toList();
                        if (!values.isEmpty()) row.put(target, String.join(";", values));
                        rows.add(new Ranked(rows.size(), row));
                    }
                    return new NaiveTable(rows);
                });
        query.fields.clear();
        query.fields.addAll(List.of(key, target));
    }
}
