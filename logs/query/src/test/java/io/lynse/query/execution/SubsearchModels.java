package io.lynse.query.execution;

import java.util.List;
import java.util.Map;

/** Models of subsearches. */
final class SubsearchModels {
    private SubsearchModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("search", query -> filter(query, "fields %s")),
                new CommandModels.Model("format", query -> filter(query, "fields %s | format")),
                new CommandModels.Model("return", query -> filter(query, "return 100000 %s")));
    }

    private static void filter(RandomQuery query, String ending) {
        RandomQuery inner = query.subquery();
        List<String> fields = query.random.nextBoolean() ? List.of("host") : List.of("host", "id");
        boolean negated = query.random.nextBoolean();
        String text = inner.text() + " | " + ending.formatted(String.join(", ", fields));
        query.add(
                "search " + (negated ? "NOT [" : "[") + text + "]",
                table -> {
                    List<Map<String, Object>> found = inner.evaluate(query.events()).fields();
                    return table.filter(row ->
                            negated != found.stream().anyMatch(each -> matches(row, each, fields)));
                });
    }

    /** A field that the found row lacks is not tested, and a row without fields is skipped. */
    private static boolean matches(
            Map<String, Object> row, Map<String, Object> found, List<String> fields) {
        List<String> tested = fields.stream().filter(found::containsKey).toList();
        return !tested.isEmpty()
                && tested.stream()
                        .allMatch(field -> text(row, field).equalsIgnoreCase(text(found, field)));
    }

    private static String text(Map<String, Object> row, String field) {
        Object value = row.get(field);
        return value == null ? "" : "=" + NaiveValues.text(value);
    }
}
