package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.Example;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Buckets;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Span;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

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

    /** Separates a mask, which has no line break, from its bucket's start in a group key. */
    private static final char BUCKET_MARK = '\n';

    private static final int ENTRY_BYTES = 128;

    private final QueryBudget budget;
    private final Map<String, Long> counts = new HashMap<>();
    private final Map<String, Example> examples = new HashMap<>();
    private final Map<String, Map<Instant, Long>> bucketCounts = new HashMap<>();

    MaskCounts(QueryBudget budget) {
        this.budget = budget;
    }

    /**
     * @param keepsRows whether an example has all fields of its row
     * @param span the time buckets that are counted separately, or null
     * @param last the stage that passes its rows to {@link #add}
     */
    static List<Stage> stages(String field, boolean keepsRows, @Nullable Span span, Stage last) {
        return List.of(new Mask(field, keepsRows, span), new Count(), last);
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
        int mark = key.indexOf(BUCKET_MARK);
        String mask = mark < 0 ? key : key.substring(0, mark);
        if (mark >= 0) {
            bucketCounts
                    .computeIfAbsent(mask, _ -> new TreeMap<>())
                    .put(Instant.parse(key.substring(mark + 1)), count);
        }
        counts.merge(mask, count, Long::sum);
        examples.merge(
                mask,
                (Example) Objects.requireNonNull(row.get(EXAMPLE)),
                BinaryOperator.maxBy(Example.ORDER));
        return true;
    }

    List<PatternMiner.Pattern> mine(double similarity) {
        return PatternMiner.mine(counts, similarity, budget);
    }

    SortedMap<Instant, Long> countsByBucket(PatternMiner.Pattern pattern) {
        var sums = new TreeMap<Instant, Long>();
        for (String mask : pattern.masks()) {
            bucketCounts
                    .getOrDefault(mask, Map.of())
                    .forEach((start, count) -> sums.merge(start, count, Long::sum));
        }
        return sums;
    }

    Example exampleOf(PatternMiner.Pattern pattern) {
        return pattern.masks().stream()
                .map(mask -> Objects.requireNonNull(examples.get(mask)))
                .max(Example.ORDER)
                .orElseThrow();
    }

    private record Mask(String field, boolean keepsRows, @Nullable Span span) implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return keepsRows ? null : List.of(field, LogEvent.TIME);
        }

        @Override
        public List<String> expects() {
            return List.of(field);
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
                String key = LineMask.of(text).encode();
                if (span != null && time != null)
                    key = key + BUCKET_MARK + Buckets.start(time, span);
                row.set(MASK, key);
                return true;
            };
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
