package io.lynse.query.execution;

import io.lynse.query.api.QueryOutcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Models of the commands that read and write lookup tables. */
final class LookupModels {

    private static final List<String> COLUMNS = List.of("host", "m", "team", "cost");

    /** Only the value {@code 7up} of {@code m} matches two rows in the generated events. */
    private static final List<List<@Nullable Object>> ROWS =
            List.of(
                    Arrays.asList("web-1", 7L, "shop", 1L),
                    Arrays.asList("db", "error", "data", 2.5),
                    Arrays.asList("DB", "true", null, 3L),
                    Arrays.asList(null, "07", "none", null),
                    Arrays.asList("twice", "7up", "a", 4L),
                    Arrays.asList("twice", "7up", "b", 5L));

    private LookupModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("lookup", LookupModels::lookup),
                new CommandModels.Model("inputlookup", LookupModels::input),
                new CommandModels.Model("outputlookup", LookupModels::output));
    }

    /** Returns the tables that the generated queries read. */
    static InMemoryLookups tables() {
        var rows = new ArrayList<>(ROWS);
        rows.addFirst(new ArrayList<>(COLUMNS));
        return new InMemoryLookups().with("hosts", rows);
    }

    private static List<Map<String, Object>> rows() {
        var rows = new ArrayList<Map<String, Object>>();
        for (List<@Nullable Object> cells : ROWS) {
            var row = new HashMap<String, Object>();
            for (int i = 0; i < cells.size(); i++)
                NaiveTable.set(row, COLUMNS.get(i), cells.get(i));
            rows.add(row);
        }
        return rows;
    }

    private static void lookup(RandomQuery query) {
        List<String> keys =
                RandomEvents.pick(
                        query.random, List.of(List.of("host"), List.of("m"), List.of("host", "m")));
        List<String> fields =
                keys.stream()
                        .map(key -> query.fields.contains(key) ? key : query.generator.field())
                        .toList();
        var terms = new ArrayList<String>();
        for (int i = 0; i < keys.size(); i++) terms.add(keys.get(i) + " as " + fields.get(i));
        boolean onlyNew = query.random.nextBoolean();
        String column = query.generator.pick("team", "cost");
        // Later commands have no model for multivalues, so they never read this field.
        String several = "f" + query.names++;
        boolean hasSeveral = keys.contains("m") || query.random.nextBoolean();
        String target = hasSeveral ? several : query.target();
        query.update(
                "lookup hosts.csv %s %s %s as %s"
                        .formatted(
                                String.join(", ", terms),
                                onlyNew ? "OUTPUTNEW" : "output",
                                column,
                                target),
                row -> {
                    if (!row.keySet().containsAll(fields) || (onlyNew && row.containsKey(target)))
                        return;
                    List<Object> values =
                            rows().stream()
                                    .filter(each ->
                                            IntStream.range(0, keys.size())
                                                    .allMatch(i ->
                                                            sameText(
                                                                    each.get(keys.get(i)),
                                                                    row.get(fields.get(i)))))
                                    .flatMap(each -> Stream.ofNullable(each.get(column)))
                                    .toList();
                    NaiveTable.set(
                            row,
                            target,
                            values.size() > 1 ? values : values.stream().findFirst().orElse(null));
                });
    }

    private static boolean sameText(@Nullable Object a, @Nullable Object b) {
        if (b instanceof List) throw new NaiveValues.UnspecifiedResult();
        return a != null && b != null && NaiveValues.text(a).equals(NaiveValues.text(b));
    }

    private static void input(RandomQuery query) {
        boolean filters = query.random.nextBoolean();
        List<Map<String, Object>> rows =
                rows().stream()
                        .filter(row ->
                                !filters
                                        || (row.get("cost") instanceof Number cost
                                                && cost.doubleValue() > 2))
                        .toList();
        String rest = filters ? "hosts where cost>2" : "hosts";
        if (query.random.nextBoolean()) {
            query.restart("inputlookup " + rest, _ -> followedBy(new NaiveTable(List.of()), rows));
            query.aggregated(COLUMNS, List.of(), List.of());
        } else {
            // At the start of a query, append=true would read no stream.
            query.add(
                    "eval appended = 1 | inputlookup append=t " + rest,
                    table -> followedBy(table.update(row -> row.put("appended", 1L)), rows));
            query.columns = null;
            query.hasTime = false;
            if (query.type == QueryOutcome.Type.TIMECHART) query.type = QueryOutcome.Type.AGGREGATE;
        }
    }

    private static NaiveTable followedBy(NaiveTable table, List<Map<String, Object>> added) {
        var rows = new ArrayList<>(table.rows());
        long rank = rows.isEmpty() ? 0 : rows.getLast().rank();
        for (Map<String, Object> row : added) rows.add(new NaiveTable.Ranked(++rank, row));
        return new NaiveTable(rows);
    }

    /**
     * The property test compares the table with the result, if the query ends with this command.
     */
    private static void output(RandomQuery query) {
        query.add("outputlookup result", table -> table);
    }
}
