package io.lynse.query.command;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.RunningAggregates;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import java.util.Collection;
import java.util.List;

/** The command {@code eventstats}, which adds the aggregates of its group to each row. */
record EventStats(List<AggregateCall> aggregates, List<String> by) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        arguments.options("allnum");
        Word start = arguments.here();
        List<AggregateCall> aggregates = arguments.aggregates();
        List<String> by = arguments.groups();
        check(arguments, start, aggregates, by);
        return List.of(of(aggregates, by));
    }

    static Stage of(List<AggregateCall> aggregates, List<String> by) {
        return new EventStats(aggregates, by);
    }

    /** Validates what {@code eventstats} and {@code streamstats} have in common. */
    static void check(
            Arguments arguments, Word start, List<AggregateCall> aggregates, List<String> by) {
        arguments.requireDistinct(start, by, Stats.names(aggregates));
        Word allNumbers = arguments.option("allnum");
        if (allNumbers != null && allNumbers.bool()) {
            throw allNumbers.invalid(
                    "allnum=true is not supported", "Remove it. Numeric aggregates skip text.");
        }
    }

    @Override
    public Collection<String> reads() {
        return Aggregation.of(by, aggregates).reads();
    }

    @Override
    public List<String> writes() {
        return Stats.names(aggregates);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory =
                new CommandMemory(
                        context.budget(),
                        "eventstats",
                        "It keeps all rows. Narrow the time range or the search, remove fields"
                                + " before it, or use stats.");
        var rows = new RowBuffer(memory);
        var groups =
                new RunningAggregates(aggregates, by, RunningAggregates.Window.UNBOUNDED, memory);
        Row row = context.newRow();
        return RowOperator.of(
                fields -> {
                    groups.add(row.reset(fields), groups.keysOf(row));
                    rows.add(fields);
                    return true;
                },
                () -> {
                    rows.drain(fields -> {
                        groups.writeResults(groups.keysOf(row.reset(fields)), fields);
                        return next.accept(fields);
                    });
                    groups.clear();
                    rows.close();
                    next.finish();
                });
    }
}
