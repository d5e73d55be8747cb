package io.lynse.query.command;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Values;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Declares the columns of a {@code stats} whose aggregates have wildcards, and changes no row. */
record MatchedColumns(Stats stats) implements Stage {
    @Override
    public @Nullable Collection<String> reads() {
        return null;
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var rows = new ArrayList<Map<String, Object>>();
        var names = new TreeSet<String>(Values::compareText);
        return RowOperator.of(
                row -> {
                    context.budget().reserve(QueryBudget.sizeOf(row));
                    names.addAll(row.keySet());
                    return rows.add(row);
                },
                () -> {
                    context.declareColumns(columns(names));
                    for (int i = 0; i < rows.size() && next.accept(rows.get(i)); i++)
                        context.budget().checkDeadline(i);
                    next.finish();
                });
    }

    private List<String> columns(Set<String> names) {
        stats.aggregation().columns().forEach(names::remove);
        var columns = new LinkedHashSet<>(stats.by());
        for (AggregateCall call : stats.aggregates()) {
            if (call.pattern() == null) columns.add(call.name());
            else
                names.stream()
                        .filter(WildcardPattern.of(call.name())::matches)
                        .forEach(columns::add);
        }
        return List.copyOf(columns);
    }
}
