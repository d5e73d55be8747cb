package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.Example;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Buckets;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.pattern.FilterPattern;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Span;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The common part of {@code patterns} and {@code cluster}. Its {@link #stages} give one row for
 * each mask, and can run on the shards. An instance collects those rows on the coordinator, and is
 * not thread-safe.
 */
final class MaskCounts {
    // These fields exist only between the stages of one command.
    private static final String MASK = "\0mask";
    private static final String COUNT = "\0count";
    private static final String EXAMPLE = "\0example";

    /**
     * Separates the parts of a group key: the mask, the bucket's start, the filter and the value.
     * Only the value can contain it. Trailing parts are omitted if the command does not use them.
     */
    private static final String SEPARATOR = "\n";

    private static final int ENTRY_BYTES = 128;

    /**
     * What is counted separately within a mask.
     *
     * @param span the time buckets, or null
     * @param by the field whose values are counted separately, or null
     * @param hasFilters whether each line's {@link FilterPattern} is computed
     */
    record Split(@Nullable Span span, @Nullable String by, boolean hasFilters) {
        static final Split NONE = new Split(null, null, false);
    }

    /** The lines of a mask that agree in all parts of the {@link Split}. Unused parts are empty. */
    record Slice(
            @Nullable Instant bucket, String filter, String value, long count, Example example) {}

    private final QueryBudget budget;
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, Example> examples = new HashMap<>();
    private final Map<String, List<Slice>> slices = new HashMap<>();

    MaskCounts(QueryBudget budget) {
        this.budget = budget;
    }

    /**
     * @param keepsRows whether an example has all fields of its row
     * @param last the stage that passes its rows to {@link #add}
     */
    static List<Stage> stages(String field, boolean keepsRows, Split split, Stage last) {
        return List.of(new Mask(field, keepsRows, split), new Count(), last);
    }

    /** Returns the text of a field, or null if it is null or blank. */
    static @Nullable String text(Row row, String field) {
        Object value = row.get(field);
        String text = value == null ? "" : Values.text(value);
        return text.isBlank() ? null : text;
    }

    /** The group table has already reserved the memory of the mask and of the example. */
    boolean add(Map<String, Object> row) {
        budget.reserve(ENTRY_BYTES);
        var key = (String) Objects.requireNonNull(row.get(MASK));
        var count = (Long) Objects.requireNonNull(row.get(COUNT));
        var example = (Example) Objects.requireNonNull(row.get(EXAMPLE));
        String[] parts = key.split(SEPARATOR, 4);
        String mask = parts[0];
        if (parts.length > 1) {
            Instant bucket = parts[1].isEmpty() ? null : Instant.parse(parts[1]);
            String filter = parts.length > 2 ? parts[2] : "";
            String value = parts.length > 2 ? parts[3] : "";
            if (parts.length > 2)
                budget.reserve(2 * QueryBudget.sizeOf(filter) + QueryBudget.sizeOf(value));
            slices.computeIfAbsent(mask, _ -> new ArrayList<>())
                    .add(new Slice(bucket, filter, value, count, example));
        }
        counts.merge(mask, count, Long::sum);
        examples.merge(mask, example, BinaryOperator.maxBy(Example.ORDER));
        return true;
    }

    List<PatternMiner.Pattern> mine(double similarity) {
        return PatternMiner.mine(counts, similarity, budget);
    }

    /** Returns slices that count each line of the pattern once. */
    List<Slice> slicesOf(PatternMiner.Pattern pattern) {
        var all = new ArrayList<Slice>();
        long unsplit = pattern.count();
        for (String mask : pattern.masks()) all.addAll(slices.getOrDefault(mask, List.of()));
        for (Slice slice : all) unsplit -= slice.count();
        if (unsplit > 0) all.add(new Slice(null, "", "", unsplit, exampleOf(pattern)));
        return all;
    }

    Example exampleOf(PatternMiner.Pattern pattern) {
        return pattern.masks().stream()
                .map(mask -> Objects.requireNonNull(examples.get(mask)))
                .max(Example.ORDER)
                .orElseThrow();
    }

    private record Mask(String field, boolean keepsRows, Split split) implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return keepsRows
                    ? null
                    : Stream.concat(expects().stream(), Stream.of(LogEvent.TIME)).toList();
        }

        @Override
        public List<String> expects() {
            String by = split.by();
            return by == null ? List.of(field) : List.of(field, by);
        }

        @Override
        public boolean mayWrite(String name) {
            return name.equals(MASK) || name.equals(EXAMPLE);
        }

        @Override
        public boolean dropsRows() {
            return true;
        }

        @Override
        public Predicate<Row> compile() {
            return row -> {
                String text = text(row, field);
                if (text == null) return false;
                Map<String, Object> fields = keepsRows ? row.toMap() : Map.of();
                Instant time = Values.time(row.get(LogEvent.TIME));
                row.set(EXAMPLE, new Example(time, text, fields));
                row.set(MASK, key(row, text, time));
                return true;
            };
        }

        private String key(Row row, String text, @Nullable Instant time) {
            String mask = LineMask.of(text).encode();
            Span span = split.span();
            String bucket =
                    span == null || time == null ? "" : Buckets.start(time, span).toString();
            String by = split.by();
            if (by == null && !split.hasFilters())
                return bucket.isEmpty() ? mask : mask + SEPARATOR + bucket;
            String filter = split.hasFilters() ? FilterPattern.of(mask, text).encode() : "";
            Object value = by == null ? null : row.get(by);
            return String.join(
                    SEPARATOR, mask, bucket, filter, value == null ? "" : Values.text(value));
        }
    }

    /** The last stage of the command decides the type and the columns of the result. */
    private record Count() implements AggregateStage {
        @Override
        public Aggregation aggregation() {
            return Aggregation.withExample(MASK, COUNT, EXAMPLE);
        }

        @Override
        public List<String> expects() {
            return List.of();
        }

        @Override
        public List<String> writes() {
            return List.of();
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            return columns;
        }

        @Override
        public boolean dropsOtherFields() {
            return false;
        }

        @Override
        public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
            return input;
        }
    }
}
