package io.lynse.cli.running;

import io.lynse.text.Quantities;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a running query for the table. The printer escapes the control characters. */
final class QueryRows {

    private static final int TEXT_CODE_POINTS_MAX = 200;

    private QueryRows() {}

    static JsonNode tableRow(JsonNode query) {
        var row = JsonNodeFactory.instance.objectNode();
        Stream.of("id", "node", "key", "state")
                .forEach(field -> row.put(field, query.path(field).asString("")));
        return row.put("age", age(query.path("age_ms").asLong(0)))
                .put("memory", Quantities.binarySize(query.path("memory_bytes").asLong(0)))
                .put("route", query.path("route").asString(""))
                .put("target", target(query))
                .put("text", truncate(query.path("query").asString("")));
    }

    private static String age(long millis) {
        if (millis < 1000) return millis + "ms";
        if (millis < 60_000) return millis / 1000 + "." + millis % 1000 / 100 + "s";
        long minutes = millis / 60_000;
        return minutes < 60
                ? String.format(Locale.ROOT, "%dm%02ds", minutes, millis / 1000 % 60)
                : String.format(Locale.ROOT, "%dh%02dm", minutes / 60, minutes % 60);
    }

    private static String target(JsonNode query) {
        return Stream.of("database", "collection")
                .filter(query::hasNonNull)
                .map(field -> query.path(field).asString())
                .collect(Collectors.joining("/"));
    }

    private static String truncate(String text) {
        if (text.codePointCount(0, text.length()) <= TEXT_CODE_POINTS_MAX) return text;
        return text.substring(0, text.offsetByCodePoints(0, TEXT_CODE_POINTS_MAX)) + "...";
    }
}
