package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The commands {@code return} and {@code format}, which end a subsearch. */
final class Return {
    /** A subsearch reads a field of this name as the text of a search. */
    private static final String SEARCH = "search";

    /** Matches no row, also in a table that has no text for a word to match. */
    private static final String NEVER = "_time=* NOT _time=*";

    private Return() {}

    /** Parses {@code return COUNT FIELD NAME=FIELD $FIELD}. */
    static List<Stage> parse(Arguments arguments) {
        int count = arguments.count(1);
        var assignments = new LinkedHashMap<String, Arguments.Assignment>();
        do {
            Word start = arguments.here();
            String name = arguments.symbol("$") ? SEARCH : arguments.field();
            boolean hasSource = start.text().equals("$") || arguments.symbol("=");
            var value = new Expr.Field(hasSource ? arguments.field() : name);
            if (assignments.put(name, new Arguments.Assignment(name, value)) != null)
                throw start.invalid(
                        "return has two values for one name", "Use $ for at most one field.");
        } while (arguments.symbol(",") || !arguments.atEnd());
        return List.of(
                new Head(count),
                new Eval(List.copyOf(assignments.values())),
                new Projection.Keep(List.copyOf(assignments.keySet())));
    }

    static List<Stage> parseFormat(Arguments arguments) {
        if (!arguments.atEnd())
            throw arguments.invalid("format takes no arguments", "Remove them.");
        return List.of(new Format());
    }

    /** Replaces all rows by one, with the text of the search that matches any of them. */
    private record Format() implements Stage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public List<String> writes() {
            return List.of(SEARCH);
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            return writes();
        }

        @Override
        public boolean dropsOtherFields() {
            return true;
        }

        @Override
        public RowOperator operator(StageContext context, RowOperator next) {
            var alternatives = new TreeSet<String>();
            return RowOperator.of(
                    row -> {
                        String text = tests(row);
                        if (!text.isEmpty() && alternatives.add("(" + text + ")"))
                            context.budget().reserve(2 * QueryBudget.sizeOf(text));
                        return true;
                    },
                    () -> {
                        String text =
                                alternatives.isEmpty() ? NEVER : String.join(" OR ", alternatives);
                        next.accept(new HashMap<>(Map.of(SEARCH, text)));
                        next.finish();
                    });
        }

        private static String tests(Map<String, Object> row) {
            return new TreeMap<>(row)
                    .entrySet().stream()
                            .filter(field ->
                                    !Set.of(LogEvent.TIME, LogEvent.RAW).contains(field.getKey()))
                            .map(field ->
                                    test(field.getKey(), Multivalues.elements(field.getValue())))
                            .collect(Collectors.joining(" "));
        }

        private static String test(String field, List<Object> values) {
            QueryWork.allocate(
                    2 * (values.size() * QueryBudget.sizeOf(field) + QueryBudget.sizeOf(values)));
            return values.stream()
                    .map(Values::text)
                    .map(value ->
                            switch (field) {
                                case SEARCH -> "(" + value + ")";
                                case "query" -> quote(value);
                                default -> quote(field) + "=" + quote(value);
                            })
                    .collect(Collectors.joining(" OR "));
        }

        private static String quote(String text) {
            return QueryArgument.string(text).text();
        }
    }
}
