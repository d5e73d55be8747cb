package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Arithmetic;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The command {@code addcoltotals}, which appends a row with the sum of each field that has
 * numbers.
 *
 * @param patterns empty for all fields
 * @param labelField the field of the new row that gets the label, or null
 */
record ColumnTotals(List<String> patterns, @Nullable String labelField, String label)
        implements Stage {
    private static final int FIELD_BYTES = 96;

    static List<Stage> parse(Arguments arguments) {
        arguments.options("labelfield", "label");
        List<String> patterns = Columns.readPatterns(arguments);
        Word labelField = arguments.option("labelfield");
        return List.of(
                new ColumnTotals(
                        patterns,
                        labelField == null ? null : labelField.field(),
                        arguments.option("label", "Total")));
    }

    /** The other fields only matter if a later stage reads them. */
    @Override
    public Collection<String> reads() {
        return Columns.withoutWildcards(patterns);
    }

    @Override
    public List<String> writes() {
        return labelField == null ? List.of() : List.of(labelField);
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return Append.afterNewRows(input);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory = new CommandMemory(context.budget(), "addcoltotals", "Name the fields to add.");
        Predicate<String> isAdded = Columns.matching(patterns);
        // A sum that has exceeded the range of a double is null.
        var totals = new LinkedHashMap<String, @Nullable Object>();
        var output = new RowGate(next::accept);
        var hasRows = new AtomicBoolean();
        return RowOperator.of(
                fields -> {
                    memory.checkDeadline();
                    hasRows.set(true);
                    fields.forEach((name, value) -> {
                        if (!name.equals(LogEvent.TIME) && isAdded.test(name))
                            add(totals, name, value, memory);
                    });
                    return output.test(fields);
                },
                () -> {
                    var row = new LinkedHashMap<String, Object>();
                    totals.forEach((name, total) -> Columns.set(row, name, total));
                    if (labelField != null) row.put(labelField, label);
                    memory.releaseAll();
                    if (hasRows.get()) output.test(row);
                    next.finish();
                });
    }

    private static void add(
            Map<String, @Nullable Object> totals, String name, Object value, CommandMemory memory) {
        for (Object element : Multivalues.elements(value)) {
            Number number = element instanceof Instant ? null : Values.number(element);
            if (number == null) continue;
            if (!totals.containsKey(name)) memory.reserve(FIELD_BYTES + QueryBudget.sizeOf(name));
            Object total = totals.getOrDefault(name, 0L);
            if (total != null) totals.put(name, Arithmetic.apply(total, '+', number));
        }
    }
}
