package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.Spans;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The commands {@code patterns} and {@code matchpattern}. This record is the last stage of {@code
 * patterns}, which merges the masks.
 *
 * @param limit the number of patterns to return, or 0 for all
 */
record Patterns(double similarity, int limit, boolean hasBuckets) implements Stage {
    private static final List<String> COLUMNS = List.of("pattern", "count", "percent", "example");

    static List<Stage> parse(Arguments arguments) {
        arguments.options("field", "max_templates", "similarity", "span");
        Word spanOption = arguments.option("span");
        Span span = spanOption == null ? null : Spans.parse(spanOption, arguments.notes());
        var merge =
                new Patterns(
                        similarity(arguments.option("similarity")),
                        arguments.option("max_templates", 0),
                        span != null);
        return MaskCounts.stages(field(arguments), false, span, merge);
    }

    static List<Stage> parseMatch(Arguments arguments) {
        arguments.options("field");
        List<String> tokens = LineMask.tokensOf(arguments.string().text());
        return List.of(new Match(field(arguments), tokens));
    }

    static String field(Arguments arguments) {
        Word field = arguments.option("field");
        return field == null ? LogEvent.RAW : field.field();
    }

    static double similarity(@Nullable Word option) {
        if (option == null) return PatternMiner.DEFAULT_SIMILARITY;
        Number number = Values.number(option.text());
        if (number == null || number.doubleValue() < 0 || number.doubleValue() > 1)
            throw option.invalid(
                    "a similarity must be a number from 0 to 1",
                    "A higher value, such as 0.8, gives more groups.");
        return number.doubleValue();
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public List<String> writes() {
        return hasBuckets
                ? Stream.concat(COLUMNS.stream(), Stream.of("times", "counts")).toList()
                : COLUMNS;
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        return writes();
    }

    @Override
    public boolean dropsOtherFields() {
        return true;
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return QueryOutcome.Type.AGGREGATE;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var masks = new MaskCounts(context.budget());
        return RowOperator.of(
                masks::add,
                () -> {
                    List<PatternMiner.Pattern> patterns = masks.mine(similarity);
                    long total = patterns.stream().mapToLong(PatternMiner.Pattern::count).sum();
                    for (int i = 0; i < patterns.size() && (limit == 0 || i < limit); i++) {
                        context.budget().checkDeadline(i);
                        PatternMiner.Pattern pattern = patterns.get(i);
                        var row = new LinkedHashMap<String, Object>();
                        row.put("pattern", pattern.text());
                        row.put("count", pattern.count());
                        row.put("percent", 100.0 * pattern.count() / total);
                        row.put("example", masks.exampleOf(pattern).text());
                        if (hasBuckets) {
                            SortedMap<Instant, Long> buckets = masks.countsByBucket(pattern);
                            row.put("times", List.copyOf(buckets.keySet()));
                            row.put("counts", List.copyOf(buckets.values()));
                        }
                        if (!next.accept(row)) break;
                    }
                    next.finish();
                });
    }

    private record Match(String field, List<String> pattern) implements RowStage {
        @Override
        public Collection<String> reads() {
            return List.of(field);
        }

        @Override
        public boolean dropsRows() {
            return true;
        }

        @Override
        public Predicate<Row> compile() {
            return row -> {
                String text = MaskCounts.text(row, field);
                return text != null && LineMask.of(text).fits(pattern);
            };
        }
    }
}
