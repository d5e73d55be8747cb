package io.lynse.query.execution;

import io.lynse.query.execution.NaiveValues.UnspecifiedResult;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * All rows between two commands of the naive evaluator, in ascending order of rank. The order of
 * rows with equal ranks is unspecified. A command whose result depends on that order throws {@link
 * UnspecifiedResult}.
 */
record NaiveTable(List<Ranked> rows) {
    /** A row. A null field is absent from the map. */
    record Ranked(long rank, Map<String, Object> fields) {}

    static NaiveTable unordered(List<Map<String, Object>> rows) {
        return new NaiveTable(rows.stream().map(row -> new Ranked(0, row)).toList());
    }

    static void set(Map<String, Object> row, String field, @Nullable Object value) {
        if (value == null) row.remove(field);
        else row.put(field, value);
    }

    static Comparator<Map<String, Object>> order(String field, boolean descending) {
        return (a, b) -> NaiveValues.sortOrder(a.get(field), b.get(field), descending);
    }

    List<Map<String, Object>> fields() {
        return rows.stream().map(Ranked::fields).toList();
    }

    /** Returns the values of a field, without nulls. */
    List<Object> values(String field) {
        return fields().stream().map(row -> row.get(field)).filter(Objects::nonNull).toList();
    }

    NaiveTable filter(Predicate<Map<String, Object>> keep) {
        return new NaiveTable(rows.stream().filter(row -> keep.test(row.fields())).toList());
    }

    NaiveTable update(Consumer<Map<String, Object>> change) {
        var changed = new ArrayList<Ranked>();
        for (Ranked row : rows) {
            var copy = new HashMap<>(row.fields());
            change.accept(copy);
            changed.add(new Ranked(row.rank(), copy));
        }
        return new NaiveTable(changed);
    }

    NaiveTable sort(Comparator<Map<String, Object>> order) {
        var stable = Comparator.comparing(Ranked::fields, order).thenComparingLong(Ranked::rank);
        List<Ranked> sorted = rows.stream().sorted(stable).toList();
        var ranked = new ArrayList<Ranked>();
        long rank = 0;
        for (int i = 0; i < sorted.size(); i++) {
            if (i > 0 && stable.compare(sorted.get(i - 1), sorted.get(i)) != 0) rank++;
            ranked.add(new Ranked(rank, sorted.get(i).fields()));
        }
        return new NaiveTable(ranked);
    }

    NaiveTable head(int count) {
        return new NaiveTable(rows.subList(0, boundary(Math.min(count, rows.size()))));
    }

    NaiveTable tail(int count) {
        return new NaiveTable(
                rows.subList(boundary(Math.max(0, rows.size() - count)), rows.size()));
    }

    private int boundary(int index) {
        if (index > 0
                && index < rows.size()
                && rows.get(index - 1).rank() == rows.get(index).rank())
            throw new UnspecifiedResult();
        return index;
    }

    NaiveTable dedup(List<String> keys) {
        return new NaiveTable(
                groups(keys).stream()
                        .map(group -> group.head(1).rows().getFirst())
                        .sorted(Comparator.comparingLong(Ranked::rank))
                        .toList());
    }

    Collection<NaiveTable> groups(List<String> keys) {
        var groups = new LinkedHashMap<List<String>, NaiveTable>();
        for (Ranked row : rows) {
            var key = new ArrayList<String>();
            for (String field : keys) {
                Object value = row.fields().get(field);
                key.add(value == null ? "" : "=" + NaiveValues.text(value));
            }
            groups.computeIfAbsent(key, _ -> new NaiveTable(new ArrayList<>())).rows().add(row);
        }
        return groups.values();
    }

    /** Returns a new row with the keys of this group. */
    Map<String, Object> keys(List<String> keys) {
        var row = new HashMap<String, Object>();
        for (String key : keys) {
            List<Object> values = values(key);
            if (!values.isEmpty()) row.put(key, NaiveValues.representative(values));
        }
        return row;
    }
}
