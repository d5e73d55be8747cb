package io.lynse.query.execution;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.aggregate.GroupValues;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.syntax.Stage;
import io.lynse.query.transform.RowTransform;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** The chain of the commands that run on the coordinator. Not thread-safe. */
final class CoordinatorPipeline implements RowOperator {
    private static final int SET_ENTRY_BYTES = 48;

    private final QueryBudget budget;
    private final RowOperator first;
    private final Row row = new Row();
    private final List<GroupTable> tables = new ArrayList<>();

    /**
     * @param reversedTail whether the first stage is a tail that gets its rows last to first
     */
    CoordinatorPipeline(
            List<Stage> stages,
            boolean reversedTail,
            QueryBudget budget,
            Predicate<Map<String, Object>> output) {
        this.budget = budget;
        RowOperator next = operator(output, () -> {});
        for (int i = stages.size() - 1; i >= 0; i--) {
            Stage following = i + 1 < stages.size() ? stages.get(i + 1) : null;
            next =
                    switch (stages.get(i)) {
                        case Stage.RowWise stage -> transform(RowTransform.of(stage), next);
                        case Stage.Head head -> head(head.count(), next);
                        case Stage.Tail tail -> tail(tail.count(), reversedTail && i == 0, next);
                        case Stage.Dedup dedup -> dedup(dedup.fields(), next);
                        case Stage.Sort sort ->
                                new SortOperator(
                                        sort,
                                        following instanceof Stage.Head head
                                                ? head.count()
                                                : Integer.MAX_VALUE,
                                        budget,
                                        next);
                        case Stage.Stats _, Stage.Timechart _, Stage.Top _ ->
                                aggregate(
                                        Objects.requireNonNull(Aggregation.of(stages.get(i))),
                                        next);
                    };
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

    /** Returns whether an aggregate of these commands is an estimate. */
    boolean isApproximate() {
        return tables.stream().anyMatch(GroupTable::isApproximate);
    }

    private RowOperator transform(RowTransform transform, RowOperator next) {
        return operator(
                fields -> !transform.apply(row.reset(fields)) || next.accept(row.toMap()),
                next::finish);
    }

    private static RowOperator head(int count, RowOperator next) {
        var seen = new AtomicLong();
        return operator(
                fields ->
                        seen.incrementAndGet() <= count
                                && next.accept(fields)
                                && seen.get() < count,
                next::finish);
    }

    private RowOperator tail(int count, boolean reversed, RowOperator next) {
        var kept = new ArrayDeque<Map<String, Object>>();
        return operator(
                fields -> {
                    budget.reserve(QueryBudget.sizeOf(fields));
                    if (reversed) kept.addFirst(fields);
                    else kept.addLast(fields);
                    if (kept.size() > count) budget.release(QueryBudget.sizeOf(kept.removeFirst()));
                    return true;
                },
                () -> {
                    for (boolean wanted = true; wanted && !kept.isEmpty(); ) {
                        budget.checkDeadline(kept.size());
                        budget.release(QueryBudget.sizeOf(kept.getFirst()));
                        wanted = next.accept(kept.removeFirst());
                    }
                    next.finish();
                });
    }

    private RowOperator dedup(List<String> keyFields, RowOperator next) {
        var seen = new HashSet<Object>();
        return operator(
                fields -> {
                    Object key = GroupValues.key(row.reset(fields), keyFields);
                    if (!seen.add(key)) return true;
                    budget.reserve(SET_ENTRY_BYTES + QueryBudget.sizeOf(key));
                    return next.accept(fields);
                },
                next::finish);
    }

    private RowOperator aggregate(Aggregation aggregation, RowOperator next) {
        var table = new GroupTable(aggregation, budget);
        tables.add(table);
        return operator(
                fields -> {
                    table.add(row.reset(fields));
                    return true;
                },
                () -> {
                    table.emit(next::accept);
                    next.finish();
                });
    }

    private static RowOperator operator(Predicate<Map<String, Object>> onRow, Runnable onFinish) {
        return new RowOperator() {
            @Override
            public boolean accept(Map<String, Object> fields) {
                return onRow.test(fields);
            }

            @Override
            public void finish() {
                onFinish.run();
            }
        };
    }
}
