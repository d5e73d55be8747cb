package io.lynse.query.aggregate;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Buckets;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.TimeExpression;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A compiled {@code stats}, {@code timechart}, {@code top} or {@code rare}. Thread-safe. */
public final class Aggregation {
    /**
     * The input of one accumulator.
     *
     * @param field the name of the field if the argument is only a field, otherwise null
     * @param pattern null unless the input is every field that this accepts
     */
    record Input(
            AccumulatorKind kind,
            CompiledExpression argument,
            @Nullable String field,
            @Nullable Predicate<String> pattern) {
        Accumulator create(TableMemory memory) {
            return pattern == null ? kind.create(memory) : new FieldsAccumulator(kind, memory);
        }

        void addTo(Accumulator accumulator, Row row, RowTime time) {
            if (pattern == null) {
                kind.addTo(accumulator, argument.evaluate(row), time);
                return;
            }
            Map<String, Object> fields = row.toMap();
            fields.keySet().removeIf(pattern.negate());
            accumulator.add(fields, time);
        }
    }

    /**
     * Keeps the most or the least frequent groups for each value of the first keys.
     *
     * @param countField null to omit the count
     * @param percentField null to omit the percentage
     * @param other the label of a row for the remaining groups, or null to omit them
     */
    public record Ranking(
            boolean rare,
            int count,
            List<String> by,
            @Nullable String countField,
            @Nullable String percentField,
            @Nullable String other) {
        /** Returns the columns after the group keys. */
        public List<String> results() {
            return Stream.of(countField, percentField).filter(Objects::nonNull).toList();
        }
    }

    /** The input index of a plain {@code count}, which needs no accumulator. */
    static final int ROW_COUNT = -1;

    private final List<String> keys;
    private final @Nullable Span span;
    private final @Nullable Ranking top;
    private final List<AggregateCall> calls;
    private final List<Input> inputs = new ArrayList<>();
    private final int[] inputOfCall;
    private final boolean needsTime;
    private @Nullable SeriesLimit seriesLimit;
    private Map<String, DerivedKey> derivedKeys = Map.of();
    private @Nullable Panes panes;

    /** Not null if the first key is the start of an absolute pane, instead of a pane's number. */
    private Panes.@Nullable Grid absolutePanes;

    private Aggregation(
            List<String> keys,
            @Nullable Span span,
            @Nullable Ranking top,
            List<AggregateCall> calls) {
        this.keys = keys;
        this.span = span;
        this.top = top;
        this.calls = calls;
        inputOfCall = new int[calls.size()];
        var indexes = new HashMap<List<Object>, Integer>();
        for (int i = 0; i < inputOfCall.length; i++) {
            Expr argument = calls.get(i).argument();
            if (argument == null) {
                inputOfCall[i] = ROW_COUNT;
                continue;
            }
            AccumulatorKind kind = AccumulatorKind.of(calls.get(i).kind());
            String pattern = calls.get(i).pattern();
            inputOfCall[i] =
                    indexes.computeIfAbsent(
                            List.of(kind, pattern == null ? argument : pattern),
                            _ -> inputs.size());
            if (inputOfCall[i] < inputs.size()) continue;
            String field = argument instanceof Expr.Field(String name) ? name : null;
            inputs.add(
                    pattern == null
                            ? new Input(kind, CompiledExpression.of(argument), field, null)
                            : new Input(
                                    kind,
                                    CompiledExpression.of(argument),
                                    null,
                                    matcher(pattern, keys)));
        }
        needsTime = inputs.stream().map(Input::kind).anyMatch(AccumulatorKind::isOrdered);
    }

    private static Predicate<String> matcher(String pattern, List<String> keys) {
        WildcardPattern names = WildcardPattern.of(pattern);
        boolean skipsInternal = pattern.startsWith("*");
        return name ->
                names.matches(name)
                        && !keys.contains(name)
                        && !(skipsInternal && name.startsWith("_"));
    }

    public static Aggregation of(List<String> by, List<AggregateCall> calls) {
        return new Aggregation(by, null, null, calls);
    }

    /** Returns an aggregation whose first key is the bucket of {@code _time}. */
    public static Aggregation overTime(Span span, List<String> by, List<AggregateCall> calls) {
        return new Aggregation(concat(List.of(LogEvent.TIME), by), span, null, calls);
    }

    /** Returns an aggregation that counts the combinations of the fields' values. */
    public static Aggregation ranked(Ranking ranking, List<String> fields) {
        return new Aggregation(concat(ranking.by(), fields), null, ranking, List.of());
    }

    /**
     * Returns an aggregation that counts rows, and keeps the greatest {@link Example} in a field.
     */
    public static Aggregation withExample(String key, String count, String example) {
        var field = new Expr.Field(example);
        Aggregation aggregation =
                of(
                        List.of(key),
                        List.of(
                                new AggregateCall(AggregateCall.Kind.COUNT, null, 0, count),
                                new AggregateCall(AggregateCall.Kind.MAX, field, 0, example)));
        aggregation.inputs.set(
                0, new Input(AccumulatorKind.EXAMPLE, CompiledExpression.of(field), example, null));
        return aggregation;
    }

    /**
     * Returns an aggregation with a {@link LabelSetAccumulator}, a count of the rows, and a sum.
     */
    public static Aggregation ofLabelSets(String labels, String count, String sum) {
        var field = new Expr.Field(labels);
        Aggregation aggregation =
                of(
                        List.of(),
                        List.of(
                                new AggregateCall(AggregateCall.Kind.VALUES, field, 0, labels),
                                new AggregateCall(AggregateCall.Kind.COUNT, null, 0, count),
                                new AggregateCall(
                                        AggregateCall.Kind.SUM, new Expr.Field(sum), 0, sum)));
        aggregation.inputs.set(
                0,
                new Input(AccumulatorKind.LABEL_SETS, CompiledExpression.of(field), labels, null));
        return aggregation;
    }

    /** Returns an aggregation by the same keys, whose result has a limited number of series. */
    public Aggregation withSeriesLimit(SeriesLimit limit) {
        var limited = new Aggregation(keys, span, top, calls);
        limited.seriesLimit = limit;
        return limited;
    }

    /**
     * Returns an aggregation in which some keys are functions of the stored event, instead of
     * fields. Only chunk filters may precede it.
     */
    public Aggregation withDerivedKeys(Map<String, DerivedKey> functions) {
        var derived = new Aggregation(keys, span, top, calls);
        derived.derivedKeys = Map.copyOf(functions);
        return derived;
    }

    /**
     * Returns an aggregation whose first key is the pane of the event's time, as a number or as a
     * time bucket. A page of groups then reads only the chunks of its times.
     */
    public Aggregation withPanes(Panes keyPanes) {
        var timed = new Aggregation(keys, span, top, calls);
        timed.derivedKeys = derivedKeys;
        timed.panes = keyPanes;
        return timed;
    }

    /**
     * Returns the form of this aggregation whose groups a query with another time range can reuse.
     */
    public Aggregation withAbsolutePanes() {
        if (panes == null || isTimechart()) return this;
        Aggregation absolute = withPanes(panes);
        absolute.absolutePanes = panes.grid();
        return absolute;
    }

    public boolean hasPanes() {
        return panes != null;
    }

    /** Returns null unless the first key divides the time range into several panes. */
    public Panes.@Nullable Grid paneGrid() {
        return panes == null ? null : panes.grid();
    }

    /**
     * Converts the keys of a group of {@link #withAbsolutePanes} to keys of this aggregation.
     * Returns false if the group's pane has no time in the inclusive range.
     */
    boolean convertPane(List<@Nullable Object> keyValues, long minNanos, long maxNanos) {
        if (panes == null) return true;
        Panes.Grid grid = panes.grid();
        long timeNanos = minNanos;
        if (grid != null) {
            Object start = Objects.requireNonNull(keyValues.getFirst());
            timeNanos =
                    start instanceof Instant bucket ? TimeExpression.nanos(bucket) : (Long) start;
            if (timeNanos < grid.startOf(minNanos) || timeNanos > maxNanos) return false;
        }
        keyValues.set(0, firstKeyAt(timeNanos));
        return true;
    }

    /** Returns the first key of an event, or null if its time does not determine the key. */
    public @Nullable Object firstKeyAt(long timeNanos) {
        if (absolutePanes != null) return absolutePanes.startOf(timeNanos);
        if (panes != null && !isTimechart()) return panes.paneOrder(timeNanos);
        return isTimechart() ? bucketStart(Values.instant(timeNanos)) : null;
    }

    public @Nullable DerivedKey derivedKey(String key) {
        return derivedKeys.get(key);
    }

    @Nullable SeriesLimit seriesLimit() {
        return seriesLimit;
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Returns the output columns, group keys first. */
    public List<String> columns() {
        return concat(keys, results()).stream().distinct().toList();
    }

    /** Returns the output columns after the group keys. */
    public List<String> results() {
        return top != null
                ? top.results()
                : calls.stream()
                        .filter(call -> call.pattern() == null)
                        .map(AggregateCall::name)
                        .toList();
    }

    /**
     * Returns whether the aggregation also reads and writes fields whose names depend on the data.
     */
    public boolean hasWildcards() {
        return calls.stream().anyMatch(call -> call.pattern() != null);
    }

    /** Returns the fields that the aggregation reads. */
    public Set<String> reads() {
        var fields = new LinkedHashSet<>(keys);
        for (Input input : inputs) {
            if (input.pattern == null) fields.addAll(input.argument.fields());
            if (input.kind.readsTime()) fields.add(LogEvent.TIME);
        }
        return fields;
    }

    /** Returns whether the first key is a time bucket. */
    public boolean isTimechart() {
        return span != null;
    }

    /** Returns the values of the row's group, or null if the aggregation skips the row. */
    @Nullable List<@Nullable Object> keyValues(Row row) {
        List<@Nullable Object> values = new ArrayList<>(keys.size());
        for (String key : keys) {
            DerivedKey derived = derivedKey(key);
            values.add(derived == null ? row.get(key) : derived.valueOf(row));
        }
        if (absolutePanes != null)
            values.set(0, absolutePanes.startOf(row.reader().timesNanos()[row.position()]));
        if (isTimechart()) {
            values.set(0, bucketStart(Values.time(values.getFirst())));
            if (values.getFirst() == null) return null;
        }
        return top != null && values.lastIndexOf(null) >= top.by().size() ? null : values;
    }

    /**
     * Identifies the groups of an aggregation that only counts rows by their fields.
     *
     * @param optionalKeys how many of the first keys a counted row may lack
     */
    public record CountedFields(List<String> keys, int optionalKeys) {}

    /** Returns null if the partial state depends on more than the values of stored fields. */
    @Nullable CountedFields countedFields() {
        if (!inputs.isEmpty() || isTimechart() || !derivedKeys.isEmpty()) return null;
        return new CountedFields(keys, top == null ? keys.size() : top.by().size());
    }

    /**
     * Returns whether the aggregation only counts and adds, so that each group has a small state.
     */
    public boolean onlyAdds() {
        return !hasWildcards()
                && inputs.stream()
                        .map(Input::kind)
                        .allMatch(kind ->
                                kind == AccumulatorKind.COUNT
                                        || kind == AccumulatorKind.SUM
                                        || kind == AccumulatorKind.LABEL_SETS);
    }

    /** Returns whether each group keeps only counts, sums and extremes. */
    public boolean hasSmallStates() {
        var small = Set.of(AccumulatorKind.COUNT, AccumulatorKind.SUM, AccumulatorKind.EXTREMES);
        return !hasWildcards() && inputs.stream().map(Input::kind).allMatch(small::contains);
    }

    /**
     * Returns whether one row can stand for events that differ only in a field, if it has their sum
     * in that field.
     */
    public boolean acceptsTotals(@Nullable String field) {
        for (int call = 0; call < calls.size(); call++) {
            if (inputOfCall[call] == ROW_COUNT) continue;
            Input input = inputs.get(inputOfCall[call]);
            boolean addsField =
                    calls.get(call).kind() == AggregateCall.Kind.SUM
                            && field != null
                            && field.equals(input.field);
            if (!addsField && input.kind != AccumulatorKind.LABEL_SETS) return false;
        }
        return true;
    }

    public List<String> keys() {
        return keys;
    }

    private @Nullable Instant bucketStart(@Nullable Instant time) {
        return time == null ? null : Buckets.start(time, Objects.requireNonNull(span));
    }

    /** Returns the length of the bucket with this start. */
    double bucketSeconds(Instant start) {
        return switch (Objects.requireNonNull(span)) {
            case Span.Fixed fixed -> fixed.nanos() / 1e9;
            case Span.Calendar calendar ->
                    (double)
                            Duration.between(start, calendar.start(calendar.index(start) + 1))
                                    .toSeconds();
        };
    }

    /** Returns the number of a time's bucket. Later buckets have higher numbers. */
    long bucket(long timeNanos) {
        return Buckets.index(timeNanos, Objects.requireNonNull(span));
    }

    /** Returns the bucket of each given row, minus {@code firstBucket}. */
    int[] buckets(long[] timesNanos, BitSet rows, long firstBucket) {
        return Buckets.indexes(timesNanos, rows, firstBucket, Objects.requireNonNull(span));
    }

    @Nullable Ranking top() {
        return top;
    }

    List<AggregateCall> calls() {
        return calls;
    }

    List<Input> inputs() {
        return inputs;
    }

    int inputOfCall(int call) {
        return inputOfCall[call];
    }

    boolean needsTime() {
        return needsTime;
    }

    /**
     * Returns whether each group gives a row of about its own size, and their number is unlimited.
     */
    public boolean resultIsAsLargeAsTable() {
        return !keys.isEmpty() && top == null && seriesLimit == null && onlyAdds();
    }
}
