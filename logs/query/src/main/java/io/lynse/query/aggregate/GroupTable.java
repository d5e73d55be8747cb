package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;

/**
 * The groups of one aggregation, with their partial states. Not thread-safe.
 *
 * <p>The encoding is the number of groups, and for each group its key values, its row count, and
 * the state of each accumulator.
 */
public final class GroupTable {
    public static final int GROUPS_MAX = 1_000_000;

    private static final int GROUP_BYTES = 112;
    private static final int ACCUMULATOR_BYTES = 96;

    /** The state of one group. */
    static final class GroupState {
        final List<@Nullable Object> keyValues;
        final Accumulator[] accumulators;
        long rows;

        private GroupState(List<@Nullable Object> keyValues, Accumulator[] accumulators) {
            this.keyValues = keyValues;
            this.accumulators = accumulators;
        }
    }

    private final Aggregation aggregation;
    private final QueryBudget budget;
    private final TableMemory memory;
    private final Map<@Nullable Object, GroupState> groups = new HashMap<>();
    private GroupsById groupsById;

    /** Consecutive rows often have the same keys. */
    private @Nullable GroupState lastGroup;

    private long addedRows;
    private long combinations;

    public GroupTable(Aggregation aggregation, QueryBudget budget) {
        this.aggregation = aggregation;
        this.budget = budget;
        memory = new TableMemory(budget);
        groupsById = new GroupsById(memory);
    }

    /** Returns the number of groups. */
    public int size() {
        return groups.size();
    }

    /** Adds the next row of an ordered input. */
    public void add(Row row) {
        RowTime time = aggregation.needsTime() ? RowTime.of(row, 0, addedRows++) : RowTime.UNUSED;
        forEachGroup(
                row,
                group -> {
                    group.rows++;
                    for (int i = 0; i < group.accumulators.length; i++)
                        aggregation.inputs().get(i).addTo(group.accumulators[i], row, time);
                });
    }

    /**
     * Visits the row's group, or one for each combination of the elements of its multivalue keys.
     */
    void forEachGroup(Row row, Consumer<GroupState> action) {
        List<@Nullable Object> keyValues = aggregation.keyValues(row);
        if (keyValues != null) forEachGroup(keyValues, action);
    }

    private void forEachGroup(List<@Nullable Object> keyValues, Consumer<GroupState> action) {
        boolean hasMultivalues = false;
        for (int i = 0; i < keyValues.size(); i++)
            hasMultivalues |= keyValues.get(i) instanceof List;
        if (!hasMultivalues) {
            if (lastGroup == null || !lastGroup.keyValues.equals(keyValues))
                lastGroup = group(keyValues);
            action.accept(lastGroup);
            return;
        }
        // The indexes count up like the digits of a number.
        var indexes = new int[keyValues.size()];
        for (boolean wrapped = false; !wrapped; ) {
            budget.checkDeadline(combinations++);
            List<@Nullable Object> combination = new ArrayList<>(keyValues);
            wrapped = true;
            for (int i = 0; i < indexes.length; i++) {
                if (!(keyValues.get(i) instanceof List<?> elements)) continue;
                combination.set(i, elements.isEmpty() ? null : elements.get(indexes[i]));
                if (!wrapped) continue;
                wrapped = ++indexes[i] >= elements.size();
                if (wrapped) indexes[i] = 0;
            }
            action.accept(group(combination));
        }
    }

    /** Returns the group of a row without multivalue keys, or null if the aggregation skips it. */
    @Nullable GroupState groupOf(Row row) {
        List<@Nullable Object> keyValues = aggregation.keyValues(row);
        return keyValues == null ? null : group(keyValues);
    }

    /**
     * Adds the row count of each code of a column to its group, and returns the groups by code. The
     * column must be the only key. {@link FieldColumn#ABSENT} and codes without rows get no group.
     */
    @Nullable GroupState[] addCounts(FieldColumn column, int[] counts) {
        QueryWork.count((long) QueryWork.ITEM_STEPS * counts.length);
        IntToLongFunction ids = column.valueIds(groupsById::numberOfShape);
        @Nullable GroupState[] groupOfCode = new GroupState[counts.length];
        for (int code = 1; code < counts.length; code++) {
            if (counts[code] == 0) continue;
            long id = ids.applyAsLong(code);
            GroupState group = groupsById.get(id);
            if (group == null) group = groupOfValue(column.value(code), id);
            group.rows += counts[code];
            groupOfCode[code] = group;
        }
        return groupOfCode;
    }

    private GroupState groupOfValue(@Nullable Object value, long id) {
        List<@Nullable Object> keyValues = new ArrayList<>(1);
        keyValues.add(value);
        GroupState group = group(keyValues);
        groupsById.put(id, group);
        return group;
    }

    private GroupState group(List<@Nullable Object> keyValues) {
        Object key = hashKey(keyValues);
        GroupState group = groups.get(key);
        if (group == null) return newGroup(key, keyValues);
        for (int i = 0; i < keyValues.size(); i++) {
            if (GroupValues.isPreferred(keyValues.get(i), group.keyValues.get(i)))
                group.keyValues.set(i, keyValues.get(i));
        }
        return group;
    }

    private static @Nullable Object hashKey(List<@Nullable Object> keyValues) {
        if (keyValues.size() == 1) return Values.groupKey(keyValues.getFirst());
        List<@Nullable Object> key = new ArrayList<>(keyValues.size());
        for (Object value : keyValues) key.add(Values.groupKey(value));
        return key;
    }

    private GroupState newGroup(@Nullable Object key, List<@Nullable Object> keyValues) {
        if (groups.size() == GROUPS_MAX) throw QueryBudget.exceeded(GROUPS_MAX + " groups");
        var accumulators = new Accumulator[aggregation.inputs().size()];
        memory.add(
                GROUP_BYTES
                        + QueryBudget.sizeOf(key)
                        + (long) ACCUMULATOR_BYTES * accumulators.length);
        Arrays.setAll(accumulators, i -> aggregation.inputs().get(i).create(memory));
        var group = new GroupState(keyValues, accumulators);
        groups.put(key, group);
        return group;
    }

    /**
     * Appends the partial states to a message, and returns the message. The table is then empty.
     * Its memory covers the message until then, because each group is dropped when it is written.
     */
    public byte[] drainTo(ValueOutput out) {
        return drainTo(out, _ -> {});
    }

    private byte[] drainTo(ValueOutput out, Consumer<GroupState> beforeWrite) {
        groupsById = new GroupsById(memory);
        lastGroup = null;
        out.writeLong(groups.size());
        long written = 0;
        for (Iterator<GroupState> each = groups.values().iterator();
                each.hasNext();
                each.remove()) {
            GroupState group = each.next();
            budget.checkDeadline(written++);
            beforeWrite.accept(group);
            out.writeValues(group.keyValues).writeLong(group.rows);
            for (Accumulator accumulator : group.accumulators) accumulator.write(out);
        }
        byte[] message = out.take();
        memory.releaseAll();
        return message;
    }

    /** Moves the groups of a table of the same aggregation here, and returns their encoding. */
    public byte[] takeAll(GroupTable other) {
        byte[] partial = other.drainTo(new ValueOutput());
        mergeCharged(partial);
        return partial;
    }

    /**
     * Moves the groups of another thread's table here. Condensed percentile states are combined
     * directly, because their encoding is either much larger or less accurate.
     */
    public void moveFrom(GroupTable other) {
        mergeCharged(other.drainTo(new ValueOutput(), this::moveCondensedStates));
    }

    private void moveCondensedStates(GroupState source) {
        for (int i = 0; i < source.accumulators.length; i++) {
            if (source.accumulators[i] instanceof PercentileAccumulator state
                    && state.isCondensed())
                ((PercentileAccumulator) group(source.keyValues).accumulators[i]).moveFrom(state);
        }
    }

    private void mergeCharged(byte[] partial) {
        budget.reserve(partial.length);
        merge(new ValueInput(partial));
        budget.release(partial.length);
    }

    /** Merges the partial states that {@link #drainTo} wrote. */
    public void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--) {
            budget.checkDeadline(left);
            GroupState group = group(in.readValues());
            group.rows += in.readLong();
            for (Accumulator accumulator : group.accumulators) accumulator.merge(in);
        }
    }

    /** Returns whether a result is an estimate. */
    public boolean isApproximate() {
        return groups.values().stream()
                .flatMap(group -> Arrays.stream(group.accumulators))
                .anyMatch(Accumulator::isApproximate);
    }

    /**
     * Passes the result rows to the consumer until it returns false. Rows are sorted by their keys,
     * so that an offset means the same in repeated queries.
     */
    public void emit(Predicate<Map<String, Object>> consumer) {
        if (aggregation.keys().isEmpty()) group(new ArrayList<>());
        SeriesLimit limit = aggregation.seriesLimit();
        if (limit != null) limitSeries(limit);
        var sorted = new ArrayList<>(groups.values());
        Aggregation.Ranking top = aggregation.top();
        if (top != null) {
            emitTop(top, sorted, consumer);
            return;
        }
        sorted.sort(byKeys(aggregation.keys().size()));
        long mark = QueryWork.mark();
        for (int i = 0; i < sorted.size(); i++) {
            budget.checkDeadline(i);
            if (!consumer.test(resultRow(sorted.get(i)))) return;
            QueryWork.releaseTo(mark);
        }
    }

    private void limitSeries(SeriesLimit limit) {
        var sorted = new ArrayList<>(groups.values());
        // The rounding of a score must not depend on the order in which the groups have arrived.
        sorted.sort(byKeys(aggregation.keys().size()));
        var scores = new HashMap<Object, Double>();
        for (int i = 0; i < sorted.size(); i++) {
            budget.checkDeadline(i);
            Object series = Values.groupKey(sorted.get(i).keyValues.getLast());
            if (series != null) scores.merge(series, score(sorted.get(i)), Double::sum);
        }
        Set<Object> kept = limit.choose(scores);
        sorted.removeIf(group -> kept.contains(Values.groupKey(group.keyValues.getLast())));
        lastGroup = null;
        for (GroupState group : sorted) groups.remove(hashKey(group.keyValues));
        var out = new ValueOutput();
        while (!sorted.isEmpty()) {
            budget.checkDeadline(sorted.size());
            GroupState group = sorted.removeLast();
            String series = group.keyValues.getLast() == null ? limit.missing() : limit.other();
            if (series == null) continue;
            group.keyValues.set(group.keyValues.size() - 1, series);
            GroupState target = group(group.keyValues);
            target.rows += group.rows;
            for (int i = 0; i < group.accumulators.length; i++) {
                group.accumulators[i].write(out);
                target.accumulators[i].merge(new ValueInput(out.take()));
            }
        }
    }

    /** Returns the value of the only aggregate, or the number of rows if there are several. */
    private double score(GroupState group) {
        if (aggregation.calls().size() > 1) return (double) group.rows;
        long mark = QueryWork.mark();
        Number value = Values.number(resultRow(group).get(aggregation.calls().getFirst().name()));
        QueryWork.releaseTo(mark);
        return value == null ? 0 : value.doubleValue() + 0.0;
    }

    private static Comparator<GroupState> byKeys(int count) {
        return (a, b) -> GroupValues.compare(a.keyValues, b.keyValues, count);
    }

    private Map<String, Object> resultRow(GroupState group) {
        QueryWork.count((long) QueryWork.ITEM_STEPS * aggregation.calls().size());
        var row = new LinkedHashMap<String, Object>();
        for (int i = 0; i < group.keyValues.size(); i++) {
            Object value = group.keyValues.get(i);
            if (value != null) row.put(aggregation.keys().get(i), value);
        }
        var matched = new LinkedHashMap<String, Object>();
        for (int i = 0; i < aggregation.calls().size(); i++) {
            AggregateCall call = aggregation.calls().get(i);
            int input = aggregation.inputOfCall(i);
            Object value =
                    input == Aggregation.ROW_COUNT
                            ? Long.valueOf(group.rows)
                            : group.accumulators[input].result(call);
            // The accumulators have already reserved the memory of the elements.
            if (value instanceof List<?> list)
                QueryWork.allocate((long) Integer.BYTES * list.size());
            if (value instanceof Map<?, ?> columns) {
                QueryWork.allocate((long) ACCUMULATOR_BYTES * columns.size());
                columns.forEach(
                        (name, result) ->
                                FieldsAccumulator.putOnce(matched, (String) name, result));
                continue;
            }
            if (value != null && call.kind().periodSeconds() > 0)
                value = perPeriod(value, call, group);
            if (value != null) row.put(call.name(), value);
        }
        if (matched.isEmpty()) return row;
        // A column that the query names has priority, even if it is null.
        aggregation.columns().forEach(matched::remove);
        row.putAll(matched);
        return row;
    }

    private @Nullable Object perPeriod(Object sum, AggregateCall call, GroupState group) {
        var start = (Instant) Objects.requireNonNull(group.keyValues.getFirst());
        double scaled = ((Number) sum).doubleValue() * call.kind().periodSeconds();
        return Accumulator.finite(scaled / aggregation.bucketSeconds(start));
    }

    private void emitTop(
            Aggregation.Ranking top,
            List<GroupState> all,
            Predicate<Map<String, Object>> consumer) {
        Comparator<GroupState> byPartition = byKeys(top.by().size());
        all.sort(
                byPartition
                        .thenComparingLong(group -> top.rare() ? group.rows : -group.rows)
                        .thenComparing(byKeys(aggregation.keys().size())));
        int end = 0;
        while (end < all.size()) {
            int start = end;
            long total = 0;
            while (end < all.size() && byPartition.compare(all.get(start), all.get(end)) == 0)
                total += all.get(end++).rows;
            long others = total;
            for (int i = start; i < end && i - start < top.count(); i++) {
                budget.checkDeadline(i);
                others -= all.get(i).rows;
                if (!consumer.test(withShare(top, resultRow(all.get(i)), all.get(i).rows, total)))
                    return;
            }
            String label = top.other();
            if (label == null || others == 0) continue;
            Map<String, Object> row = resultRow(all.get(start));
            aggregation.keys().stream().skip(top.by().size()).forEach(key -> row.put(key, label));
            if (!consumer.test(withShare(top, row, others, total))) return;
        }
    }

    private static Map<String, Object> withShare(
            Aggregation.Ranking top, Map<String, Object> row, long count, long total) {
        if (top.countField() != null) row.put(top.countField(), count);
        if (top.percentField() != null) row.put(top.percentField(), 100.0 * count / total);
        return row;
    }
}
