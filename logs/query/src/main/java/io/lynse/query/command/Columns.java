package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Values;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Helpers for the commands whose columns depend on the data. */
final class Columns {
    private Columns() {}

    static List<String> union(Collection<String> first, Collection<String> second) {
        QueryWork.count((long) QueryWork.ITEM_STEPS * (first.size() + second.size()));
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** Declares the columns of the input and then those of a subquery, if the input is a table. */
    static void declareAfterInput(StageContext context, Collection<String> added) {
        List<String> input = context.inputColumns();
        if (input != null) context.declareColumns(union(input, added));
    }

    /**
     * Returns the known columns, and then the other names in alphabetical order. The order of the
     * fields in an event depends on how the event is stored.
     */
    static List<String> ordered(@Nullable List<String> known, Collection<String> names) {
        List<String> sorted = names.stream().sorted(Values::compareText).toList();
        return known == null ? sorted : union(known, sorted);
    }

    /** Returns the alias of a built-in field, or else the name itself. */
    static String aliasOf(String field) {
        return switch (field) {
            case LogEvent.SOURCE -> "source";
            case LogEvent.SOURCE_TYPE -> "sourcetype";
            default -> field;
        };
    }

    /** Reads the names up to the end of the command, which can have wildcards. */
    static List<String> readPatterns(Arguments arguments) {
        return arguments.atField() ? arguments.list(arguments::fieldPattern) : List.of();
    }

    static List<String> withoutWildcards(List<String> patterns) {
        return patterns.stream().filter(pattern -> !pattern.contains("*")).toList();
    }

    /** Returns a test for the names that match one of the patterns, or for all if there is none. */
    static Predicate<String> matching(List<String> patterns) {
        List<WildcardPattern> compiled = patterns.stream().map(WildcardPattern::of).toList();
        return name ->
                patterns.isEmpty()
                        || patterns.contains(aliasOf(name))
                        || compiled.stream().anyMatch(pattern -> pattern.matches(name));
    }

    static void set(Map<String, Object> row, String field, @Nullable Object value) {
        if (value == null) row.remove(field);
        else row.put(field, value);
    }

    /** Returns the error for values that would give two columns the same name. */
    static QueryException duplicate(String command, String name) {
        String shown = name.length() > 100 ? name.substring(0, 100) + "..." : name;
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The result of %s would have two columns named '%s'.".formatted(command, shown),
                "Change the values that become column names with eval, or rename the field.");
    }
}
