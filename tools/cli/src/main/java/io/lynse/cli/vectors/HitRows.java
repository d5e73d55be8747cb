package io.lynse.cli.vectors;

import io.lynse.cli.query.ResultFormat;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/** Converts a search response to the rows of an output format. */
final class HitRows {

    static final List<String> COLUMNS = List.of("id", "score");

    private static final String FIELD_PREFIX = "fields.";
    private static final int CELL_CHARS_MAX = 60;

    private HitRows() {}

    /**
     * Returns one row per hit. JSON nests the fields, and the other formats have a column for each.
     *
     * @param items the {@code items} of the response
     * @param selected the fields to keep, in this order; empty for all
     */
    static List<JsonNode> of(JsonNode items, List<String> selected, ResultFormat format) {
        var rows = new ArrayList<JsonNode>();
        for (int i = 0; i < items.path("ids").size(); i++) {
            ObjectNode row = JsonNodeFactory.instance.objectNode();
            row.set("id", items.path("ids").get(i));
            row.set("score", items.path("scores").get(i));
            JsonNode fields = items.path("fields").path(i);
            ObjectNode nested = format == ResultFormat.JSON ? row.putObject("fields") : null;
            for (String name : selected.isEmpty() ? fields.propertyNames() : selected) {
                JsonNode value = fields.get(name);
                if (value == null) continue;
                if (nested != null) {
                    nested.set(name, value);
                } else {
                    row.set(column(name), format == ResultFormat.TABLE ? shorten(value) : value);
                }
            }
            rows.add(row);
        }
        return rows;
    }

    /** Returns a column name that differs from those of the id, the score and every other field. */
    private static String column(String field) {
        boolean isReserved = COLUMNS.contains(field) || field.startsWith(FIELD_PREFIX);
        return isReserved ? FIELD_PREFIX + field : field;
    }

    private static JsonNode shorten(JsonNode value) {
        String text = value.isString() ? value.stringValue() : value.toString();
        String shortened = shorten(text, CELL_CHARS_MAX);
        return shortened.equals(text) ? value : JsonNodeFactory.instance.stringNode(shortened);
    }

    static String shorten(String text, int charsMax) {
        if (text.codePointCount(0, text.length()) <= charsMax) return text;
        return text.substring(0, text.offsetByCodePoints(0, charsMax - 1)) + "…";
    }
}
