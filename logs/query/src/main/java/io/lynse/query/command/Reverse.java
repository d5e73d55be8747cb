package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;

import java.util.Collection;
import java.util.List;

/** The command {@code reverse}. If it is the first, the shards scan backward instead. */
public record Reverse() implements Stage {
    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var rows =
                new RowBuffer(
                        new CommandMemory(
                                context.budget(),
                                "reverse",
                                "Narrow the search, or sort in the opposite direction."));
        return rows.collecting(
                () -> {
                    int left = rows.size();
                    while (left > 0 && next.accept(rows.take(left - 1))) left--;
                },
                next);
    }
}
