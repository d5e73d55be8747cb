package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/**
 * The command {@code filldown}, which replaces null by the field's last value.
 *
 * @param patterns empty for all fields
 */
record FillDown(List<String> patterns) implements Stage {
    private static final int FIELD_BYTES = 64;

    static List<Stage> parse(Arguments arguments) {
        return List.of(new FillDown(Columns.readPatterns(arguments)));
    }

    /** The other fields only matter if a later stage reads them. */
    @Override
    public Collection<String> reads() {
        return Columns.withoutWildcards(patterns);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory = new CommandMemory(context.budget(), "filldown", "Name the fields to fill.");
        Predicate<String> isFilled = Columns.matching(patterns);
        var last = new LinkedHashMap<String, Object>();
        return RowOperator.of(
                fields -> {
                    memory.checkDeadline();
                    fields.forEach((name, value) -> {
                        if (!isFilled.test(name)) return;
                        memory.reserve(bytes(name, value));
                        Object replaced = last.put(name, value);
                        if (replaced != null) memory.release(bytes(name, replaced));
                    });
                    last.forEach(fields::putIfAbsent);
                    return next.accept(fields);
                },
                () -> {
                    last.clear();
                    memory.releaseAll();
                    next.finish();
                });
    }

    private static long bytes(String name, Object value) {
        return FIELD_BYTES + QueryBudget.sizeOf(name) + QueryBudget.sizeOf(value);
    }
}
