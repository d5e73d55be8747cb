package io.lynse.query.execution;

import io.lynse.model.text.Embedder;
import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.StageScope;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The chain of the stages that run on the coordinator, after the plan's chained aggregations. Not
 * thread-safe.
 */
final class CoordinatorPipeline implements RowOperator {
    /** Runs a subquery, as {@link StageContext#run} does. */
    interface SubqueryRunner {
        List<String> run(Subquery subquery, Predicate<Map<String, Object>> consumer);
    }

    private final QueryPlan plan;
    private final QueryBudget budget;
    private final LookupSession lookups;
    private final Embedder embedder;
    private final SubqueryRunner subqueries;
    private final Function<Subquery, GroupSource> groups;
    private final RowOperator first;

    /** The columns that stages have declared, by the index of the stage. */
    private final NavigableMap<Integer, List<String>> declared = new TreeMap<>();

    private boolean approximate;

    CoordinatorPipeline(
            QueryPlan plan,
            QueryBudget budget,
            LookupSession lookups,
            Embedder embedder,
            SubqueryRunner subqueries,
            Function<Subquery, GroupSource> groups,
            Predicate<Map<String, Object>> output) {
        this.plan = plan;
        this.budget = budget;
        this.lookups = lookups;
        this.embedder = embedder;
        this.subqueries = subqueries;
        this.groups = groups;
        RowOperator next = new StageScope().around(RowOperator.of(output, () -> {}));
        List<Stage> stages = plan.coordinatorStages();
        for (int i = stages.size() - 1; i >= plan.chainedAggregations().size(); i--) {
            var context = new Context(i);
            next = context.scope.around(stages.get(i).operator(context, next));
        }
        first = next;
    }

    @Override
    public boolean accept(Map<String, Object> fields) {
        return first.accept(fields);
    }

    @Override
    public void finish() {
        first.finish();
    }

    /** Returns whether an aggregate of these stages is an estimate. */
    boolean isApproximate() {
        return approximate;
    }

    /** Returns the known columns of the result, including the declared ones; empty for events. */
    List<String> columns() {
        if (plan.type() == QueryOutcome.Type.EVENTS) return List.of();
        return Objects.requireNonNullElse(
                columnsBefore(plan.coordinatorStages().size()), List.of());
    }

    private @Nullable List<String> columnsBefore(int index) {
        List<Stage> stages = plan.coordinatorStages();
        Map.Entry<Integer, List<String>> last = declared.lowerEntry(index);
        if (last == null)
            return plan.pipeline()
                    .columnsAfter(plan.pipeline().stages().size() - stages.size() + index);
        List<String> columns = last.getValue();
        for (Stage stage : stages.subList(last.getKey() + 1, index))
            columns = stage.columnsAfter(columns);
        return columns;
    }

    private final class Context implements StageContext {
        private final int index;
        private final StageScope scope = new StageScope();

        Context(int index) {
            this.index = index;
        }

        @Override
        public QueryBudget budget() {
            return budget;
        }

        @Override
        public Row newRow() {
            return scope.newRow();
        }

        @Override
        public Embedder embedder() {
            return embedder;
        }

        @Override
        public LookupSession lookups() {
            return lookups;
        }

        @Override
        public long rowsWanted() {
            List<Stage> stages = plan.coordinatorStages();
            return QueryPlan.rowsUsedBy(stages.subList(index + 1, stages.size()));
        }

        @Override
        public @Nullable List<String> inputColumns() {
            return columnsBefore(index);
        }

        @Override
        public void declareColumns(List<String> columns) {
            if (!columns.isEmpty()) declared.put(index, List.copyOf(columns));
        }

        @Override
        public void markApproximate() {
            approximate = true;
        }

        @Override
        public List<String> run(Subquery subquery, Predicate<Map<String, Object>> consumer) {
            return subqueries.run(subquery, consumer);
        }

        @Override
        public GroupSource groupsOf(Subquery subquery) {
            return groups.apply(subquery);
        }
    }
}
