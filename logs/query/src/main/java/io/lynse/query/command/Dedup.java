package io.lynse.query.command;

import io.lynse.query.aggregate.GroupValues;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;

/**
 * The command {@code dedup}.
 *
 * @param count the number of rows to keep for each combination of values
 * @param consecutive whether only adjacent rows are duplicates
 * @param keepsEvents whether a duplicate stays, without the fields
 */
public record Dedup(
        List<String> fields, int count, Nulls nulls, boolean consecutive, boolean keepsEvents)
        implements Stage {
    private static final int MAP_ENTRY_BYTES = 48;

    /** What happens to a row in which one of the fields is null. */
    public enum Nulls {
        COMPARE,
        KEEP,
        DROP
    }

    static List<Stage> parse(Arguments arguments) {
        arguments.options("keepempty", "keepevents", "consecutive");
        Word start = arguments.here();
        Integer count = arguments.tryCount();
        List<String> fields = arguments.fields("sortby");
        if (count == null) count = arguments.tryCount();
        if (count != null && count == 0)
            throw start.invalid("dedup must keep at least one row", "Use a count of 1 or more.");
        var stages = new ArrayList<Stage>();
        if (arguments.keyword("sortby")) stages.add(new Sort(Sort.keys(arguments, false)));
        if (count != null || !stages.isEmpty()) arguments.notes().requireThirdVersion();
        Word keepsEmpty = arguments.option("keepempty");
        Nulls nulls = Nulls.COMPARE;
        if (keepsEmpty != null) nulls = keepsEmpty.bool() ? Nulls.KEEP : Nulls.DROP;
        stages.add(
                new Dedup(
                        fields,
                        count == null ? 1 : count,
                        nulls,
                        arguments.option("consecutive", false),
                        arguments.option("keepevents", false)));
        return stages;
    }

    /**
     * Returns the fields by which the shards can drop duplicates within each page, or an empty list
     * if a duplicate can affect the result.
     */
    public List<String> distinctFields() {
        return count == 1 && nulls != Nulls.KEEP && !consecutive && !keepsEvents
                ? fields
                : List.of();
    }

    private static long keyBytes(Object key) {
        return MAP_ENTRY_BYTES + QueryBudget.sizeOf(key);
    }

    @Override
    public Collection<String> reads() {
        return fields;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var seen = new HashMap<Object, Integer>();
        Row row = context.newRow();
        return RowOperator.of(
                values -> {
                    List<@Nullable Object> key = GroupValues.key(row.reset(values), fields);
                    if (nulls != Nulls.COMPARE && key.contains(null))
                        return (nulls == Nulls.DROP && !keepsEvents) || next.accept(values);
                    int kept = seen.getOrDefault(key, 0);
                    if (kept == 0 && consecutive) {
                        for (Object old : seen.keySet()) context.budget().release(keyBytes(old));
                        seen.clear();
                    }
                    if (kept == 0) context.budget().reserve(keyBytes(key));
                    if (kept < count) {
                        seen.put(key, kept + 1);
                        return next.accept(values);
                    }
                    if (!keepsEvents) return true;
                    fields.forEach(row::remove);
                    return next.accept(row.toMap());
                },
                next::finish);
    }
}
