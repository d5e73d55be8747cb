package io.lynse.query.command;

import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** The command {@code eval}. Each assignment sees the results of the assignments before it. */
public record Eval(List<Arguments.Assignment> assignments) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        var assignments = new ArrayList<Arguments.Assignment>();
        do {
            assignments.add(arguments.assignment());
        } while (arguments.symbol(","));
        return List.of(new Eval(List.copyOf(assignments)));
    }

    static Eval of(String field, Expr value) {
        return new Eval(List.of(new Arguments.Assignment(field, value)));
    }

    /** Returns a function that gives the values that are not null, all read from the same row. */
    static Function<Row, Map<String, Object>> independently(
            List<Arguments.Assignment> assignments) {
        List<CompiledExpression> values = new Eval(assignments).values();
        return row -> {
            // A row enforces the limit on computed text.
            var results = new Row();
            for (int i = 0; i < values.size(); i++) {
                Object value = values.get(i).evaluate(row);
                if (value != null) results.set(assignments.get(i).field(), value);
            }
            return results.toMap();
        };
    }

    private List<CompiledExpression> values() {
        return assignments.stream().map(each -> CompiledExpression.of(each.value())).toList();
    }

    @Override
    public Collection<String> reads() {
        return values().stream().flatMap(value -> value.fields().stream()).distinct().toList();
    }

    @Override
    public List<String> expects() {
        var expected = new ArrayList<String>();
        var assigned = new HashSet<String>();
        for (Arguments.Assignment assignment : assignments) {
            CompiledExpression.of(assignment.value()).fields().stream()
                    .sorted()
                    .filter(field -> !assigned.contains(field))
                    .forEach(expected::add);
            assigned.add(assignment.field());
        }
        return expected;
    }

    @Override
    public List<String> writes() {
        return assignments.stream().map(Arguments.Assignment::field).toList();
    }

    @Override
    public Predicate<Row> compile() {
        List<String> targets = writes();
        List<CompiledExpression> values = values();
        return RowStage.changing(row -> {
            for (int i = 0; i < targets.size(); i++)
                row.set(targets.get(i), values.get(i).evaluate(row));
        });
    }
}
