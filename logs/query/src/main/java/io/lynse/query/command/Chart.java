package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.SeriesLimit;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.Spans;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The aggregation of the command {@code chart}. If there are series, a {@link Pivot} follows it.
 *
 * @param keys the field of the rows, and then that of the series
 * @param timeSpan null unless the rows are buckets of {@code _time}
 * @param limit null if there are no series
 */
record Chart(
        List<AggregateCall> aggregates,
        List<String> keys,
        @Nullable Span timeSpan,
        @Nullable SeriesLimit limit)
        implements AggregateStage {
    private static final int DEFAULT_LIMIT = 10;
    private static final Pattern LIMIT = Pattern.compile("(?i)(top|bottom)?(\\d{1,9})");
    private static final Set<AggregateCall.Kind> COUNTS =
            Set.of(AggregateCall.Kind.COUNT, AggregateCall.Kind.DC);

    static List<Stage> parse(Arguments arguments) {
        arguments.options(
                "limit",
                "useother",
                "usenull",
                "otherstr",
                "nullstr",
                "sep",
                "format",
                "cont",
                "span",
                "bins",
                "minspan",
                "aligntime");
        Word start = arguments.here();
        List<AggregateCall> aggregates = arguments.aggregates("over");
        var keys = new ArrayList<String>();
        boolean hasOver = arguments.keyword("over");
        if (hasOver || arguments.keyword("by")) keys.add(arguments.field());
        // Options for buckets belong to the series only if they follow that field.
        boolean rowsHaveSpan = hasSpan(arguments) || keys.contains(LogEvent.TIME);
        if (!keys.isEmpty() && !arguments.atEnd()) {
            if (hasOver) arguments.expectKeyword("by");
            else arguments.symbol(",");
            if (arguments.atKeyword("over", "where")) throw arguments.unexpected();
            keys.add(arguments.field());
        }
        if (!arguments.atEnd()) throw arguments.unexpected();
        arguments.requireDistinct(start, keys, Stats.names(aggregates));
        Word continuous = arguments.option("cont");
        if (continuous != null && continuous.bool()) {
            throw continuous.invalid(
                    "cont=true is not supported", "Remove it. A bucket without rows is omitted.");
        }

        var stages = new ArrayList<Stage>();
        if (!keys.isEmpty()) {
            var x = new Expr.Field(keys.getFirst());
            stages.add(new Where(new Expr.Call(ScalarFunction.ISNOTNULL, List.of(x))));
        }
        Span timeSpan = null;
        if (hasSpan(arguments)) {
            if (keys.isEmpty())
                throw start.invalid("a span needs a field", "Example: chart count by ms span=100");
            String field = rowsHaveSpan ? keys.getFirst() : keys.getLast();
            Span span = Spans.of(arguments, field);
            if (rowsHaveSpan && field.equals(LogEvent.TIME)) timeSpan = span;
            else stages.add(bin(field, span, aggregates, start));
        }
        SeriesLimit limit = keys.size() == 2 ? readLimit(arguments) : null;
        stages.add(new Chart(aggregates, List.copyOf(keys), timeSpan, limit));
        if (limit != null) stages.add(pivot(arguments, aggregates, keys, limit));
        return stages;
    }

    private static boolean hasSpan(Arguments arguments) {
        return Stream.of("span", "bins", "minspan", "aligntime")
                .anyMatch(name -> arguments.option(name) != null);
    }

    private static Stage bin(String field, Span span, List<AggregateCall> aggregates, Word start) {
        if (!Aggregation.of(List.of(), aggregates).reads().contains(field))
            return new Bin(field, span, field);
        throw start.invalid(
                "an aggregate cannot read the field that the span divides",
                "Give the buckets a name, as in bin ms span=100 as bucket | chart avg(ms) by"
                        + " bucket.");
    }

    private static SeriesLimit readLimit(Arguments arguments) {
        Word word = arguments.option("limit");
        Matcher limit = LIMIT.matcher(word == null ? String.valueOf(DEFAULT_LIMIT) : word.text());
        if (!limit.matches()) {
            throw Objects.requireNonNull(word)
                    .invalid("the limit is not valid", "Examples: limit=5, limit=bottom5, limit=0");
        }
        return new SeriesLimit(
                Integer.parseInt(limit.group(2)),
                "bottom".equalsIgnoreCase(limit.group(1)),
                arguments.option("useother", true) ? arguments.option("otherstr", "OTHER") : null,
                arguments.option("usenull", true) ? arguments.option("nullstr", "NULL") : null);
    }

    private static Stage pivot(
            Arguments arguments,
            List<AggregateCall> aggregates,
            List<String> keys,
            SeriesLimit limit) {
        List<AggregateCall> counts =
                aggregates.stream().filter(call -> COUNTS.contains(call.kind())).toList();
        return new Pivot(
                arguments.command(),
                keys.getFirst(),
                keys.getLast(),
                Stats.names(aggregates),
                Pivot.readFormat(arguments, aggregates.size()),
                Stats.names(counts),
                Stream.of(limit.missing(), limit.other()).filter(Objects::nonNull).toList());
    }

    @Override
    public Aggregation aggregation() {
        Aggregation aggregation =
                timeSpan == null
                        ? Aggregation.of(keys, aggregates)
                        : Aggregation.overTime(timeSpan, keys.subList(1, keys.size()), aggregates);
        return limit == null ? aggregation : aggregation.withSeriesLimit(limit);
    }
}
