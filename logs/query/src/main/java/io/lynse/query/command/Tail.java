package io.lynse.query.command;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The command {@code tail}.
 *
 * @param reversedInput whether the stage receives only the last rows, from last to first
 */
public record Tail(int count, boolean reversedInput) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        arguments.options("limit");
        return List.of(
                new Tail(Head.limit(arguments, arguments.tryCount(), Head.DEFAULT_COUNT), false));
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        QueryBudget budget = context.budget();
        var kept = new ArrayDeque<Map<String, Object>>();
        return RowOperator.of(
                row -> {
                    budget.reserve(QueryBudget.sizeOf(row));
                    if (reversedInput) kept.addFirst(row);
                    else kept.addLast(row);
                    if (kept.size() > count) budget.release(QueryBudget.sizeOf(kept.removeFirst()));
                    return true;
                },
                () -> {
                    for (boolean wanted = true; wanted && !kept.isEmpty(); ) {
                        budget.checkDeadline(kept.size());
                        long bytes = QueryBudget.sizeOf(kept.getFirst());
                        wanted = next.accept(kept.removeFirst());
                        budget.release(bytes);
                    }
                    next.finish();
                });
    }
}
