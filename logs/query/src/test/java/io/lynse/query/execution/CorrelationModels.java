package io.lynse.query.execution;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.execution.CommandModels.Model;
import io.lynse.query.execution.NaiveTable.Ranked;
import io.lynse.query.execution.NaiveValues.UnspecifiedResult;
import io.lynse.query.execution.RandomConditions.Generated;
import io.lynse.query.execution.RandomQuery.AggregateRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Models of the commands that relate rows to each other or to the rows of a subquery. */
final class CorrelationModels {
    private CorrelationModels() {}

    static List<Model> all() {
        return List.of(
                new Model("eventstats", CorrelationModels::eventStats),
                new Model("streamstats", CorrelationModels::streamStats),
                new Model("transaction", TransactionModel::add),
                new Model("join", CorrelationModels::join),
                new Model("append", query -> append(query, "append")),
                new Model("union", query -> append(query, "union")),
                new Model("appendcols", CorrelationModels::appendColumns),
                new Model("appendpipe", CorrelationModels::appendPipe),
                new Model("multisearch", CorrelationModels::multiSearch));
    }

    /** Returns the rows of a table, whose order must be specified. */
    static List<Map<String, Object>> inOrder(NaiveTable table) {
        if (table.rows().stream().map(Ranked::rank).distinct().count() < table.rows().size())
            throw new UnspecifiedResult();
        return table.fields();
    }

    static NaiveTable ordered(List<Map<String, Object>> rows) {
        return new NaiveTable(
                IntStream.range(0, rows.size()).mapToObj(i -> new Ranked(i, rows.get(i))).toList());
    }

    static NaiveTable concat(NaiveTable first, NaiveTable second) {
        long offset = first.rows().isEmpty() ? 0 : first.rows().getLast().rank() + 1;
        var rows = new ArrayList<>(first.rows());
        for (Ranked row : second.rows()) rows.add(new Ranked(offset + row.rank(), row.fields()));
        return new NaiveTable(rows);
    }

    /** Records that the query has gained rows of another shape. */
    static void addedRows(RandomQuery query, boolean haveTime) {
        query.columns = null;
        query.hasTime &= haveTime;
        if (query.type == QueryOutcome.Type.TIMECHART) query.type = QueryOutcome.Type.AGGREGATE;
    }

    /** Returns the spellings of a row's keys, or null if one is missing. */
    static @Nullable List<String> key(Map<String, Object> row, List<String> fields) {
        if (!row.keySet().containsAll(fields)) return null;
        return fields.stream().map(row::get).map(NaiveValues::text).toList();
    }

    private static String by(List<String> keys) {
        return keys.isEmpty() ? "" : " by " + String.join(", ", keys);
    }

    private static String resultName(RandomQuery query, AggregateRule aggregate) {
        String name = "f" + query.names++;
        if (aggregate.readable()) query.fields.add(name);
        query.columns = null;
        return name;
    }

    static void eventStats(RandomQuery query) {
        List<String> keys = query.someFields(0, 2);
        AggregateRule aggregate = query.aggregate();
        String name = resultName(query, aggregate);
        query.add(
                "eventstats " + aggregate.text() + " as " + name + by(keys),
                table -> {
                    var results = new HashMap<List<String>, @Nullable Object>();
                    for (NaiveTable group : table.groups(keys)) {
                        List<String> key = key(group.fields().getFirst(), keys);
                        if (key != null) results.put(key, aggregate.rule().apply(group));
                    }
                    return table.update(
                            row -> NaiveTable.set(row, name, results.get(key(row, keys))));
                });
    }

    static void streamStats(RandomQuery query) {
        Random random = query.random;
        int seconds = query.hasTime && random.nextInt(4) == 0 ? random.nextInt(1, 2_000) : 0;
        if (seconds > 0)
            query.add("sort _time", table -> table.sort(NaiveTable.order("_time", false)));
        List<String> keys = query.someFields(0, 1);
        int window = random.nextInt(3) == 0 ? 0 : random.nextInt(1, 12);
        boolean current = random.nextBoolean();
        boolean global = random.nextBoolean();
        Generated reset = query.generator.condition(0);
        String resetKind = query.generator.pick("", "", "", "before", "after", "on_change");
        AggregateRule aggregate = query.aggregate();
        String name = resultName(query, aggregate);
        String options =
                "window=%d current=%s global=%s ".formatted(window, current, global)
                        + (seconds > 0 ? "time_window=" + seconds + "s " : "")
                        + switch (resetKind) {
                            case "" -> "";
                            case "on_change" -> "reset_on_change=t ";
                            default -> "reset_" + resetKind + "=(" + reset.text() + ") ";
                        };
        query.add(
                "streamstats " + options + aggregate.text() + " as " + name + by(keys),
                table -> {
                    var result = new ArrayList<Map<String, Object>>();
                    var seen = new ArrayList<Map<String, Object>>();
                    List<String> previous = null;
                    for (Map<String, Object> row : inOrder(table)) {
                        List<String> key = key(row, keys);
                        if (resetKind.equals("before") && reset.holds(row)) seen.clear();
                        if (resetKind.equals("on_change") && key != null && !key.equals(previous))
                            seen.clear();
                        if (key != null) previous = key;
                        if (current) seen.add(row);
                        var output = new HashMap<>(row);
                        if (key != null) {
                            var rows = new ArrayList<>(global ? last(seen, window) : seen);
                            rows.removeIf(other -> !key.equals(key(other, keys)));
                            if (seconds > 0) rows.removeIf(other -> isOld(other, row, seconds));
                            NaiveTable group = ordered(last(rows, window));
                            NaiveTable.set(output, name, aggregate.rule().apply(group));
                        }
                        result.add(output);
                        if (!current) seen.add(row);
                        if (resetKind.equals("after") && reset.holds(row)) seen.clear();
                    }
                    return ordered(result);
                });
    }

    private static boolean isOld(Map<String, Object> row, Map<String, Object> now, int seconds) {
        return !RandomQuery.time(row).plusSeconds(seconds).isAfter(RandomQuery.time(now));
    }

    /** Returns all rows if the count is 0. */
    private static <T> List<T> last(List<T> rows, int count) {
        return rows.subList(count == 0 ? 0 : Math.max(0, rows.size() - count), rows.size());
    }

    /** Returns a subquery whose rows have only these fields, in a specified order. */
    private static RandomQuery subqueryOf(RandomQuery query, List<String> fields) {
        RandomQuery inner = query.subquery();
        inner.add("sort id", table -> table.sort(NaiveTable.order("id", false)));
        inner.update("table " + String.join(", ", fields), row -> row.keySet().retainAll(fields));
        query.fields.addAll(fields);
        query.columns = null;
        return inner;
    }

    private static void join(RandomQuery query) {
        List<String> keys = List.of(query.generator.pick("n", "m", "id", "n host").split(" ", -1));
        RandomQuery inner =
                subqueryOf(query, Stream.concat(keys.stream(), Stream.of("w", "z")).toList());
        String type = query.generator.pick("inner", "left", "outer");
        int max = query.random.nextInt(3);
        boolean overwrite = query.random.nextBoolean();
        query.add(
                "join type=%s %s max=%d overwrite=%s [%s]"
                        .formatted(type, String.join(" ", keys), max, overwrite, inner.text()),
                table -> {
                    List<Map<String, Object>> right = inOrder(inner.evaluate(query.events()));
                    if (table.rows().size() > 500) throw new UnspecifiedResult();
                    if (max != 1) inOrder(table);
                    var rows = new ArrayList<Ranked>();
                    for (Ranked left : table.rows()) {
                        List<String> key = key(left.fields(), keys);
                        var matches =
                                new ArrayList<>(
                                        right.stream()
                                                .filter(r ->
                                                        key != null && key.equals(key(r, keys)))
                                                .limit(max == 0 ? Long.MAX_VALUE : max)
                                                .toList());
                        if (matches.isEmpty() && !type.equals("inner")) matches.add(Map.of());
                        for (Map<String, Object> match : matches) {
                            rows.add(
                                    new Ranked(
                                            max == 1 ? left.rank() : rows.size(),
                                            merge(left.fields(), match, overwrite)));
                        }
                    }
                    return new NaiveTable(rows);
                });
    }

    private static Map<String, Object> merge(
            Map<String, Object> left, Map<String, Object> right, boolean rightWins) {
        var row = new HashMap<>(rightWins ? left : right);
        row.putAll(rightWins ? right : left);
        return row;
    }

    private static void append(RandomQuery query, String command) {
        RandomQuery inner = query.subquery();
        if (query.random.nextBoolean()) inner.stats(0);
        addedRows(query, inner.hasTime);
        query.names += inner.names;
        // A field with the same name can hold a list or a rounded value in the other rows.
        query.fields.removeIf(field -> field.matches("f\\d+"));
        if (query.fields.isEmpty()) query.fields.add("n");
        query.add(
                command + " [" + inner.text() + "]",
                table -> concat(table, inner.evaluate(query.events())));
    }

    private static void appendColumns(RandomQuery query) {
        RandomQuery inner = subqueryOf(query, List.of("w", "z", "_source"));
        boolean override = query.random.nextBoolean();
        query.hasTime = false;
        query.add(
                "appendcols override=" + override + " [" + inner.text() + "]",
                table -> {
                    List<Map<String, Object>> left = inOrder(table);
                    List<Map<String, Object>> right =
                            inOrder(
                                    inner.evaluate(query.events())
                                            .update(r -> r.remove("_source")));
                    var rows = new ArrayList<Map<String, Object>>();
                    for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
                        rows.add(
                                merge(
                                        i < left.size() ? left.get(i) : Map.of(),
                                        i < right.size() ? right.get(i) : Map.of(),
                                        override));
                    }
                    return ordered(rows);
                });
    }

    private static void appendPipe(RandomQuery query) {
        Generated filter = query.generator.condition(0);
        AggregateRule aggregate = query.aggregate();
        String name = resultName(query, aggregate);
        addedRows(query, false);
        query.add(
                "appendpipe [where %s | stats %s as %s]"
                        .formatted(filter.text(), aggregate.text(), name),
                table -> {
                    var total = new HashMap<String, Object>();
                    NaiveTable.set(
                            total, name, aggregate.rule().apply(table.filter(filter::holds)));
                    return concat(table, ordered(List.of(total)));
                });
    }

    private static void multiSearch(RandomQuery query) {
        RandomQuery first = query.subquery();
        RandomQuery second = query.subquery();
        second.update("eval n = 7", row -> row.put("n", 7L));
        query.type = QueryOutcome.Type.EVENTS;
        query.hasTime = true;
        query.columns = null;
        query.fields.clear();
        query.fields.addAll(first.fields);
        query.restart(
                "%s [%s] [%s]"
                        .formatted(
                                query.generator.pick("multisearch", "multisearch", "union"),
                                first.text(),
                                second.text()),
                _ ->
                        concat(first.evaluate(query.events()), second.evaluate(query.events()))
                                .sort(NaiveTable.order("_time", false)));
    }
}
