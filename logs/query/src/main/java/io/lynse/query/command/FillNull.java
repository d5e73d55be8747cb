package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code fillnull}. */
public record FillNull(Object value, List<String> fields) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        arguments.options("value");
        List<String> fields = arguments.atEnd() ? List.of() : arguments.fields();
        Word option = arguments.option("value");
        if (option == null || fields.isEmpty()) arguments.notes().requireThirdVersion();
        Object value = option == null ? Long.valueOf(0) : option.value();
        return List.of(fields.isEmpty() ? new All(value) : new FillNull(value, fields));
    }

    @Override
    public Collection<String> reads() {
        return fields;
    }

    /** This command exists for fields that are missing. */
    @Override
    public List<String> expects() {
        return List.of();
    }

    @Override
    public List<String> writes() {
        return fields;
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> {
            for (String field : fields) {
                if (row.get(field) == null) row.set(field, Values.of(value));
            }
        });
    }

    /** Fills every column, and every field that any row has, except the internal fields. */
    record All(Object value) implements Stage {
        /** No field affects another, so the shards can omit those that no later stage reads. */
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
                                    "fillnull",
                                    "List the fields to fill, so that no rows are kept."));
            return rows.collecting(
                    () -> {
                        List<String> fields =
                                rows.fieldNames(context.inputColumns()).stream()
                                        .filter(name -> !FieldPattern.isInternal(name))
                                        .toList();
                        rows.drain(new FillNull(value, fields).operator(context, next)::accept);
                    },
                    next);
        }
    }
}
