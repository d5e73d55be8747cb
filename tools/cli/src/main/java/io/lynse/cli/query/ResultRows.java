package io.lynse.cli.query;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a query, with each row as a JSON object.
 *
 * @param columns the columns of an aggregate; empty for events, whose fields vary
 * @param total the number of rows before the limit was applied
 */
public record ResultRows(List<String> columns, List<JsonNode> rows, long total) {

    /** Reads the {@code data} of a query response. */
    public static ResultRows of(JsonNode data) {
        if (data.has("events")) {
            return new ResultRows(
                    List.of(),
                    data.path("events").valueStream().toList(),
                    data.path("total").asLong(0));
        }
        List<String> columns = data.path("columns").valueStream().map(JsonNode::asString).toList();
        var rows = new ArrayList<JsonNode>();
        for (JsonNode values : data.path("rows")) {
            ObjectNode row = JsonNodeFactory.instance.objectNode();
            for (int i = 0; i < columns.size(); i++) row.set(columns.get(i), values.get(i));
            rows.add(row);
        }
        return new ResultRows(columns, rows, data.path("total_rows").asLong(0));
    }

    /** Returns whether the row is a whole event, as opposed to a selection of its fields. */
    static boolean isWholeEvent(JsonNode row) {
        return row.has("_time") && row.has("_raw") && row.has("index") && row.has("_sourcetype");
    }

    /** Returns the unescaped text of a value. Null is empty, and an array is JSON. */
    static String text(JsonNode value) {
        if (value.isNull() || value.isMissingNode()) return "";
        if (value.isString()) return value.stringValue();
        // Java would print 12000000.0 as 1.2E7.
        if (value.isDouble()
                && Math.abs(value.doubleValue()) >= 1e-6
                && Math.abs(value.doubleValue()) < 1e21) {
            return BigDecimal.valueOf(value.doubleValue()).stripTrailingZeros().toPlainString();
        }
        return value.toString();
    }
}
