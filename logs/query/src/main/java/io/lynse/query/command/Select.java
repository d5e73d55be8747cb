package io.lynse.query.command;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code select}. All columns read the input row, so two fields can swap names. */
record Select(List<Column> columns) implements RowStage {
    record Column(String field, String name) {}

    static List<Stage> parse(Arguments arguments) {
        if (arguments.symbol("*")) return List.of();
        Word start = arguments.here();
        var select = new Select(arguments.list(() -> column(arguments)));
        arguments.requireDistinct(start, List.of(), select.names());
        return List.of(select);
    }

    private static Column column(Arguments arguments) {
        String field = arguments.field();
        return new Column(field, arguments.alias(field));
    }

    private List<String> names() {
        return columns.stream().map(Column::name).toList();
    }

    @Override
    public Collection<String> reads() {
        return columns.stream().map(Column::field).distinct().toList();
    }

    @Override
    public List<String> writes() {
        return columns.stream()
                .filter(each -> !each.field.equals(each.name))
                .map(Column::name)
                .toList();
    }

    @Override
    public boolean mayChange(String field) {
        QueryWork.count(8L * columns.size());
        return !columns.contains(new Column(field, field));
    }

    @Override
    public List<String> columnsAfter(List<String> input) {
        return names();
    }

    @Override
    public boolean dropsOtherFields() {
        return true;
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> {
            var values = new ArrayList<@Nullable Object>(columns.size());
            for (Column column : columns) values.add(row.get(column.field));
            row.retain(List.of());
            for (int i = 0; i < columns.size(); i++) row.set(columns.get(i).name, values.get(i));
        });
    }
}
