package io.lynse.query.syntax;

import org.antlr.v4.runtime.Token;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts the rows of a subsearch to the condition that replaces it. */
final class SubsearchFilter {
    private SubsearchFilter() {}

    /** Returns a condition that holds if all fields of any row match. No rows match nothing. */
    static SearchCondition of(List<Map<String, Object>> rows, Token token, QueryNotes notes) {
        var lists = new LinkedHashMap<String, List<String>>();
        var alternatives = new ArrayList<SearchCondition>();
        for (Map<String, Object> row : rows) {
            var tests = new ArrayList<SearchCondition>();
            row.forEach((field, value) -> tests.add(test(field, texts(value), token, notes)));
            if (tests.size() == 1
                    && tests.getFirst() instanceof SearchCondition.FieldIn(var field, var values))
                lists.computeIfAbsent(field, _ -> new ArrayList<>()).addAll(values);
            else if (!tests.isEmpty()) alternatives.add(new SearchCondition.All(tests));
        }
        lists.forEach(
                (field, values) -> alternatives.add(new SearchCondition.FieldIn(field, values)));
        return alternatives.size() == 1
                ? alternatives.getFirst()
                : new SearchCondition.Any(alternatives);
    }

    /**
     * Returns a condition that holds if the field matches any value of a result with one column.
     */
    static SearchCondition in(String field, List<Map<String, Object>> rows, Token token) {
        if (rows.stream().flatMap(row -> row.keySet().stream()).distinct().count() > 1) {
            throw SyntaxErrors.invalid(
                    token,
                    "the subsearch after IN returned several fields",
                    "End it with | fields NAME.");
        }
        List<String> values =
                rows.stream()
                        .flatMap(row -> row.values().stream())
                        .flatMap(value -> texts(value).stream())
                        .toList();
        return values.isEmpty()
                ? new SearchCondition.Any(List.of())
                : new SearchCondition.FieldIn(field, values);
    }

    private static SearchCondition test(
            String field, List<String> values, Token token, QueryNotes notes) {
        var alternatives = new ArrayList<SearchCondition>();
        for (String value : values) {
            switch (field) {
                case "query" -> alternatives.add(new SearchCondition.Text(value));
                case "search" -> alternatives.add(SearchBuilder.parse(value, token, notes));
                case "earliest", "latest" ->
                        throw SyntaxErrors.invalid(
                                token,
                                "a subsearch cannot set " + field,
                                "Write the time range in the outer search, or rename the field.");
                default -> {
                    return new SearchCondition.FieldIn(field, values);
                }
            }
        }
        return new SearchCondition.Any(alternatives);
    }

    /** The coordinator has converted each value to text, or to a list of texts. */
    private static List<String> texts(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of(value.toString());
    }
}
