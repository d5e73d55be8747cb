package io.lynse.query.execution;

import io.lynse.query.execution.NaiveTable.Ranked;
import io.lynse.query.execution.NaiveValues.UnspecifiedResult;
import io.lynse.query.execution.RandomConditions.Generated;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Models of the options of the commands that order, limit and rank rows. */
final class OrderModels {
    private OrderModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("sort", OrderModels::sort),
                new CommandModels.Model("dedup", OrderModels::dedup),
                new CommandModels.Model("head", OrderModels::headWhile),
                new CommandModels.Model("reverse", OrderModels::reverse),
                new CommandModels.Model("top", OrderModels::top));
    }

    private static void sort(RandomQuery query) {
        boolean reversed = query.random.nextBoolean();
        var terms = new ArrayList<String>();
        Comparator<Map<String, Object>> order = (_, _) -> 0;
        for (String field : query.someFields(1, 2)) {
            String type = query.generator.pick("auto", "num", "str");
            boolean minus = query.random.nextBoolean();
            terms.add((minus ? "-" : "") + type + "(" + field + ")");
            order =
                    order.thenComparing((a, b) ->
                            NaiveValues.sortOrder(
                                    key(type, a.get(field)),
                                    key(type, b.get(field)),
                                    minus != reversed));
        }
        int limit = query.random.nextInt(3) * 7;
        Comparator<Map<String, Object>> complete = order;
        query.add(
                "sort "
                        + query.generator.pick("", "limit=")
                        + limit
                        + " "
                        + String.join(" ", terms)
                        + (reversed ? " desc" : ""),
                table -> table.sort(complete).head(limit == 0 ? Integer.MAX_VALUE : limit));
    }

    private static @Nullable Object key(String type, @Nullable Object value) {
        if (value == null || type.equals("auto")) return value;
        String text = NaiveValues.text(value);
        if (type.equals("str")) return "text " + text;
        Number number = NaiveValues.number(value);
        return number != null
                ? number
                : NaiveValues.number(text.replaceFirst("(?s)([-+]?\\d+(\\.\\d+)?)?.*", "$1"));
    }

    /** Returns the rows of a table whose order is fully specified. */
    static List<Ranked> inOrder(NaiveTable table) {
        if (table.rows().stream().map(Ranked::rank).distinct().count() < table.rows().size())
            throw new UnspecifiedResult();
        return table.rows();
    }

    private static void dedup(RandomQuery query) {
        List<String> keys = query.someFields(1, 2);
        int count = query.random.nextInt(1, 3);
        String option =
                query.generator.pick(
                        "",
                        "keepempty=true",
                        "keepempty=false",
                        "consecutive=true",
                        "keepevents=true");
        String sortField = query.random.nextBoolean() ? query.generator.field() : null;
        query.add(
                "dedup "
                        + count
                        + " "
                        + String.join(" ", keys)
                        + " "
                        + option
                        + (sortField == null ? "" : " sortby -" + sortField),
                table -> {
                    List<Ranked> rows =
                            inOrder(
                                    sortField == null
                                            ? table
                                            : table.sort(NaiveTable.order(sortField, true)));
                    List<List<String>> values =
                            rows.stream().map(row -> texts(row.fields(), keys)).toList();
                    var kept = new ArrayList<Ranked>();
                    for (int i = 0; i < rows.size(); i++) {
                        int start = option.startsWith("consecutive") ? Math.max(0, i - count) : 0;
                        boolean keeps =
                                Collections.frequency(values.subList(start, i), values.get(i))
                                        < count;
                        if (option.startsWith("keepempty") && values.get(i).contains(""))
                            keeps = option.endsWith("true");
                        var fields = new HashMap<>(rows.get(i).fields());
                        if (!keeps) keys.forEach(fields::remove);
                        if (keeps || option.startsWith("keepevents"))
                            kept.add(new Ranked(i, fields));
                    }
                    return new NaiveTable(kept);
                });
    }

    /** Returns a text for each field, which is empty only for null. */
    static List<String> texts(Map<String, Object> row, List<String> fields) {
        return fields.stream()
                .map(row::get)
                .map(value -> value == null ? "" : "=" + NaiveValues.text(value))
                .toList();
    }

    private static void headWhile(RandomQuery query) {
        Generated condition = query.generator.condition(1);
        boolean acceptsNull = query.random.nextBoolean();
        boolean keepsLast = query.random.nextBoolean();
        query.add(
                "head keeplast=" + keepsLast + " (" + condition.text() + ") null=" + acceptsNull,
                table -> {
                    long passing =
                            inOrder(table).stream()
                                    .map(Ranked::fields)
                                    .takeWhile(row ->
                                            condition.holds(row)
                                                    || (acceptsNull && condition.on(row) == null))
                                    .count();
                    return table.head((int) passing + (keepsLast ? 1 : 0));
                });
    }

    private static void reverse(RandomQuery query) {
        query.add(
                "reverse",
                table ->
                        new NaiveTable(
                                table.rows().reversed().stream()
                                        .map(row -> new Ranked(-row.rank(), row.fields()))
                                        .toList()));
    }

    private static void top(RandomQuery query) {
        List<String> keys = query.someFields(1, 2);
        String count = "f" + query.names++;
        int limit = query.random.nextInt(4);
        boolean showsOthers = query.random.nextBoolean();
        query.add(
                "top %s limit=%d countfield=%s showperc=f useother=%b"
                        .formatted(String.join(" ", keys), limit, count, showsOthers),
                table -> {
                    var groups = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group :
                            table.filter(row -> row.keySet().containsAll(keys)).groups(keys)) {
                        groups.add(group.keys(keys));
                        groups.getLast().put(count, (long) group.rows().size());
                    }
                    var order = NaiveTable.order(count, true);
                    for (String key : keys) {
                        order =
                                order.thenComparing(NaiveTable.order(key, false))
                                        .thenComparing(row -> texts(row, List.of(key)).getFirst());
                    }
                    NaiveTable sorted = NaiveTable.unordered(groups).sort(order);
                    var rows =
                            new ArrayList<>(sorted.head(limit == 0 ? groups.size() : limit).rows());
                    if (showsOthers && rows.size() < groups.size()) {
                        var other = new HashMap<String, Object>();
                        keys.forEach(key -> other.put(key, "OTHER"));
                        other.put(
                                count,
                                sorted.values(count).stream()
                                        .skip(limit)
                                        .mapToLong(Long.class::cast)
                                        .sum());
                        rows.add(new Ranked(groups.size(), other));
                    }
                    return new NaiveTable(rows);
                });
        query.aggregated(keys, List.of(count), List.of(count));
    }
}
