package io.lynse.query.command;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.format.JsonStructure;
import io.lynse.query.format.StructuredFormat;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commands {@code mvexpand}, {@code unroll} and {@code explode}, which give one row for each
 * element of a multivalue or a JSON array. Several fields advance together. A row passes unchanged
 * if the fields have no elements, or different numbers of them.
 *
 * @param targets for each field, the field that receives its elements
 * @param rowsMax how many elements of one row are used
 */
record Expand(List<String> fields, List<String> targets, int rowsMax) implements Stage {
    static List<Stage> parseMvexpand(Arguments arguments) {
        arguments.options("limit");
        List<String> field = List.of(arguments.field());
        int limit = arguments.option("limit", 0);
        return List.of(new Expand(field, field, limit == 0 ? Integer.MAX_VALUE : limit));
    }

    static List<Stage> parseExplode(Arguments arguments) {
        arguments.options("field");
        Word option = arguments.option("field");
        List<String> fields = option == null ? arguments.fields() : List.of(option.field());
        arguments.options();
        List<String> targets =
                fields.size() == 1 ? List.of(arguments.alias(fields.getFirst())) : fields;
        return List.of(new Expand(fields, targets, Integer.MAX_VALUE));
    }

    @Override
    public Collection<String> reads() {
        return fields;
    }

    @Override
    public List<String> writes() {
        return targets.equals(fields) ? List.of() : targets;
    }

    @Override
    public boolean mayWrite(String name) {
        return writes().contains(name)
                || targets.stream().anyMatch(target -> name.startsWith(target + "."));
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        Row row = context.newRow();
        var produced = new AtomicLong();
        return RowOperator.of(
                input -> {
                    row.reset(input);
                    List<Elements> columns =
                            fields.stream().map(field -> Elements.of(row.get(field))).toList();
                    int count = columns.getFirst().values.size();
                    if (count == 0
                            || columns.stream().anyMatch(column -> column.values.size() != count))
                        return next.accept(input);
                    long mark = QueryWork.mark();
                    for (int i = 0; i < Math.min(count, rowsMax); i++) {
                        QueryWork.releaseTo(mark);
                        context.budget().checkDeadline(produced.getAndIncrement());
                        row.reset(input);
                        for (int field = 0; field < fields.size(); field++)
                            columns.get(field).set(row, targets.get(field), i);
                        if (!next.accept(row.toMap())) return false;
                    }
                    return true;
                },
                next::finish);
    }

    private record Elements(List<? extends @Nullable Object> values, boolean areJson) {
        static Elements of(@Nullable Object value) {
            List<@Nullable Object> array =
                    value instanceof String text ? JsonStructure.elements(text) : null;
            return array == null
                    ? new Elements(Multivalues.elements(value), false)
                    : new Elements(array, true);
        }

        /** An object in a JSON array also sets a field for each of its members. */
        void set(Row row, String target, int index) {
            Object element = values.get(index);
            row.replace(target, element);
            if (areJson && element instanceof String text && text.startsWith("{"))
                StructuredFormat.JSON.read(
                        text, (name, value) -> row.set(target + "." + name, value));
        }
    }
}
