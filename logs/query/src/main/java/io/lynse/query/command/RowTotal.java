package io.lynse.query.command;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code addtotals}, which sets a field to the sum of a row's numbers. */
record RowTotal(List<FieldPattern> fields, String target) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        arguments.options("fieldname", "row", "col", "labelfield", "label");
        List<FieldPattern> fields =
                arguments.atEnd() ? List.of(FieldPattern.ALL) : FieldPattern.readList(arguments);
        Word name = arguments.option("fieldname");
        String target = name == null ? "Total" : name.field();
        var stages = new ArrayList<Stage>();
        var columns = new ArrayList<>(fields.stream().map(FieldPattern::text).toList());
        if (arguments.option("row", true)) {
            stages.add(new RowTotal(fields, target));
            columns.add(target);
        }
        if (arguments.option("col", false)) {
            Word labelField = arguments.option("labelfield");
            stages.add(
                    new ColumnTotals(
                            List.copyOf(columns),
                            labelField == null ? null : labelField.field(),
                            arguments.option("label", "Total")));
        }
        return stages;
    }

    @Override
    public @Nullable Collection<String> reads() {
        return FieldPattern.reads(fields);
    }

    @Override
    public List<String> writes() {
        return List.of(target);
    }

    /** The sum is exact before it is rounded, so it does not depend on the order of the fields. */
    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> {
            BigDecimal sum = BigDecimal.ZERO;
            for (Object value : FieldPattern.select(fields, row, false).values()) {
                for (Object element : Multivalues.elements(value)) {
                    Number number = element instanceof Instant ? null : Values.number(element);
                    QueryWork.count(QueryWork.ITEM_STEPS);
                    if (number != null) sum = sum.add(new BigDecimal(number.toString()));
                }
            }
            row.set(target, Values.number(sum.toPlainString()));
        });
    }
}
