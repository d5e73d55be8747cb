package io.lynse.query.aggregate;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Expr;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * Aggregates for each group, which can be read after every row. They cover all rows so far, or a
 * sliding window. They are never estimates. Not thread-safe.
 *
 * <p>A row belongs to no group if a key is null, and to one group for each element if a key is a
 * multivalue.
 */
public final class RunningAggregates {
    private static final int GROUP_BYTES = 240;
    private static final int STATE_BYTES = 256;
    private static final int ENTRY_BYTES = 96;
    private static final int KEY_BYTES = 56;

    /**
     * The rows that the aggregates cover.
     *
     * @param rowsMax the number of the most recent rows, or 0 for no limit
     * @param global whether {@code rowsMax} counts the rows of all groups together
     * @param span rows at this distance in time or more leave the window; null for no limit
     */
    public record Window(int rowsMax, boolean global, @Nullable Duration span) {
        public static final Window UNBOUNDED = new Window(0, true, null);

        private boolean slides() {
            return rowsMax > 0 || span != null;
        }

        private boolean hasSharedLimit() {
            return span != null || (global && rowsMax > 0);
        }
    }

    private final class Group {
        final List<Object> key;
        final RunningState[] states = new RunningState[calls.size()];

        /** The positions of the rows in the window. */
        final ArrayDeque<Long> positions = new ArrayDeque<>(1);

        /** The results since the last change, because eventstats reads them for every row. */
        @Nullable Object @Nullable [] results;

        long resultBytes;

        Group(List<Object> key) {
            this.key = key;
            Arrays.setAll(states, i -> RunningState.of(calls.get(i), window.slides(), memory));
        }

        long bytes() {
            return GROUP_BYTES + QueryBudget.sizeOf(key) + (long) STATE_BYTES * states.length;
        }

        @Nullable Object result(int call) {
            if (results == null) {
                results = new Object[states.length];
                QueryWork.count((long) QueryWork.ITEM_STEPS * states.length);
                for (int i = 0; i < states.length; i++) {
                    results[i] = states[i].result();
                    // The states have already reserved the memory of the elements.
                    resultBytes += (long) Long.BYTES * Multivalues.elements(results[i]).size();
                }
                memory.add(resultBytes);
            }
            return results[call];
        }

        void dropResults() {
            memory.add(-resultBytes);
            resultBytes = 0;
            results = null;
        }
    }

    private record Entry(long position, @Nullable Instant time, Group group) {}

    private final List<AggregateCall> calls;
    private final List<String> by;
    private final Window window;
    private final CommandMemory commandMemory;
    private final TableMemory memory;
    private final List<CompiledExpression> arguments = new ArrayList<>();
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private final Group empty;
    private Map<List<Object>, Group> groups = new HashMap<>();
    private long position;

    public RunningAggregates(
            List<AggregateCall> calls, List<String> by, Window window, CommandMemory memory) {
        this.calls = calls;
        this.by = by;
        this.window = window;
        commandMemory = memory;
        this.memory = new TableMemory(memory);
        for (AggregateCall call : calls) {
            Expr argument = call.argument();
            arguments.add(
                    CompiledExpression.of(argument == null ? new Expr.Literal(true) : argument));
        }
        empty = new Group(List.of());
    }

    /** Returns the keys of the groups that the row belongs to. */
    public List<List<Object>> keysOf(Row row) {
        List<List<Object>> keys = List.of(List.of());
        for (String field : by) {
            var elements = new LinkedHashSet<Object>();
            for (Object element : Multivalues.elements(row.get(field))) {
                if (elements.add(Values.groupKey(element))) QueryWork.allocate(ENTRY_BYTES);
            }
            Multivalues.requireWithinLimit((long) keys.size() * elements.size());
            QueryWork.allocate(
                    (long) keys.size()
                            * elements.size()
                            * (KEY_BYTES
                                    + Long.BYTES * (keys.isEmpty() ? 0 : keys.getFirst().size())));
            var longer = new ArrayList<List<Object>>(keys.size() * elements.size());
            for (List<Object> key : keys) {
                for (Object element : elements) {
                    var extended = new ArrayList<Object>(key.size() + 1);
                    extended.addAll(key);
                    extended.add(element);
                    longer.add(extended);
                }
            }
            keys = longer;
        }
        return keys;
    }

    /** Adds the next row to its groups, and removes the rows that exceed the window's size. */
    public void add(Row row, List<List<Object>> keys) {
        position++;
        RowTime time = RowTime.of(row, 0, position);
        for (List<Object> key : keys) {
            commandMemory.checkDeadline();
            Group group = groups.get(key);
            if (group == null) {
                group = new Group(key);
                memory.add(group.bytes());
                groups.put(key, group);
            }
            group.dropResults();
            for (int i = 0; i < group.states.length; i++)
                group.states[i].add(arguments.get(i).evaluate(row), time);
            if (window.slides()) enter(group, time.time());
        }
        if (window.global && window.rowsMax > 0) {
            while (!entries.isEmpty() && entries.getFirst().position <= position - window.rowsMax)
                removeOldestEntry();
        }
    }

    private void enter(Group group, @Nullable Instant time) {
        memory.add(ENTRY_BYTES);
        group.positions.addLast(position);
        if (window.hasSharedLimit()) {
            memory.add(ENTRY_BYTES);
            entries.addLast(new Entry(position, time, group));
        }
        if (window.rowsMax > 0 && group.positions.size() > window.rowsMax) removeOldest(group);
    }

    /** Removes the rows that are too far from a time. Times must ascend or descend. */
    public void advanceTo(Instant now) {
        while (window.span != null && !entries.isEmpty()) {
            Instant time = entries.getFirst().time;
            if (time != null && Duration.between(time, now).abs().compareTo(window.span) < 0)
                return;
            removeOldestEntry();
        }
    }

    private void removeOldestEntry() {
        Entry entry = entries.removeFirst();
        memory.add(-ENTRY_BYTES);
        // The group's own limit may have removed the row already.
        if (entry.group.positions.getFirst() == entry.position) removeOldest(entry.group);
    }

    private void removeOldest(Group group) {
        commandMemory.checkDeadline();
        group.positions.removeFirst();
        group.dropResults();
        memory.add(-ENTRY_BYTES);
        for (RunningState state : group.states) state.removeOldest();
        if (!group.positions.isEmpty()) return;
        groups.remove(group.key);
        memory.add(-group.bytes());
    }

    /**
     * Sets the aggregates of these groups in a row, and removes those that are null. Several groups
     * give a multivalue. Without a group, the row is unchanged.
     */
    public void writeResults(List<List<Object>> keys, Map<String, Object> fields) {
        if (keys.isEmpty()) return;
        for (int i = 0; i < calls.size(); i++) {
            Object value = result(keys, i);
            if (value == null) fields.remove(calls.get(i).name());
            else fields.put(calls.get(i).name(), value);
        }
    }

    private @Nullable Object result(List<List<Object>> keys, int call) {
        if (keys.size() == 1) return groups.getOrDefault(keys.getFirst(), empty).result(call);
        var all = new ArrayList<Object>();
        for (List<Object> key : keys) {
            all.addAll(Multivalues.elements(groups.getOrDefault(key, empty).result(call)));
            Multivalues.requireWithinLimit(all.size());
        }
        QueryWork.allocate((long) Long.BYTES * all.size());
        return Multivalues.of(all);
    }

    /** Removes all rows, and releases their memory. */
    public void clear() {
        // Clearing a map takes time in proportion to its largest size.
        groups = new HashMap<>();
        entries.clear();
        memory.releaseAll();
    }
}
