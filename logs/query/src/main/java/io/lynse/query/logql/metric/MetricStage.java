package io.lynse.query.logql.metric;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Values;
import io.lynse.query.logql.label.Labels;
import io.lynse.query.logql.pipeline.LabelFilter;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Subquery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Evaluates a metric query on the coordinator. Each range function is a subquery. The stage gives
 * one row per point, in time order. A value is a string, because the numbers in a row must be
 * finite.
 */
public final class MetricStage implements SourceStage {
    public static final String LABELS = "labels";
    public static final String VALUE = "value";
    public static final int SERIES_MAX = 2_000;
    public static final int POINTS_MAX = 2_000_000;

    /** The row that replaces all series beyond the limit, if the query allows that. */
    public static final Map<String, Object> TOO_MANY_SERIES = Map.of(VALUE, "too many series");

    /** The memory in which the caller collects a point. */
    private static final int POINT_BYTES = 24;

    private static final int POINTS_PER_RESERVATION = 128;

    /** A compiled expression, which each run of the query opens. */
    private interface Plan {
        StepSource open(MetricRun run);
    }

    private final Steps steps;
    private final Function<RangeScan, Subquery> subqueries;
    private final boolean truncates;
    private final Plan root;

    /**
     * @param subqueries adds the pipeline of a range function to the query
     */
    public MetricStage(
            MetricExpr expression,
            Steps steps,
            boolean truncates,
            Function<RangeScan, Subquery> subqueries) {
        this.truncates = truncates;
        this.steps = steps;
        this.subqueries = subqueries;
        root = plan(expression, Set.of());
    }

    /**
     * @param wanted the labels that the enclosing expressions name
     */
    private Plan plan(MetricExpr expression, Set<String> wanted) {
        return switch (expression) {
            case MetricExpr.Scalar(double value) -> constant(value);
            case MetricExpr.Constant(double value) -> constant(value);
            case MetricExpr.Range range ->
                    range.function() == RangeFunction.ABSENT_OVER_TIME
                            ? absent(range)
                            : scan(range, wanted);
            case MetricExpr.Aggregate aggregate -> aggregate(aggregate, wanted);
            case MetricExpr.LabelReplace replace -> {
                var names = new HashSet<>(wanted);
                if (!replace.source().isEmpty()) names.add(replace.source());
                Plan operand = plan(replace.operand(), names);
                yield run -> new LabelReplacement(replace, operand.open(run), run.labels());
            }
            case MetricExpr.Binary binary -> {
                Set<String> names = binary.matching().labels().wantedNames(wanted);
                Plan left = plan(binary.left(), names);
                Plan right = plan(binary.right(), names);
                yield run ->
                        new BinaryOperation(
                                binary,
                                left.open(run),
                                right.open(run),
                                run.labels(),
                                run.budget());
            }
        };
    }

    private static Plan constant(double value) {
        return _ -> (_, consumer) -> consumer.accept(new Sample(Labels.NONE, value));
    }

    private Plan scan(MetricExpr.Range range, Set<String> wanted) {
        var scan = new RangeScan(range, wanted, steps);
        Subquery subquery = subqueries.apply(scan);
        return run -> run.open(scan, subquery);
    }

    /** The result has the labels that the selector tests once, for equality. */
    private Plan absent(MetricExpr.Range range) {
        var labels = new HashMap<String, String>();
        for (LabelFilter.Text matcher : range.selection().selector())
            labels.merge(
                    matcher.name(),
                    Objects.requireNonNullElse(matcher.onlyValue(), ""),
                    (_, _) -> "");
        var absent = new Sample(Labels.of(labels), 1);
        Plan scan = scan(range.groupedBy(Grouping.NO_LABELS), Set.of());
        return run -> {
            StepSource present = scan.open(run);
            return (step, consumer) -> {
                var samples = new ArrayList<Sample>();
                present.forEach(step, samples::add);
                if (samples.isEmpty()) consumer.accept(absent);
            };
        };
    }

    private Plan aggregate(MetricExpr.Aggregate aggregate, Set<String> wanted) {
        VectorFunction function = aggregate.function();
        Grouping grouping = aggregate.grouping();
        if (function == VectorFunction.SUM
                && aggregate.operand() instanceof MetricExpr.Range range
                && range.function().isAdditive()) return scan(range.groupedBy(grouping), wanted);
        boolean dropsOtherLabels =
                grouping.keepsNames() && !function.takesCount() && !function.onlySorts();
        Plan operand =
                plan(
                        groupedEarly(aggregate),
                        grouping.wantedNames(dropsOtherLabels ? Set.of() : wanted));
        return run -> {
            StepSource source = operand.open(run);
            UnaryOperator<Labels> keys = run.labels().groupsOf(grouping);
            var groups =
                    new PartitionedGroups<>(
                            () -> VectorAccumulator.of(function, aggregate.count()), run.budget());
            return (step, consumer) ->
                    groups.forEachPartition(() -> {
                        source.forEach(
                                step, sample -> groups.add(keys.apply(sample.labels()), sample));
                        groups.states().forEach((key, state) -> state.emit(key, consumer));
                    });
        };
    }

    /**
     * Returns the operand. The maximum of maxima needs only the labels of its groups, and so does
     * the minimum of minima. The aggregation still runs, because an older shard returns all labels.
     */
    private static MetricExpr groupedEarly(MetricExpr.Aggregate aggregate) {
        if (!(aggregate.operand() instanceof MetricExpr.Range range)) return aggregate.operand();
        MetricExpr.Unwrap unwrap = range.unwrap();
        boolean isSameExtreme =
                switch (aggregate.function()) {
                    case MAX -> range.function() == RangeFunction.MAX_OVER_TIME;
                    case MIN -> range.function() == RangeFunction.MIN_OVER_TIME;
                    default -> false;
                };
        return isSameExtreme
                        && aggregate.grouping().keepsNames()
                        && range.grouping().equals(Grouping.ALL_LABELS)
                        && unwrap != null
                        && !aggregate.grouping().names().contains(unwrap.label())
                ? range.groupedBy(aggregate.grouping())
                : range;
    }

    @Override
    public void generate(StageContext context, Predicate<Map<String, Object>> consumer) {
        StepSource source = root.open(new MetricRun(context, steps));
        var result = new ResultRows(context.budget(), consumer);
        for (; result.wanted && result.step < steps.count(); result.step++)
            source.forEach(result.step, result::add);
    }

    /** Converts samples to rows, within the limits of a result. */
    private final class ResultRows {
        private final QueryBudget budget;
        private final Predicate<Map<String, Object>> consumer;
        private final Map<Labels, Integer> lastSteps = new HashMap<>();
        private int step;
        private long points;
        private long omitted;
        private boolean wanted = true;

        ResultRows(QueryBudget budget, Predicate<Map<String, Object>> consumer) {
            this.budget = budget;
            this.consumer = consumer;
        }

        void add(Sample sample) {
            if (!wanted) return;
            budget.checkDeadline(points + omitted);
            if (lastSteps.size() == SERIES_MAX && !lastSteps.containsKey(sample.labels())) {
                if (!truncates) throw tooManySeries();
                if (omitted++ == 0) wanted = consumer.test(new HashMap<>(TOO_MANY_SERIES));
                return;
            }
            Integer lastStep = lastSteps.put(sample.labels(), step);
            if (lastStep != null && lastStep == step) throw duplicateSeries();
            // The caller keeps the labels of each series in a map.
            if (lastStep == null) budget.reserve(QueryBudget.sizeOf(sample.labels().toMap()));
            if (points % POINTS_PER_RESERVATION == 0)
                budget.reserve((long) POINT_BYTES * POINTS_PER_RESERVATION);
            if (++points > POINTS_MAX) throw tooLarge(POINTS_MAX + " points");
            var row = new LinkedHashMap<String, Object>();
            row.put(LogEvent.TIME, Values.instant(steps.timeNanos(step)));
            row.put(LABELS, sample.labels().text());
            row.put(VALUE, Double.toString(sample.value()));
            wanted = consumer.test(row);
        }
    }

    private static QueryException duplicateSeries() {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "label_replace gives several series of the result the same labels.",
                "Enclose it in an aggregation, such as sum by.");
    }

    public static QueryException tooManySeries() {
        return tooLarge(SERIES_MAX + " series");
    }

    private static QueryException tooLarge(String limit) {
        return new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "The result exceeds the maximum of " + limit + ".",
                "Aggregate by fewer labels with sum by, use topk, or narrow the selector.");
    }

    @Override
    public List<String> writes() {
        return List.of(LogEvent.TIME, LABELS, VALUE);
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return QueryOutcome.Type.AGGREGATE;
    }
}
