package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.command.PatternGroups.Group;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.TableStage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.Spans;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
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
record Patterns(double similarity, int limit, MaskCounts.Split split) implements TableStage {
    private static final List<String> COLUMNS = List.of("pattern", "count", "percent", "example");
    private static final List<String> BUCKET_COLUMNS = List.of("times", "counts");

    static List<Stage> parse(Arguments arguments) {
        arguments.options("field", "max_templates", "similarity", "span", "by", "logql");
        Word spanOption = arguments.option("span");
        Span span = spanOption == null ? null : Spans.parse(spanOption, arguments.notes());
        if (arguments.option("by") != null || arguments.option("logql") != null)
            arguments.notes().requireFourthVersion();
        var split =
                new MaskCounts.Split(
                        span, by(arguments.option("by")), arguments.option("logql", false));
        var merge =
                new Patterns(
                        similarity(arguments.option("similarity")),
                        arguments.option("max_templates", 0),
                        split);
        return MaskCounts.stages(field(arguments), false, split, merge);
    }

    private static @Nullable String by(@Nullable Word option) {
        if (option == null) return null;
        String field = option.field();
        if (COLUMNS.contains(field) || BUCKET_COLUMNS.contains(field))
            throw option.invalid(
                    option.quoted() + " is also a column of patterns", "Rename the field first.");
        return field;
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
        var columns = new ArrayList<>(COLUMNS);
        if (split.by() != null) columns.add(1, split.by());
        if (split.span() != null) columns.addAll(BUCKET_COLUMNS);
        return columns;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var masks = new MaskCounts(context.budget());
        return RowOperator.of(
                masks::add,
                () -> {
                    List<PatternMiner.Pattern> patterns = masks.mine(similarity);
                    long total = patterns.stream().mapToLong(PatternMiner.Pattern::count).sum();
                    Stream<Group> groups =
                            split.hasFilters()
                                    ? PatternGroups.ofFilters(patterns, masks, context.budget())
                                            .stream()
                                    : patterns.stream()
                                            .map(each ->
                                                    new Group(each.text(), masks.slicesOf(each)));
                    Iterator<Group> largest =
                            groups.limit(limit == 0 ? Long.MAX_VALUE : limit).iterator();
                    for (int i = 0; largest.hasNext(); i++) {
                        context.budget().checkDeadline(i);
                        if (!emit(largest.next(), total, next)) break;
                    }
                    next.finish();
                });
    }

    /** Passes on the rows of one pattern. Returns whether more rows are needed. */
    private boolean emit(Group pattern, long total, RowOperator next) {
        for (Group lines : pattern.byValue()) {
            QueryWork.count(QueryWork.ITEM_STEPS);
            var row = new LinkedHashMap<String, Object>();
            row.put("pattern", pattern.text());
            if (split.by() != null && !lines.text().isEmpty()) row.put(split.by(), lines.text());
            row.put("count", lines.count());
            row.put("percent", 100.0 * lines.count() / total);
            row.put("example", lines.example());
            if (split.span() != null) {
                SortedMap<Instant, Long> buckets = lines.countsByBucket();
                row.put("times", List.copyOf(buckets.keySet()));
                row.put("counts", List.copyOf(buckets.values()));
            }
            if (!next.accept(row)) return false;
        }
        return true;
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
