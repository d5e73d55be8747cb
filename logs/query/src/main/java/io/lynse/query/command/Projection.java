package io.lynse.query.command;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;

/** The commands {@code table} and {@code fields}. */
final class Projection {
    private Projection() {}

    static List<Stage> parseTable(Arguments arguments) {
        int start = arguments.mark();
        List<FieldPattern> fields = FieldPattern.readList(arguments);
        if (!arguments.atKeyword("as") || !FieldPattern.areLiteral(fields))
            return List.of(keep(fields));
        arguments.notes().requireThirdVersion();
        arguments.reset(start);
        return Select.parse(arguments);
    }

    static List<Stage> parseOmit(Arguments arguments) {
        return List.of(remove(FieldPattern.readList(arguments)));
    }

    static List<Stage> parseFields(Arguments arguments) {
        boolean removes = !arguments.symbol("+") && arguments.symbol("-");
        List<FieldPattern> fields = FieldPattern.readList(arguments);
        return List.of(removes ? remove(fields) : keep(fields));
    }

    static Stage keep(List<FieldPattern> fields) {
        return FieldPattern.areLiteral(fields)
                ? new Keep(FieldPattern.literals(fields))
                : new KeepMatching(fields);
    }

    static Stage remove(List<FieldPattern> fields) {
        return FieldPattern.areLiteral(fields)
                ? new Remove(FieldPattern.literals(fields))
                : new RemoveMatching(fields);
    }

    /** Returns the column that a name refers to. */
    static String columnOf(String field, List<String> columns) {
        QueryWork.count(columns.size());
        return columns.contains(field) ? field : Row.resolveAlias(field);
    }

    /** Keeps only these fields, in this order. */
    record Keep(List<String> fields) implements RowStage {
        @Override
        public Collection<String> reads() {
            return fields;
        }

        @Override
        public boolean mayChange(String field) {
            QueryWork.count(fields.size());
            return !fields.contains(field);
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            return fields;
        }

        @Override
        public boolean dropsOtherFields() {
            return true;
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> row.retain(fields));
        }
    }

    record Remove(List<String> fields) implements RowStage {
        @Override
        public Collection<String> reads() {
            return List.of();
        }

        @Override
        public boolean mayChange(String field) {
            QueryWork.count(8L * fields.size());
            return fields.stream().map(Row::resolveAlias).anyMatch(Row.resolveAlias(field)::equals);
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            var removed = new HashSet<String>();
            for (String field : fields) removed.add(columnOf(field, columns));
            return columns.stream().filter(column -> !removed.contains(column)).toList();
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> fields.forEach(row::remove));
        }
    }

    /** The names that remain of an event depend on the data, so its columns stay unknown. */
    record KeepMatching(List<FieldPattern> patterns) implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public List<String> expects() {
            return FieldPattern.literals(patterns);
        }

        @Override
        public boolean mayChange(String field) {
            return !FieldPattern.isInternal(field)
                    || !FieldPattern.select(patterns, List.of(field), true).contains(field);
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            return FieldPattern.select(patterns, columns, true);
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> row.reset(FieldPattern.select(patterns, row, true)));
        }
    }

    record RemoveMatching(List<FieldPattern> patterns) implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public boolean mayChange(String field) {
            return !FieldPattern.isInternal(field)
                    || new Remove(FieldPattern.select(patterns, List.of(field))).mayChange(field);
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            return new Remove(FieldPattern.select(patterns, columns)).columnsAfter(columns);
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(
                    row -> FieldPattern.select(patterns, row, false).keySet().forEach(row::remove));
        }
    }
}
