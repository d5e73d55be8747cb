package io.lynse.query.execution;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.execution.CommandModels.Model;
import io.lynse.query.execution.RandomConditions.Generated;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Models of the Lynx Flow commands. */
final class LynxFlowModels {
    private static final String AGGREGATES_AND_KEYS = "(.*?)( by [\\w., ]+)?";

    /** The columns of an aggregation, in order. */
    private static final class Columns {
        final Map<String, Function<NaiveTable, @Nullable Object>> rules = new LinkedHashMap<>();

        Columns count(String name) {
            rules.put(name, group -> (long) group.rows().size());
            return this;
        }

        Columns of(String name, String function, String field) {
            rules.put(name, group -> NaiveAggregates.compute(function, field, group));
            return this;
        }

        Columns each(String field, String... functions) {
            for (String function : functions) of(function, function, field);
            return this;
        }

        List<String> names() {
            return List.copyOf(rules.keySet());
        }

        NaiveTable compute(NaiveTable input, List<String> keys) {
            var rows = new ArrayList<Map<String, Object>>();
            for (NaiveTable group : keys.isEmpty() ? List.of(input) : input.groups(keys)) {
                Map<String, Object> row = group.keys(keys);
                rules.forEach((name, rule) -> NaiveTable.set(row, name, rule.apply(group)));
                rows.add(row);
            }
            return NaiveTable.unordered(rows);
        }
    }

    private LynxFlowModels() {}

    static List<Model> all() {
        return List.of(
                new Model("let", LynxFlowModels::let),
                new Model("keep", query -> select(query, "keep")),
                new Model("select", query -> select(query, "select")),
                new Model("omit", LynxFlowModels::omit),
                new Model("group", LynxFlowModels::group),
                new Model("every", LynxFlowModels::every),
                new Model("order", LynxFlowModels::order),
                new Model("take", query -> query.add("take 7", table -> table.head(7))),
                new Model("rank", LynxFlowModels::rank),
                new Model("topby", query -> topBy(query, true)),
                new Model("bottomby", query -> topBy(query, false)),
                new Model("bottom", LynxFlowModels::bottom),
                new Model("enrich", LynxFlowModels::enrich),
                new Model("running", LynxFlowModels::running),
                new Model("slowest", LynxFlowModels::slowest),
                new Model("latency", LynxFlowModels::latency),
                new Model("errors", LynxFlowModels::errors),
                new Model("rate", LynxFlowModels::rate),
                new Model("percentiles", LynxFlowModels::percentiles));
    }

    private static void let(RandomQuery query) {
        Generated value = query.generator.value(2);
        String name = query.target();
        query.update(
                "let " + name + " = " + value.text(),
                row -> NaiveTable.set(row, name, value.on(row)));
    }

    /** In {@code select}, each field gets the name of the next one. */
    private static void select(RandomQuery query, String command) {
        List<String> fields = query.someFields(1, 3);
        var sources = new LinkedHashMap<String, String>();
        var terms = new ArrayList<String>();
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.get(command.equals("keep") ? i : (i + 1) % fields.size());
            sources.put(name, fields.get(i));
            terms.add(name.equals(fields.get(i)) ? name : fields.get(i) + " as " + name);
        }
        query.update(
                command + " " + String.join(", ", terms),
                row -> {
                    var input = new HashMap<>(row);
                    row.clear();
                    sources.forEach((name, field) -> NaiveTable.set(row, name, input.get(field)));
                });
        query.fields.retainAll(fields);
        query.hasTime = false;
    }

    private static void omit(RandomQuery query) {
        List<String> fields = query.someFields(1, 3);
        query.update("omit " + String.join(", ", fields), row -> fields.forEach(row::remove));
    }

    private static void group(RandomQuery query) {
        query.stats(0);
        query.respell("^stats " + AGGREGATES_AND_KEYS + "$", "group$2 compute $1");
    }

    private static void every(RandomQuery query) {
        if (!query.hasTime) return;
        query.stats(420);
        query.respell("^timechart span=7m " + AGGREGATES_AND_KEYS + "$", "every 7m$2 compute $1");
    }

    private static void order(RandomQuery query) {
        query.sort();
        query.respell("^sort", "order by");
        if (query.random.nextBoolean()) query.respell("-([\\w.]+)", "$1 desc");
        if (query.random.nextBoolean()) query.respell("\\+([\\w.]+)", "$1 asc");
    }

    private static void bottom(RandomQuery query) {
        query.top(true, 3);
        query.respell("^rare", "bottom");
    }

    private static void enrich(RandomQuery query) {
        CorrelationModels.eventStats(query);
        query.respell("^eventstats", "enrich");
    }

    private static void running(RandomQuery query) {
        CorrelationModels.streamStats(query);
        query.respell("^streamstats", "running");
        query.respell("global=false ", "");
    }

    private static void rank(RandomQuery query) {
        String field = query.generator.field();
        boolean top = query.random.nextBoolean();
        query.add(
                "rank " + (top ? "top" : "bottom") + " 5 by " + field,
                table -> table.sort(NaiveTable.order(field, top)).head(5));
    }

    private static void topBy(RandomQuery query, boolean top) {
        String key = query.generator.field();
        String field = query.generator.field();
        String total = "f" + query.names++;
        String text =
                "%s 3 %s using dc(%s) compute count() as %s"
                        .formatted(top ? "topby" : "bottomby", key, field, total);
        best(query, text, key, new Columns().of("dc_" + field, "dc", field).count(total), top);
    }

    private static void slowest(RandomQuery query) {
        String key = query.generator.field();
        String field = query.generator.field();
        if (query.random.nextBoolean()) {
            query.add(
                    "slowest by " + field,
                    table -> table.sort(NaiveTable.order(field, true)).head(10));
        } else {
            best(
                    query,
                    "slowest 3 " + key + " by " + field,
                    key,
                    new Columns().of("max_" + field, "max", field),
                    true);
        }
    }

    private static void best(
            RandomQuery query, String text, String key, Columns columns, boolean top) {
        if (columns.names().contains(key)) return;
        var order =
                NaiveTable.order(columns.names().getFirst(), top)
                        .thenComparing(NaiveTable.order(key, false));
        query.add(text, table -> columns.compute(table, List.of(key)).sort(order).head(3));
        query.aggregated(List.of(key), columns.names(), columns.names());
    }

    private static void latency(RandomQuery query) {
        String field = query.generator.field();
        String text = "latency " + field + " every 1m";
        if (query.random.nextBoolean())
            eachMinute(
                    query, text, "", new Columns().each(field, "p50", "p95", "p99").count("count"));
        else
            eachMinute(
                    query,
                    text,
                    " compute p75, avg, count",
                    new Columns().each(field, "p75", "avg").count("count"));
    }

    private static void rate(RandomQuery query) {
        eachMinute(
                query,
                query.generator.pick("rate", "rate per 60s"),
                "",
                new Columns().count("rate"));
    }

    private static void eachMinute(RandomQuery query, String start, String end, Columns columns) {
        if (!query.hasTime) return;
        List<String> by = keys(query, columns);
        var keys = new ArrayList<>(by);
        keys.addFirst("_time");
        UnaryOperator<Instant> minute =
                time -> Instant.ofEpochSecond(Math.floorDiv(time.getEpochSecond(), 60) * 60);
        query.add(
                start + by(by) + end,
                table ->
                        columns.compute(
                                        table.update(row ->
                                                row.put(
                                                        "_time",
                                                        minute.apply(RandomQuery.time(row)))),
                                        keys)
                                .sort(NaiveTable.order("_time", false)));
        query.aggregated(keys, columns.names(), List.of());
        query.type = QueryOutcome.Type.TIMECHART;
    }

    private static void errors(RandomQuery query) {
        Generated first = query.generator.condition(0);
        Generated second = query.generator.condition(0);
        query.update(
                "eval level = case(%s, \"ERROR\", %s, \"fatal\", true, \"errors\")"
                        .formatted(first.text(), second.text()),
                row ->
                        row.put(
                                "level",
                                first.holds(row)
                                        ? "ERROR"
                                        : second.holds(row) ? "fatal" : "errors"));
        Columns columns = new Columns().count("count");
        List<String> by = keys(query, columns);
        query.add(
                "errors" + by(by),
                table ->
                        columns.compute(
                                table.filter(row -> !"errors".equals(row.get("level"))), by));
        query.aggregated(by, columns.names(), columns.names());
    }

    private static void percentiles(RandomQuery query) {
        String field = query.generator.field();
        Columns columns = new Columns().each(field, "p50", "p75", "p90", "p95", "p99");
        List<String> by = keys(query, columns);
        query.add("percentiles " + field + by(by), table -> columns.compute(table, by));
        query.aggregated(by, columns.names(), List.of());
    }

    private static List<String> keys(RandomQuery query, Columns columns) {
        return query.someFields(0, 2).stream()
                .filter(key -> !columns.names().contains(key))
                .toList();
    }

    private static String by(List<String> keys) {
        return keys.isEmpty() ? "" : " by " + String.join(", ", keys);
    }
}
