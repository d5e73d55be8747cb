package io.lynse.query.logql.metric;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.DerivedKey;
import io.lynse.query.api.QueryException;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.Labels;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.logql.pipeline.LabelFilter;
import io.lynse.query.logql.pipeline.LabelUse;
import io.lynse.query.logql.pipeline.LineError;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.logql.pipeline.PipelineOptimizer;
import io.lynse.query.logql.pipeline.PipelineStep;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.TimeExpression;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The pipeline of one range function. It aggregates events by series and pane on the shards.
 * Thread-safe.
 */
public final class RangeScan {
    // No label and no stored field can have these names.
    private static final String SERIES = "\0series";
    private static final String PANE = "\0pane";
    private static final String SAMPLE = "\0sample";
    private static final String COUNT = "\0count";
    private static final String VALUE = "\0value";
    private static final String VARIANCE = "\0variance";

    private final MetricExpr.Range range;
    private final Set<String> wantedNames;
    private final Windows windows;
    private final boolean onlyCounts;

    /** As in Loki, a grouped query that reads the error label accepts the errors of parsers. */
    private final boolean acceptsParserErrors;

    /**
     * Not null if the aggregation can count by stored columns, without building rows. This decides
     * the form of a shard's response, so it depends on the pipeline as it is written, in every
     * release.
     */
    private final @Nullable Span buckets;

    /**
     * @param outerNames the stored fields that become labels, because enclosing expressions name
     *     them
     */
    RangeScan(MetricExpr.Range range, Set<String> outerNames, Steps steps) {
        this.range = range;
        Grouping grouping = range.grouping();
        MetricExpr.Unwrap unwrap = range.unwrap();
        wantedNames = new HashSet<>(grouping.keepsNames() ? grouping.names() : outerNames);
        if (unwrap != null && !grouping.keepsNames()) wantedNames.remove(unwrap.label());
        acceptsParserErrors =
                grouping.keepsNames()
                        && (outputLabels(range).contains(LabeledLine.ERROR)
                                || range.steps().stream().anyMatch(RangeScan::testsError));
        windows = Windows.of(steps, range.rangeNanos(), range.offsetNanos());
        onlyCounts = range.unwrap() == null && !range.function().measuresBytes();
        buckets =
                onlyCounts && grouping.keepsNames() && range.selection().onlyFilters()
                        ? windows.buckets()
                        : null;
    }

    private static boolean testsError(PipelineStep step) {
        return step instanceof LabelFilter filter
                && filter.labelsRead().contains(LabeledLine.ERROR);
    }

    /** Returns the labels that the grouping, the unwrapping and its filters name. */
    private static Set<String> outputLabels(MetricExpr.Range range) {
        var names = new HashSet<>(range.grouping().names());
        if (range.unwrap() != null) {
            names.add(range.unwrap().label());
            names.addAll(range.unwrap().filters().labelsRead());
        }
        return names;
    }

    private LogSelection optimizedSelection() {
        return new LogSelection(
                range.selector(),
                PipelineOptimizer.optimize(
                        range.steps(),
                        range.grouping().keepsNames() ? outputLabels(range) : null,
                        range.function().measuresBytes()));
    }

    public String source() {
        return range.selection().source();
    }

    public long fromNanos() {
        return windows.fromNanos();
    }

    /** Returns the exclusive end of the events to read. */
    public long toNanos() {
        return windows.toNanos();
    }

    Windows windows() {
        return windows;
    }

    public List<Stage> stages() {
        var calls = new ArrayList<AggregateCall>();
        var sample = new Expr.Field(SAMPLE);
        calls.add(new AggregateCall(AggregateCall.Kind.COUNT, null, 0, COUNT));
        if (!onlyCounts) calls.add(new AggregateCall(range.function().partial(), sample, 0, VALUE));
        if (range.function().needsVariance())
            calls.add(new AggregateCall(AggregateCall.Kind.VARP, sample, 0, VARIANCE));
        var stages =
                new ArrayList<>(
                        buckets != null
                                ? range.selection().filters()
                                : optimizedSelection().stages(new SampleOutput()));
        Aggregation grouped =
                buckets != null
                        ? countByLabels(buckets, calls)
                        : Aggregation.of(List.of(PANE, SERIES), calls);
        Aggregation aggregation = grouped.withPanes(windows);
        stages.add((AggregateStage) () -> aggregation);
        return stages;
    }

    private Aggregation countByLabels(Span span, List<AggregateCall> calls) {
        List<String> names = range.grouping().names();
        var derived = new HashMap<String, DerivedKey>();
        for (String name : names) derived.put(keyOf(name), StoredLabel.inPipeline(name));
        return Aggregation.overTime(span, names.stream().map(RangeScan::keyOf).toList(), calls)
                .withDerivedKeys(derived);
    }

    private static String keyOf(String label) {
        return SERIES + label;
    }

    /** Returns the series of a result row. */
    Labels labelsOf(Map<String, Object> row) {
        if (row.get(SERIES) instanceof String text) return new Labels(text);
        var labels = new HashMap<String, String>();
        for (String name : wantedNames)
            labels.put(name, Values.text(row.getOrDefault(keyOf(name), "")));
        return Labels.of(labels);
    }

    Pane paneOf(Map<String, Object> row) {
        long id =
                row.get(LogEvent.TIME) instanceof Instant bucket
                        ? windows.paneOf(TimeExpression.nanos(bucket))
                        : (Long) Objects.requireNonNull(row.get(PANE));
        return new Pane(
                id,
                (Long) Objects.requireNonNull(row.get(COUNT)),
                number(row.get(onlyCounts ? COUNT : VALUE)),
                number(row.get(VARIANCE)),
                row.get(VALUE) instanceof List<?> values ? values : List.of());
    }

    /** An aggregate that overflows is null. */
    private static double number(@Nullable Object value) {
        return value instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    double valueOf(List<Pane> window) {
        return range.function().apply(window, range.rangeNanos() / 1e9, range.parameter());
    }

    private final class SampleOutput implements LogSelection.Output {
        @Override
        public boolean needs(LabeledLine line) {
            return windows.rangeNanos() >= windows.stepNanos()
                    || windows.paneOf(line.timeNanos()) != Windows.NO_PANE;
        }

        @Override
        public boolean write(LabeledLine line, Row row) {
            long pane = windows.paneOf(line.timeNanos());
            if (pane == Windows.NO_PANE) return false;
            MetricExpr.Unwrap unwrap = range.unwrap();
            Number sample = null;
            if (unwrap != null) {
                String text = line.get(unwrap.label());
                if (text.isEmpty()) return false;
                Double value = unwrap.conversion().convert(text);
                if (value == null)
                    LineError.SAMPLE.replace(line, unwrap.conversion().failure(unwrap.label()));
                else if (!value.isNaN() || !range.function().ignoresNaN()) sample = value;
                if (!unwrap.filters().apply(line)) return false;
            } else if (!onlyCounts) {
                sample = line.lineSize();
            }
            String error = line.find(LabeledLine.ERROR);
            if (error != null && !accepts(error)) throw pipelineError(line);
            row.set(SERIES, series(line).text());
            row.set(PANE, pane);
            if (!onlyCounts) row.set(SAMPLE, sample);
            return true;
        }

        @Override
        public @Nullable LabelUse labelUse() {
            return range.unwrap() == null && range.grouping().keepsNames()
                    ? LabelUse.inPipeline(wantedNames, SAMPLE)
                    : null;
        }

        private boolean accepts(String error) {
            return (range.unwrap() == null && wantedNames.contains(LabeledLine.ERROR))
                    || (acceptsParserErrors && LineError.isFromParser(error));
        }

        private Labels series(LabeledLine line) {
            if (range.grouping().keepsNames() && wantedNames.isEmpty()) return Labels.NONE;
            // The sample is not part of the series, and would make the labels of most lines differ.
            if (range.unwrap() != null && !range.grouping().keepsNames())
                line.remove(range.unwrap().label());
            return line.series(wantedNames, !range.grouping().keepsNames(), () -> newSeries(line));
        }

        private Labels newSeries(LabeledLine line) {
            Map<String, String> labels =
                    range.grouping().keepsNames() ? new HashMap<>() : line.allLabels();

            for (String name : wantedNames) labels.put(name, line.get(name));
            return range.grouping().keepsNames()
                    ? Labels.of(labels)
                    : range.grouping().select(labels);
        }

        @Override
        public boolean mayWrite(String field) {
            return field.startsWith("\0");
        }

        @Override
        public boolean dropsRows() {
            return true;
        }
    }

    private static QueryException pipelineError(LabeledLine line) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The metric query has a pipeline error: %s in the event at %s: %s."
                        .formatted(
                                line.get(LabeledLine.ERROR),
                                Values.instant(line.timeNanos()),
                                line.get(LabeledLine.ERROR_DETAILS)),
                "To skip such events, end the pipeline with | __error__=\"\".");
    }
}
