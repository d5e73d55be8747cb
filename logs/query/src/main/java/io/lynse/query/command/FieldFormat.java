package io.lynse.query.command;

import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The command {@code fieldformat}. It changes only the final result, so the parser merges all such
 * stages into one at the end of the query. A field keeps its value if its expression gives null.
 */
record FieldFormat(List<Arguments.Assignment> formats) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        if (arguments.notes().isInBrackets())
            throw arguments.invalid(
                    "fieldformat cannot be used in these brackets",
                    "Move it after them, or use eval.");
        String field = arguments.field();
        arguments.expectSymbol("=");
        return List.of(
                new FieldFormat(List.of(new Arguments.Assignment(field, arguments.expression()))));
    }

    @Override
    public Collection<String> reads() {
        return Stream.concat(
                        new Eval(formats).reads().stream(), new Eval(formats).writes().stream())
                .toList();
    }

    /** A later command may have dropped the fields. */
    @Override
    public List<String> expects() {
        return List.of();
    }

    @Override
    public boolean mayChange(String field) {
        return new Eval(formats).mayChange(field);
    }

    @Override
    public Predicate<Row> compile() {
        Function<Row, Map<String, Object>> values = Eval.independently(formats);
        return RowStage.changing(row ->
                values.apply(row)
                        .forEach((field, value) -> {
                            if (row.get(field) != null) row.replace(field, value);
                        }));
    }
}
