package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.SortKey;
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
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code timechart}. No key or aggregate is named {@code _time}. */
public record Timechart(Span span, List<AggregateCall> aggregates, List<String> by)
        implements AggregateStage {
    private static final String SCORE = "_score";

    static List<Stage> parse(Arguments arguments) {
        arguments.options(
                "span",
                "aligntime",
                "bins",
                "minspan",
                "limit",
                "useother",
                "otherstr",
                "usenull",
                "cont",
                "partial",
                "fixedrange");
        Word start = arguments.here();
        var aggregates = new ArrayList<AggregateCall>();
        var formulas = new ArrayList<Arguments.Assignment>();
        List<String> names =
                arguments.aggregates(() -> readColumn(arguments, aggregates, formulas));
        List<String> by = arguments.groups();
        if (by.indexOf("where") > 0 && by.size() > by.indexOf("where") + 3)
            throw start.invalid(
                    "timechart does not support where", "For the largest series, write limit=5.");
        var chart = new Timechart(Spans.of(arguments, LogEvent.TIME), List.copyOf(aggregates), by);
        List<String> keys = Stream.concat(Stream.of(LogEvent.TIME), by.stream()).toList();
        arguments.requireDistinct(start, keys, names);
        arguments.requireDistinct(start, keys, Stats.names(aggregates));
        if (aggregates.isEmpty())
            throw start.invalid("timechart needs an aggregate", "Example: timechart count");
        // Buckets without events have no row, so the range of the chart has no effect.
        boolean _ = arguments.option("fixedrange", true);
        Word partial = arguments.option("partial");
        if (partial != null && !partial.bool()) {
            throw partial.invalid(
                    "partial=false is not supported",
                    "Round the time range, as in earliest=-24h@h latest=@h.");
        }
        Word continuous = arguments.option("cont");
        if (continuous != null && continuous.bool()) {
            throw continuous.invalid(
                    "cont=true is not supported", "Remove it. Buckets without events have no row.");
        }
        var stages = new ArrayList<Stage>();
        if (!arguments.option("usenull", true)) {
            for (String key : by)
                stages.add(
                        new Where(
                                new Expr.Call(
                                        ScalarFunction.ISNOTNULL, List.of(new Expr.Field(key)))));
        }
        boolean keepsOthers = arguments.option("useother", true);
        Word limit = arguments.option("limit");
        if (limit != null && limit.count() > 0 && !by.isEmpty()) {
            if (!formulas.isEmpty())
                throw limit.invalid("limit cannot rank the series of eval()", "Remove it.");
            String other = keepsOthers ? arguments.option("otherstr", "OTHER") : null;
            stages.add(new Series(by.getFirst(), chart.largestSeries(arguments, limit), other));
        }
        stages.add(chart);
        if (!formulas.isEmpty()) {
            stages.add(new Eval(List.copyOf(formulas)));
            stages.add(new Projection.Keep(Columns.union(keys, names)));
        }
        return stages;
    }

    /** Reads an aggregate or an expression over aggregates, and returns the name of its column. */
    private static String readColumn(
            Arguments arguments,
            List<AggregateCall> aggregates,
            List<Arguments.Assignment> formulas) {
        Arguments.Assignment formula = arguments.tryFormula(aggregates);
        if (formula != null) {
            formulas.add(formula);
            return formula.field();
        }
        aggregates.add(arguments.aggregate());
        return aggregates.getLast().name();
    }

    /** As in Splunk, series rank by the sum of their only aggregate, or else by their events. */
    private Set<String> largestSeries(Arguments arguments, Word limit) {
        if (by.size() > 1)
            throw limit.invalid("limit needs exactly one field after by", "Remove it.");
        var key = new Expr.Field(by.getFirst());
        var stages = new ArrayList<Stage>();
        stages.add(new Where(new Expr.Call(ScalarFunction.ISNOTNULL, List.of(key))));
        if (aggregates.size() == 1) {
            stages.add(this);
            var values = new Expr.Field(aggregates.getFirst().name());
            stages.add(
                    new Stats(
                            List.of(new AggregateCall(AggregateCall.Kind.SUM, values, 0, SCORE)),
                            by));
        } else {
            stages.add(
                    new Stats(
                            List.of(new AggregateCall(AggregateCall.Kind.COUNT, null, 0, SCORE)),
                            by));
        }
        stages.add(new Sort(List.of(new SortKey(SCORE, true), new SortKey(key.name(), false))));
        stages.add(new Head(limit.count()));
        stages.add(new Projection.Keep(by));
        return PipelineBuilder.probe(arguments, limit, stages).stream()
                .flatMap(row -> row.values().stream())
                .map(Values::text)
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Aggregation aggregation() {
        return Aggregation.overTime(span, by, aggregates);
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return QueryOutcome.Type.TIMECHART;
    }

    /**
     * Replaces the keys of the smaller series.
     *
     * @param other their common key, or null to drop their rows
     */
    private record Series(String field, Set<String> kept, @Nullable String other)
            implements RowStage {
        @Override
        public Collection<String> reads() {
            return List.of(field);
        }

        @Override
        public List<String> writes() {
            return List.of(field);
        }

        @Override
        public boolean dropsRows() {
            return other == null;
        }

        @Override
        public Predicate<Row> compile() {
            return row -> {
                Object value = row.get(field);
                if (value == null) return true;
                Object key =
                        Multivalues.map(
                                value, each -> kept.contains(Values.text(each)) ? each : other);
                row.set(field, key);
                return key != null;
            };
        }
    }
}
