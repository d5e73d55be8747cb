package io.lynse.query.command;

import io.lynse.query.aggregate.RunningAggregates;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;

import java.util.Collection;
import java.util.List;

/** The command {@code accum}, which sets the running total in each row that has a number. */
record Accumulate(String field, String target) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        String field = arguments.field();
        return List.of(new Accumulate(field, arguments.alias(field)));
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        return List.of(target);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var sum = new AggregateCall(AggregateCall.Kind.SUM, new Expr.Field(field), 0, target);
        var total =
                new RunningAggregates(
                        List.of(sum),
                        List.of(),
                        RunningAggregates.Window.UNBOUNDED,
                        new CommandMemory(context.budget(), "accum", "Remove other commands."));
        Row row = context.newRow();
        return RowOperator.of(
                fields -> {
                    if (Values.number(row.reset(fields).get(field)) != null) {
                        List<List<Object>> keys = total.keysOf(row);
                        total.add(row, keys);
                        total.writeResults(keys, fields);
                    }
                    return next.accept(fields);
                },
                () -> {
                    total.clear();
                    next.finish();
                });
    }
}
