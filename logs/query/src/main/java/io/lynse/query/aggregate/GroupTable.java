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
 *
 * <p>A table with {@link PageBounds} holds one page of the groups, and ignores all other rows.
 */
public final class GroupTable {
    public static final int GROUPS_MAX = 1_000_000;

    private static final int GROUP_BYTES = 112;
    private static final int ACCUMULATOR_BYTES = 96;

    /** The state of one group. */
    static final class GroupState {
        final List<@Nullable Object> keyValues;
        final Accumulator[] accumulators;
        private final TableMemory memory;
        long rows;

        private GroupState(
                List<@Nullable Object> keyValues, Accumulator[] accumulators, TableMemory memory) {
            this.memory = memory;
            this.keyValues = keyValues;
            this.accumulators = accumulators;
        }
    }

    private final Aggregation aggregation;
    private final QueryBudget budget;
    private final TableMemory memory;
    private final Map<@Nullable Object, GroupState> groups = new HashMap<>();
    private final @Nullable PageBounds bounds;
    private GroupsById groupsById;

    /** Consecutive rows often have the same keys. */
    private @Nullable GroupState lastGroup;

    private long addedRows;
    private long combinations;

    public GroupTable(Aggregation aggregation, QueryBudget budget) {
        this(aggregation, budget, null);
    }

    public GroupTable(Aggregation aggregation, QueryBudget budget, @Nullable PageBounds bounds) {
        this.bounds = bounds;
        this.aggregation = aggregation;
        this.budget = budget;
        memory = new TableMemory(budget);
        groupsById = new GroupsById(memory);
    }

    public long heapBytes() {
        return memory.usedBytes();
    }

    /** Returns the number of groups. */
    public int size() {
        return groups.size();
    }

    /** Returns a consumer that adds the result rows of another aggregation. */
    public Predicate<Map<String, Object>> collector() {
        var row = new Row();
        return fields -> {
            long mark = QueryWork.mark();
            add(row.reset(fields));
            QueryWork.releaseTo(mark);
            return true;
        };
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
                lastGroup = groupInPage(keyValues);
            if (lastGroup != null) action.accept(lastGroup);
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
            GroupState group = groupInPage(combination);
            if (group != null) action.accept(group);
        }
    }

    /** Returns the group of a row without multivalue keys, or null if the table skips it. */
    @Nullable GroupState groupOf(Row row) {
        List<@Nullable Object> keyValues = aggregation.keyValues(row);
        return keyValues == null ? null : groupInPage(keyValues);
    }

    /**
     * Adds the row count of each code of a column to its group, and returns the groups by code. The
     * column must be the only key. {@link FieldColumn#ABSENT} and codes without rows get no group.
     */
    @Nullable GroupState[] addCounts(FieldColumn column, int[] counts) {
        QueryWork.count((long) QueryWork.ITEM_STEPS * counts.length);
        // The cache by id would keep evicted groups.
        IntToLongFunction ids =
                bounds != null
                        ? _ -> FieldColumn.NO_ID
                        : column.valueIds(groupsById::numberOfShape);
        @Nullable GroupState[] groupOfCode = new GroupState[counts.length];
        for (int code = 1; code < counts.length; code++) {
            if (counts[code] == 0) continue;
            long id = ids.applyAsLong(code);
            GroupState group = groupsById.get(id);
            if (group == null) group = groupOfValue(column.value(code), id);
            if (group == null) continue;
            group.rows += counts[code];
            groupOfCode[code] = group;
        }
        return groupOfCode;
    }

    private @Nullable GroupState groupOfValue(@Nullable Object value, long id) {
        List<@Nullable Object> keyValues = new ArrayList<>(1);
        keyValues.add(value);
        GroupState group = groupInPage(keyValues);
        if (group != null) groupsById.put(id, group);
        return group;
    }

    private @Nullable GroupState groupInPage(List<@Nullable Object> keyValues) {
        if (bounds == null) return group(keyValues);
        if (bounds.isFull(memory.usedBytes(), budget) && groups.size() > 1)
            endPageAt(bounds.evictionPoint(groups.values()));
        return bounds.contains(keyValues) ? group(keyValues) : null;
    }

    /** Returns the position after which the next page starts, or an empty list if there is none. */
    public List<@Nullable Object> pageEnd() {
        return bounds == null ? List.of() : bounds.last();
    }

    /** Evicts the groups beyond a {@link #pageEnd}, and ignores their rows afterwards. */
    public void endPageAt(List<@Nullable Object> position) {
        if (bounds == null || !bounds.endAt(position)) return;
        lastGroup = null;
        for (Iterator<GroupState> each = groups.values().iterator(); each.hasNext(); ) {
            GroupState group = each.next();
            if (bounds.contains(group.keyValues)) continue;
            if (group.accumulators.length > 0) group.memory.detach();
            memory.add(-fixedBytes(hashKey(group.keyValues)));
            each.remove();
        }
        memory.releaseUnused();
    }

    /** Returns true only if the page has no group for the events between two inclusive times. */
    boolean excludesTimes(long minNanos, long maxNanos) {
        if (bounds == null) return false;
        Object min = aggregation.firstKeyAt(minNanos);
        Object max = aggregation.firstKeyAt(maxNanos);
        return min != null && max != null && bounds.excludes(min, max);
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
        memory.add(fixedBytes(key));
        boolean needsOwnCounter = bounds != null && !aggregation.inputs().isEmpty();
        GroupState group = newState(keyValues, needsOwnCounter ? memory.newPart() : memory);
        groups.put(key, group);
        return group;
    }

    private long fixedBytes(@Nullable Object key) {
        int inputs = aggregation.inputs().size();
        int counters = bounds != null && inputs > 0 ? 1 : 0;
        return GROUP_BYTES
                + QueryBudget.sizeOf(key)
                + (long) ACCUMULATOR_BYTES * (inputs + counters);
    }

    private GroupState newState(List<@Nullable Object> keyValues, TableMemory counter) {
        var accumulators = new Accumulator[aggregation.inputs().size()];
        Arrays.setAll(accumulators, i -> aggregation.inputs().get(i).create(counter));
        return new GroupState(keyValues, accumulators, counter);
    }

    /**
     * Appends the partial states to a message, and returns the message. The table is then empty.
     * Its memory covers the message until then, because each group is dropped when it is written.
     */
    public byte[] drainTo(ValueOutput out) {
        return drainTo(out, _ -> {}, new byte[0]);
    }

    /** Also appends encoded values after the states. */
    public byte[] drainTo(ValueOutput out, byte[] trailer) {
        return drainTo(out, _ -> {}, trailer);
    }

    private byte[] drainTo(ValueOutput out, Consumer<GroupState> beforeWrite, byte[] trailer) {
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
        byte[] message = out.append(trailer).take();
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
        endPageAt(other.pageEnd());
        other.endPageAt(pageEnd());
        mergeCharged(other.drainTo(new ValueOutput(), this::moveCondensedStates, new byte[0]));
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
        merge(in, _ -> true);
    }

    /**
     * Merges the states of {@link Aggregation#withAbsolutePanes}, except for the panes outside an
     * inclusive range.
     */
    public void mergePanes(ValueInput in, long minNanos, long maxNanos) {
        merge(in, keyValues -> aggregation.convertPane(keyValues, minNanos, maxNanos));
    }

    private void merge(ValueInput in, Predicate<List<@Nullable Object>> accepts) {
        for (int left = in.readCount(); left > 0; left--) {
            budget.checkDeadline(left);
            List<@Nullable Object> keyValues = in.readValues();
            GroupState group = accepts.test(keyValues) ? groupInPage(keyValues) : null;
            // Only an accumulator can find the end of its encoding.
            if (group == null) group = newState(keyValues, TableMemory.uncounted());
            group.rows += in.readLong();
            for (Accumulator accumulator : group.accumulators) accumulator.merge(in);
        }
    }

    /** Drops all groups, so that a remaining reference to the table keeps none on the heap. */
    public void clear() {
        groups.clear();
        lastGroup = null;
        memory.releaseAll();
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

        SeriesLimit limit = aggregation.seriesLimit();
        if (limit != null) limitSeries(limit);
        Aggregation.Ranking top = aggregation.top();
        if (top == null) {
            emitGroups(consumer);
            return;
        }
        var ranking = new TopGroups(top, aggregation.keys(), budget, consumer);
        if (ranking.addAll(this)) ranking.flush();
    }

    /**
     * Passes one row for each group to the consumer. Returns false as soon as the consumer does.
     */
    boolean emitGroups(Predicate<Map<String, Object>> consumer) {
        long mark = QueryWork.mark();
        long emitted = 0;
        for (Iterator<Map<String, Object>> rows = rows(); rows.hasNext(); ) {
            budget.checkDeadline(emitted++);
            if (!consumer.test(rows.next())) return false;
            QueryWork.releaseTo(mark);
        }
        return true;
    }

    /** Returns one row for each group, in the order of the keys. */
    public Iterator<Map<String, Object>> rows() {
        if (aggregation.keys().isEmpty()) group(new ArrayList<>());
        return sortedGroups(aggregation.keys().size()).stream().map(this::resultRow).iterator();
    }

    /** Returns the groups, sorted by this many keys from the leading key. */
    List<GroupState> sortedGroups(int keyCount) {
        int leadingKey = bounds == null ? 0 : bounds.page().leadingKey();
        var sorted = new ArrayList<>(groups.values());
        sorted.sort((a, b) -> {
            for (int i = 0, key = leadingKey; i < keyCount; i++, key++) {
                if (key == a.keyValues.size()) key = 0;
                int order = GroupValues.compare(a.keyValues.get(key), b.keyValues.get(key));
                if (order != 0) return order;
            }
            return 0;
        });
        return sorted;
    }

    private void limitSeries(SeriesLimit limit) {
        // The rounding of a score must not depend on the order in which the groups have arrived.
        List<GroupState> sorted = sortedGroups(aggregation.keys().size());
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
        while (!sorted.isEmpty()) {
            budget.checkDeadline(sorted.size());
            GroupState group = sorted.removeLast();
            String series = group.keyValues.getLast() == null ? limit.missing() : limit.other();
            if (series != null) addToSeries(group, series);
        }
    }

    /** Merges a group that is not in this table into the group with another last key. */
    void addToSeries(GroupState group, Object series) {
        group.keyValues.set(group.keyValues.size() - 1, series);
        GroupState target = group(group.keyValues);
        target.rows += group.rows;
        for (int i = 0; i < group.accumulators.length; i++) {
            var out = new ValueOutput();
            group.accumulators[i].write(out);
            target.accumulators[i].merge(new ValueInput(out.take()));
        }
    }

    /** Returns the value of the only aggregate, or the number of rows if there are several. */
    double score(GroupState group) {
        if (aggregation.calls().size() > 1) return (double) group.rows;
        long mark = QueryWork.mark();
        Number value = Values.number(resultRow(group).get(aggregation.calls().getFirst().name()));
        QueryWork.releaseTo(mark);
        return value == null ? 0 : value.doubleValue() + 0.0;
    }

    Map<String, Object> resultRow(GroupState group) {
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
                columns.forEach((name, result) ->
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
}
