package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Arithmetic;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The commands {@code autoregress} and {@code delta}, which read a field of earlier rows.
 *
 * @param nearest how many rows back the value of the first target is
 * @param targets the fields to set, each from one row further back
 * @param subtracts whether a target gets the difference from the current value
 */
record Lag(String field, int nearest, List<String> targets, boolean subtracts) implements Stage {
    private static final int TARGETS_MAX = 1_000;
    private static final int SLOT_BYTES = 16;
    private static final Pattern RANGE = Pattern.compile("([1-9]\\d{0,8})(?:-([1-9]\\d{0,8}))?");

    static List<Stage> parseDelta(Arguments arguments) {
        arguments.options("p");
        String field = arguments.field();
        String target = arguments.alias("delta(" + field + ")");
        Word distance = arguments.option("p");
        if (distance != null && distance.count() == 0)
            throw distance.invalid("p must be at least 1", "Example: p=1");
        return List.of(new Lag(field, arguments.option("p", 1), List.of(target), true));
    }

    static List<Stage> parseAutoregress(Arguments arguments) {
        arguments.options("p");
        Word start = arguments.here();
        String field = arguments.field();
        String alias = arguments.alias("");
        Matcher range = RANGE.matcher(arguments.option("p", "1"));
        Word position = Objects.requireNonNullElse(arguments.option("p"), start);
        if (!range.matches()) throw position.invalid("p is not valid", "Examples: p=2, p=1-3");
        int nearest = Integer.parseInt(range.group(1));
        int farthest = range.group(2) == null ? nearest : Integer.parseInt(range.group(2));
        if (farthest < nearest || farthest - nearest >= TARGETS_MAX) {
            throw position.invalid(
                    "the range must ascend, and have at most " + TARGETS_MAX + " numbers",
                    "Example: p=1-3");
        }
        if (!alias.isEmpty() && farthest > nearest)
            throw position.invalid("a range sets several fields", "Remove 'as' and the name.");
        QueryWork.allocate((farthest - nearest + 1L) * QueryBudget.sizeOf(field));
        List<String> targets =
                IntStream.rangeClosed(nearest, farthest)
                        .mapToObj(distance -> alias.isEmpty() ? field + "_p" + distance : alias)
                        .toList();
        return List.of(new Lag(field, nearest, targets, false));
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        return targets;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory =
                new CommandMemory(
                        context.budget(), subtracts ? "delta" : "autoregress", "Use a smaller p.");
        int capacity = nearest + targets.size() - 1;
        // The value of row n is at n % capacity.
        List<@Nullable Object> recent = new ArrayList<>();
        var rowCount = new AtomicLong();
        var row = new Row();
        return RowOperator.of(
                fields -> {
                    Object value = row.reset(fields).get(field);
                    long position = rowCount.getAndIncrement();
                    for (int i = 0; i < targets.size(); i++) {
                        memory.checkDeadline();
                        long from = position - nearest - i;
                        Object earlier = from < 0 ? null : recent.get((int) (from % capacity));
                        QueryWork.allocate(SLOT_BYTES + QueryBudget.sizeOf(earlier));
                        Columns.set(fields, targets.get(i), result(value, earlier));
                    }
                    memory.reserve(SLOT_BYTES + QueryBudget.sizeOf(value));
                    if (position < capacity) {
                        recent.add(value);
                    } else {
                        Object oldest = recent.set((int) (position % capacity), value);
                        memory.release(SLOT_BYTES + QueryBudget.sizeOf(oldest));
                    }
                    return next.accept(fields);
                },
                () -> {
                    recent.clear();
                    memory.releaseAll();
                    next.finish();
                });
    }

    private @Nullable Object result(@Nullable Object value, @Nullable Object earlier) {
        if (!subtracts) return earlier;
        return value == null || earlier == null ? null : Arithmetic.apply(value, '-', earlier);
    }
}
