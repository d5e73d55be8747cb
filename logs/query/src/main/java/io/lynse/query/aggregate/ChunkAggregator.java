package io.lynse.query.aggregate;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.ArrayPath;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.logql.LevelField;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ColumnNumbers;
import io.lynse.query.source.CountedReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/** Adds the events of chunks to a group table. Not thread-safe. */
public final class ChunkAggregator {
    /** Marks a dictionary code whose value the accumulator skips. */
    private static final Object SKIPPED = new Object();

    /** All numbers of a column are decoded only if it has at most this many per selected row. */
    private static final int NUMBERS_PER_ROW_MAX = 4;

    private final Aggregation aggregation;
    private final EventSelection selection;
    private final QueryBudget budget;
    private final GroupTable table;
    private final boolean transformsRows;
    private final boolean keysAreStored;
    private final boolean needsOnlyChunkSize;
    private final boolean readsOnlyColumns;
    private final Row row = new Row();

    // New arrays for each chunk would displace the states of the groups from the CPU cache.
    private int[] keyCodes = {};
    private int[] argumentCodes = {};

    public ChunkAggregator(Aggregation aggregation, EventSelection selection, QueryBudget budget) {
        this(aggregation, selection, budget, null);
    }

    /**
     * @param bounds null to collect all groups
     */
    public ChunkAggregator(
            Aggregation aggregation,
            EventSelection selection,
            QueryBudget budget,
            @Nullable PageBounds bounds) {
        this.aggregation = aggregation;
        this.selection = selection;
        this.budget = budget;
        table = new GroupTable(aggregation, budget, bounds);
        transformsRows =
                aggregation.hasWildcards() || selection.needsTransforms(aggregation.reads());
        keysAreStored = aggregation.keys().stream().noneMatch(selection::mayChange);
        readsOnlyColumns =
                !transformsRows
                        && !aggregation.needsTime()
                        && aggregation.inputs().stream()
                                .allMatch(input -> columnName(input) != null);
        needsOnlyChunkSize =
                selection.keepsAll()
                        && keysAreStored
                        && aggregation.inputs().isEmpty()
                        && aggregation.keys().stream()
                                .skip(aggregation.isTimechart() ? 1 : 0)
                                .allMatch(LogEvent.INDEX::equals);
    }

    public GroupTable table() {
        return table;
    }

    /**
     * Adds all events of a chunk without reading it, if the query only counts and they all belong
     * to one group. Otherwise returns false.
     */
    public boolean tryAddUnread(String stream, EventChunk chunk) {
        if (!needsOnlyChunkSize) return false;
        if (aggregation.isTimechart()
                && bucket(chunk.minTimeNanos()) != bucket(chunk.maxTimeNanos())) return false;
        row.reset(
                Map.of(
                        LogEvent.INDEX,
                        stream,
                        LogEvent.TIME,
                        Values.instant(chunk.minTimeNanos())));
        GroupTable.GroupState group = table.groupOf(row);
        if (group != null) group.rows += chunk.size();
        return true;
    }

    /** Returns true only if the page has no group for the events between two inclusive times. */
    public boolean excludesTimes(long minNanos, long maxNanos) {
        return table.excludesTimes(minNanos, maxNanos)
                && !(aggregation.isTimechart() && selection.mayChange(LogEvent.TIME));
    }

    /** Returns the few fields that the query is expected to read, or null if it can read more. */
    public @Nullable Set<String> columns() {
        if (needsOnlyChunkSize) return Set.of(LogEvent.TIME);
        if (listsSources()) return Set.of(LogEvent.SOURCE);
        Set<String> fields = selection.reads();
        if (fields == null || aggregation.hasWildcards()) return null;
        fields.addAll(aggregation.reads());
        if (aggregation.needsTime() || aggregation.isTimechart()) fields.add(LogEvent.TIME);

        if (fields.contains(LogEvent.RAW) || fields.contains(LevelField.NAME)) return null;
        return fields.stream()
                .map(ArrayPath::arrayOf)
                .map(Row::resolveAlias)
                .collect(Collectors.toSet());
    }

    /** Returns null unless the query counts all events by unmodified fields. */
    public Aggregation.@Nullable CountedFields countedFields() {
        return selection.keepsAll() && !transformsRows && !needsOnlyChunkSize
                ? aggregation.countedFields()
                : null;
    }

    /** Returns whether the query needs only the count and the time range of each source. */
    public boolean listsSources() {
        return selection.keepsAll()
                && !transformsRows
                && !aggregation.isTimechart()
                && !needsOnlyChunkSize
                && aggregation.keys().stream()
                        .allMatch(key ->
                                key.equals(LogEvent.INDEX)
                                        || LogEvent.SOURCE.equals(Row.columnName(key)))
                && aggregation.inputs().stream()
                        .allMatch(input ->
                                input.kind() == AccumulatorKind.EXTREMES
                                        && LogEvent.TIME.equals(input.field()));
    }

    /**
     * Adds all events of a chunk without reading their times, if the query {@link #listsSources}
     * and they have one source. The chunk's time range must be exact.
     */
    public boolean tryAddOneSource(String stream, EventChunk chunk, ChunkReader reader) {
        if (!listsSources()) return false;
        FieldColumn sources = reader.column(LogEvent.SOURCE);
        if (sources != null) {
            int[] codes = sources.codes();
            if (!Arrays.equals(codes, 0, chunk.size() - 1, codes, 1, chunk.size())) return false;
        }
        GroupTable.GroupState group = table.groupOf(row.reset(stream, reader, 0));
        if (group == null) return true;
        group.rows += chunk.size();
        for (Accumulator extremes : group.accumulators) {
            extremes.add(Values.instant(chunk.minTimeNanos()), RowTime.UNUSED);
            extremes.add(Values.instant(chunk.maxTimeNanos()), RowTime.UNUSED);
        }
        return true;
    }

    public Aggregation aggregation() {
        return aggregation;
    }

    /** Adds a row that has passed the chunk filters, and that stands for several events. */
    public void addCounted(String stream, CountedReader reader, int at, long events) {
        row.reset(stream, reader, at);
        if (transformsRows && !selection.transform(row)) return;
        GroupTable.GroupState group = table.groupOf(row);
        if (group == null) return;
        group.rows += events;
        for (int i = 0; i < group.accumulators.length; i++)
            aggregation.inputs().get(i).addTo(group.accumulators[i], row, RowTime.UNUSED);
    }

    /** Adds the given rows of a chunk, which have passed the selection's chunk filters. */
    public void add(String stream, EventChunk chunk, ChunkReader reader, BitSet rows) {
        if (rows.isEmpty()) return;
        FieldColumn onlyKey = keysAreStored && readsOnlyColumns ? onlyKeyColumn(reader) : null;
        if (onlyKey != null) {
            addByOneKey(stream, chunk, reader, rows, onlyKey);
            return;
        }
        KeySlots slots = keysAreStored ? slots(stream, chunk, reader, rows) : null;
        if (slots != null && readsOnlyColumns) addColumns(stream, chunk, reader, rows, slots);
        else addRows(stream, reader, rows, slots);
    }

    /** Is like {@link #addColumns}, with the codes of the key as the slots. */
    private void addByOneKey(
            String stream, EventChunk chunk, ChunkReader reader, BitSet rows, FieldColumn key) {
        keyCodes = withRoomFor(chunk, keyCodes);
        int[] codes = key.codes(keyCodes);
        var counts = new int[key.codeCount()];
        RowRun.forEach(rows, (from, to) -> count(codes, from, to, counts));
        GroupTable.@Nullable GroupState[] groupOfCode = table.addCounts(key, counts);
        if (counts[FieldColumn.ABSENT] > 0) {
            int sample = rows.nextSetBit(0);
            while (codes[sample] != FieldColumn.ABSENT) sample = rows.nextSetBit(sample + 1);
            GroupTable.GroupState group = table.groupOf(row.reset(stream, reader, sample));
            if (group != null) group.rows += counts[FieldColumn.ABSENT];
            groupOfCode[FieldColumn.ABSENT] = group;
        }
        for (int input = 0; input < aggregation.inputs().size(); input++)
            addColumn(input, chunk, reader, rows, codes, groupOfCode);
    }

    private static int[] withRoomFor(EventChunk chunk, int[] buffer) {
        return buffer.length >= chunk.size() ? buffer : new int[chunk.size() + chunk.size() / 8];
    }

    /** Counts the rows of each slot, and then makes one pass over the column of each argument. */
    private void addColumns(
            String stream, EventChunk chunk, ChunkReader reader, BitSet rows, KeySlots slots) {
        var groupOfSlot = new GroupTable.GroupState[slots.count()];
        var counts = new int[slots.count()];
        var sampleRows = new int[slots.count()];
        if (slots.count() == 1) {
            counts[0] = rows.cardinality();
            sampleRows[0] = rows.nextSetBit(0);
        } else {
            RowRun.forEach(rows, (from, to) -> count(slots.slots(), from, to, counts, sampleRows));
        }
        // If the chunk is in one bucket, its times need not be read.
        boolean inOneBucket =
                aggregation.isTimechart()
                        && aggregation.keys().lastIndexOf(LogEvent.TIME) == 0
                        && bucket(chunk.minTimeNanos()) == bucket(chunk.maxTimeNanos());

        for (int slot = 0; slot < counts.length; slot++) {
            if (counts[slot] == 0) continue;
            budget.checkDeadline(slot);

            row.reset(stream, reader, sampleRows[slot]);
            if (inOneBucket) row.set(LogEvent.TIME, Values.instant(chunk.minTimeNanos()));
            GroupTable.GroupState group = table.groupOf(row);
            if (group == null) continue;
            group.rows += counts[slot];
            groupOfSlot[slot] = group;
        }
        for (int input = 0; input < aggregation.inputs().size(); input++)
            addColumn(input, chunk, reader, rows, slots.slots(), groupOfSlot);
    }

    /** Returns null unless the groups have one key, which is a column of the chunk. */
    private @Nullable FieldColumn onlyKeyColumn(ChunkReader reader) {
        if (aggregation.keys().size() != 1) return null;
        String key = aggregation.keys().getFirst();
        String name = aggregation.derivedKey(key) == null ? Row.columnName(key) : null;
        return name == null ? null : reader.column(name);
    }

    private static void count(int[] slots, int from, int to, int[] counts) {
        for (int at = from; at < to; at++) counts[slots[at]]++;
    }

    private static void count(int[] slots, int from, int to, int[] counts, int[] sampleRows) {
        for (int at = from; at < to; at++) {
            counts[slots[at]]++;
            sampleRows[slots[at]] = at;
        }
    }

    private void addColumn(
            int index,
            EventChunk chunk,
            ChunkReader reader,
            BitSet rows,
            int[] slots,
            GroupTable.@Nullable GroupState[] groupOfSlot) {
        Aggregation.Input input = aggregation.inputs().get(index);
        FieldColumn column = reader.column(Objects.requireNonNull(columnName(input)));
        if (column == null) return;
        budget.checkDeadline();
        boolean decodesAll =
                input.kind().takesNumbers()
                        && column.codeLimit() / NUMBERS_PER_ROW_MAX <= rows.cardinality();
        ColumnNumbers numbers = decodesAll ? column.numbers() : null;
        if (numbers != null) {
            var targets = accumulators(groupOfSlot, index, NumberAccumulator[]::new);
            argumentCodes = withRoomFor(chunk, argumentCodes);
            int[] codes = column.codes(argumentCodes);
            long[] integers = numbers.integers();
            BitSet remaining =
                    integers != null && input.kind() == AccumulatorKind.PERCENTILES
                            ? PercentileAccumulator.countRows(targets, slots, integers, codes, rows)
                            : rows;
            RowRun.forEach(
                    remaining, (from, to) -> addNumbers(numbers, codes, from, to, slots, targets));
            return;
        }
        var accumulators = accumulators(groupOfSlot, index, Accumulator[]::new);
        Argument argument = columnArgument(input.kind(), column);
        RowRun.forEach(
                rows,
                (from, to) -> {
                    for (int at = from; at < to; at++) {
                        Accumulator accumulator = accumulators[slots[at]];
                        if (accumulator == null) continue;
                        Object value = argument.valueAt(at);
                        if (value != null) accumulator.add(value, RowTime.UNUSED);
                    }
                });
    }

    /** Returns the accumulator of one input for each slot, or null if the slot has no group. */
    private static <T extends Accumulator> T[] accumulators(
            GroupTable.@Nullable GroupState[] groupOfSlot, int input, IntFunction<T[]> newArray) {
        T[] typed = newArray.apply(groupOfSlot.length);
        Accumulator[] accumulators = typed;
        for (int slot = 0; slot < groupOfSlot.length; slot++) {
            GroupTable.GroupState group = groupOfSlot[slot];
            if (group != null) accumulators[slot] = group.accumulators[input];
        }
        return typed;
    }

    private static void addNumbers(
            ColumnNumbers numbers,
            int[] codes,
            int from,
            int to,
            int[] slots,
            NumberAccumulator[] accumulators) {
        for (int at = from; at < to; at++) {
            NumberAccumulator accumulator = accumulators[slots[at]];
            int code = codes[at];
            if (accumulator == null || code == FieldColumn.ABSENT) continue;
            if (numbers.isDouble(code)) accumulator.addDouble(numbers.doubleValue(code));
            else accumulator.addLong(numbers.longValue(code));
        }
    }

    private void addRows(String stream, ChunkReader reader, BitSet rows, @Nullable KeySlots slots) {
        GroupTable.@Nullable GroupState[] groupOfSlot =
                new GroupTable.GroupState[slots == null ? 0 : slots.count()];
        var arguments = new Argument[aggregation.inputs().size()];
        Arrays.setAll(arguments, i -> storedArgument(aggregation.inputs().get(i), reader));
        int visited = 0;
        for (int at = rows.nextSetBit(0); at >= 0; at = rows.nextSetBit(at + 1)) {
            budget.checkDeadline(visited++);
            row.reset(stream, reader, at);
            if (transformsRows && !selection.transform(row)) continue;
            if (slots == null) {
                int position = at;
                table.forEachGroup(row, each -> addRow(each, arguments, reader, position));
                continue;
            }
            int slot = slots.slots()[at];
            GroupTable.GroupState group = groupOfSlot[slot];
            if (group == null) group = table.groupOf(row);
            groupOfSlot[slot] = group;
            if (group != null) addRow(group, arguments, reader, at);
        }
    }

    private void addRow(
            GroupTable.GroupState group,
            @Nullable Argument[] arguments,
            ChunkReader reader,
            int at) {
        group.rows++;
        RowTime time =
                aggregation.needsTime()
                        ? RowTime.of(row, reader.timesNanos()[at], reader.sequence(at))
                        : RowTime.UNUSED;
        for (int i = 0; i < arguments.length; i++) {
            Argument stored = arguments[i];
            if (stored == null) {
                aggregation.inputs().get(i).addTo(group.accumulators[i], row, time);
                continue;
            }
            Object value = stored.valueAt(at);
            if (value != null) group.accumulators[i].add(value, time);
        }
    }

    /** Returns null if a key has no dictionary codes. */
    private @Nullable KeySlots slots(
            String stream, EventChunk chunk, ChunkReader reader, BitSet rows) {
        var slots = new KeySlots(rows);
        List<String> fields = aggregation.keys();
        if (aggregation.isTimechart()) {
            long first = bucket(chunk.minTimeNanos());
            long more = bucket(chunk.maxTimeNanos()) - first;
            if (more < 0 || more >= Integer.MAX_VALUE) return null;
            if (more > 0)
                slots.refine((int) more + 1, aggregation.buckets(reader.timesNanos(), rows, first));
            fields = fields.subList(1, fields.size());
        }
        for (String field : fields) {
            if (field.equals(LogEvent.INDEX)) continue;
            DerivedKey derived = aggregation.derivedKey(field);
            if (derived != null) {
                var codes = new int[chunk.size()];
                slots.refine(derived.encode(stream, reader, rows, codes), codes);
                continue;
            }
            String name = Row.columnName(field);
            if (field.equals(LevelField.NAME)) {
                var codes = new int[chunk.size()];
                slots.refine(LevelField.encode(stream, reader, rows, codes), codes);
                name = field;
            }
            if (name == null) return null;
            FieldColumn column = reader.column(name);
            if (column != null) slots.refine(column.codeCount(), column.codes());
        }
        return slots;
    }

    private long bucket(long timeNanos) {
        return aggregation.bucket(timeNanos);
    }

    /** Supplies the converted argument of one accumulator for the current row. */
    private interface Argument {
        @Nullable Object valueAt(int position);
    }

    /** Returns null unless the argument is an unmodified column. */
    private @Nullable String columnName(Aggregation.Input input) {
        String field = input.field();
        return field == null || selection.mayChange(field) ? null : Row.columnName(field);
    }

    /** Returns null unless the argument is an unmodified column. */
    private @Nullable Argument storedArgument(Aggregation.Input input, ChunkReader reader) {
        String name = columnName(input);
        if (name == null) return null;
        FieldColumn column = reader.column(name);
        return column == null ? _ -> null : columnArgument(input.kind(), column);
    }

    @SuppressWarnings("ReferenceEquality") // SKIPPED is a marker
    private static Argument columnArgument(AccumulatorKind kind, FieldColumn column) {
        int[] codes = column.codes();
        var converted = new Object[column.codeCount()];
        return position -> {
            int code = codes[position];
            Object value = converted[code];
            if (value == null) {
                value = Objects.requireNonNullElse(kind.convert(column.value(code)), SKIPPED);
                converted[code] = value;
            }
            return value == SKIPPED ? null : value;
        };
    }
}
