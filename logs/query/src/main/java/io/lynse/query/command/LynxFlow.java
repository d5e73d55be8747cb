package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.stage.SortKey;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.AggregateCall.Kind;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.SearchCondition;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.Spans;
import io.lynse.query.syntax.Word;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The commands of LynxDB's Lynx Flow that are short forms of {@code stats}, {@code timechart},
 * {@code sort} and {@code head}. See docs/reference/query-language.md.
 */
final class LynxFlow {
    private static final String COMPUTE = "compute";
    private static final String DURATION = "duration_ms";
    private static final Span MINUTE = new Span.Fixed(Duration.ofMinutes(1).toNanos(), 0);
    private static final AggregateCall COUNT = new AggregateCall(Kind.COUNT, null, 0, "count");
    private static final Search IS_ERROR =
            new Search(new SearchCondition.FieldIn("level", List.of("error", "fatal")));

    /** An aggregate of {@code latency} without its field. */
    private static final Pattern SHORT_AGGREGATE =
            Pattern.compile("(?i)(?:p[1-9]\\d?|avg|min|max|sum|stdev)(?![\\w.]|\\s*\\()");

    private LynxFlow() {}

    /** Parses {@code group [by FIELDS] compute AGGREGATES}. */
    static List<Stage> group(Arguments arguments) {
        Word start = arguments.here();
        List<String> by = groups(arguments);
        arguments.expectKeyword(COMPUTE);
        return List.of(stats(arguments, start, arguments.aggregates(), by));
    }

    /** Parses {@code every SPAN [by FIELDS] compute AGGREGATES}. */
    static List<Stage> every(Arguments arguments) {
        Word start = arguments.here();
        Span span = span(arguments);
        List<String> by = groups(arguments);
        arguments.expectKeyword(COMPUTE);
        return timechart(arguments, start, span, arguments.aggregates(), by);
    }

    /** Parses {@code order by FIELD [asc|desc], ...}. */
    static List<Stage> order(Arguments arguments) {
        arguments.expectKeyword("by");
        var keys = new ArrayList<SortKey>();
        do {
            boolean hasSign = arguments.atSymbol('+') || arguments.atSymbol('-');
            boolean descending = !arguments.symbol("+") && arguments.symbol("-");
            String field = arguments.field();
            if (!hasSign) descending = !arguments.keyword("asc") && arguments.keyword("desc");
            keys.add(new SortKey(field, descending));
        } while (arguments.symbol(","));
        return List.of(new Sort(List.copyOf(keys)));
    }

    /** Parses {@code take [N]}. */
    static List<Stage> take(Arguments arguments) {
        return List.of(new Head(arguments.count(Head.DEFAULT_COUNT)));
    }

    /** Parses {@code rank top|bottom N by FIELD}. */
    static List<Stage> rank(Arguments arguments) {
        boolean descending = arguments.keyword("top");
        if (!descending) arguments.expectKeyword("bottom");
        int count = arguments.count();
        arguments.expectKeyword("by");
        return List.of(
                new Sort(List.of(new SortKey(arguments.field(), descending))), new Head(count));
    }

    /** Parses {@code topby|bottomby N FIELD using AGGREGATE [compute AGGREGATES]}. */
    static List<Stage> topBy(Arguments arguments) {
        int count = arguments.count();
        String field = arguments.field();
        arguments.expectKeyword("using");
        return rankGroups(arguments, count, field, arguments.command().equals("topby"));
    }

    /**
     * Reads {@code AGGREGATE [compute AGGREGATES]}, and ranks the values of a field by the first.
     */
    static List<Stage> rankGroups(
            Arguments arguments, int count, String field, boolean descending) {
        Word start = arguments.here();
        int mark = arguments.mark();
        AggregateCall metric = arguments.aggregate();
        boolean hasAlias = !arguments.textFrom(mark).endsWith(")");
        if (!hasAlias && metric.argument() instanceof Expr.Field(String argument)) {
            String name = start.text().toLowerCase(Locale.ROOT) + "_" + argument;
            metric = new AggregateCall(metric.kind(), metric.argument(), metric.percentile(), name);
        }
        var aggregates = new ArrayList<>(List.of(metric));
        if (arguments.keyword(COMPUTE)) aggregates.addAll(arguments.aggregates());
        return best(stats(arguments, start, aggregates, List.of(field)), descending, count);
    }

    /** Parses {@code slowest [N] [FIELD] [by DURATION]}. */
    static List<Stage> slowest(Arguments arguments) {
        Word start = arguments.here();
        int count = arguments.count(Head.DEFAULT_COUNT);
        String group = arguments.atField() ? arguments.field() : null;
        String duration = arguments.keyword("by") ? arguments.field() : DURATION;
        if (group == null)
            return List.of(new Sort(List.of(new SortKey(duration, true))), new Head(count));
        var longest = new AggregateCall(Kind.MAX, new Expr.Field(duration), 0, "max_" + duration);
        return best(stats(arguments, start, List.of(longest), List.of(group)), true, count);
    }

    /** Parses {@code latency FIELD every SPAN [by FIELDS] [compute AGGREGATES]}. */
    static List<Stage> latency(Arguments arguments) {
        Word start = arguments.here();
        String field = arguments.field();
        arguments.expectKeyword("every");
        Span span = span(arguments);
        List<String> by = groups(arguments);
        List<AggregateCall> aggregates =
                arguments.keyword(COMPUTE)
                        ? arguments.list(() -> aggregateOf(field, arguments))
                        : Stream.concat(percentiles(field, 50, 95, 99).stream(), Stream.of(COUNT))
                                .toList();
        return timechart(arguments, start, span, aggregates, by);
    }

    private static AggregateCall aggregateOf(String field, Arguments arguments) {
        Word function = arguments.tryMatch(SHORT_AGGREGATE);
        if (function == null) return arguments.aggregate();
        String name = function.text().toLowerCase(Locale.ROOT);
        int percentile = name.startsWith("p") ? Integer.parseInt(name.substring(1)) : 0;
        Kind kind = percentile > 0 ? Kind.PERCENTILE : function.lookUp("aggregate", Kind.values());
        return new AggregateCall(kind, new Expr.Field(field), percentile, arguments.alias(name));
    }

    /** Parses {@code errors [by FIELDS] [compute AGGREGATES]}. */
    static List<Stage> errors(Arguments arguments) {
        Word start = arguments.here();
        List<String> by = groups(arguments);
        List<AggregateCall> aggregates =
                arguments.keyword(COMPUTE) ? arguments.aggregates() : List.of(COUNT);
        return List.of(IS_ERROR, stats(arguments, start, aggregates, by));
    }

    /** Parses {@code rate [per SPAN] [by FIELDS]}. */
    static List<Stage> rate(Arguments arguments) {
        Word start = arguments.here();
        Span span = arguments.keyword("per") ? span(arguments) : MINUTE;
        var rate = new AggregateCall(Kind.COUNT, null, 0, "rate");
        return timechart(arguments, start, span, List.of(rate), arguments.groups());
    }

    /** Parses {@code percentiles FIELD [by FIELDS]}. */
    static List<Stage> percentiles(Arguments arguments) {
        Word start = arguments.here();
        List<AggregateCall> aggregates = percentiles(arguments.field(), 50, 75, 90, 95, 99);
        return List.of(stats(arguments, start, aggregates, arguments.groups()));
    }

    private static List<AggregateCall> percentiles(String field, int... ranks) {
        return IntStream.of(ranks)
                .mapToObj(rank ->
                        new AggregateCall(Kind.PERCENTILE, new Expr.Field(field), rank, "p" + rank))
                .toList();
    }

    private static Span span(Arguments arguments) {
        return Spans.parse(arguments.word(), arguments.notes());
    }

    private static List<String> groups(Arguments arguments) {
        return arguments.keyword("by") ? arguments.fields(COMPUTE) : List.of();
    }

    private static Stats stats(
            Arguments arguments, Word start, List<AggregateCall> aggregates, List<String> by) {
        arguments.requireDistinct(start, by, Stats.names(aggregates));
        return new Stats(List.copyOf(aggregates), by);
    }

    private static List<Stage> timechart(
            Arguments arguments,
            Word start,
            Span span,
            List<AggregateCall> aggregates,
            List<String> by) {
        List<String> keys = Stream.concat(Stream.of(LogEvent.TIME), by.stream()).toList();
        arguments.requireDistinct(start, keys, Stats.names(aggregates));
        return List.of(new Timechart(span, aggregates, by));
    }

    /** Ranks groups by their first aggregate. The key breaks ties, because groups have no order. */
    private static List<Stage> best(Stats groups, boolean descending, int count) {
        var metric = new SortKey(groups.aggregates().getFirst().name(), descending);
        var key = new SortKey(groups.by().getFirst(), false);
        return List.of(groups, new Sort(List.of(metric, key)), new Head(count));
    }
}
