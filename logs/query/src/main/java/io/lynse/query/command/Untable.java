package io.lynse.query.command;

import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.TableStage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The command {@code untable}, which returns a row for each field of a row other than {@code x}.
 */
record Untable(String x, String nameField, String valueField) implements TableStage {
    static List<Stage> parse(Arguments arguments) {
        Word start = arguments.here();
        String x = arguments.field();
        arguments.symbol(",");
        String nameField = arguments.newField();
        arguments.symbol(",");
        var stage = new Untable(x, nameField, arguments.newField());
        arguments.requireDistinct(start, List.of(x), stage.writes());
        return List.of(stage);
    }

    @Override
    public @Nullable Collection<String> reads() {
        return null;
    }

    @Override
    public List<String> expects() {
        return List.of(x);
    }

    @Override
    public List<String> writes() {
        return List.of(nameField, valueField);
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        return List.of(x, nameField, valueField);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        Row row = context.newRow();
        var steps = new AtomicLong();
        return RowOperator.of(
                fields -> {
                    Object label = row.reset(fields).get(x);
                    if (label == null) return true;
                    fields.remove(fields.containsKey(x) ? x : Row.resolveAlias(x));
                    for (String name : Columns.ordered(context.inputColumns(), fields.keySet())) {
                        context.budget().checkDeadline(steps.getAndIncrement());
                        Object value = fields.get(name);
                        if (value == null) continue;
                        var cell = new LinkedHashMap<String, Object>();
                        cell.put(x, label);
                        cell.put(nameField, name);
                        cell.put(valueField, value);
                        if (!next.accept(cell)) return false;
                    }
                    return true;
                },
                next::finish);
    }
}
