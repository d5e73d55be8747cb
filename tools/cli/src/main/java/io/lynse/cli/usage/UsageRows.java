package io.lynse.cli.usage;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.lynse.text.Quantities;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the rows of {@code lynse usage}. The printer escapes the control characters. */
final class UsageRows {

    private static final String UNKNOWN = "-";
    private static final String AGE = "used_age_seconds";
    private static final String IS_ESTIMATE = "used_is_estimate";

    private UsageRows() {}

    /** Returns the name and size of the largest entries. An unknown size may be the largest. */
    static List<JsonNode> largest(JsonNode entries, int limit) {
        Comparator<JsonNode> bySize =
                Comparator.comparingLong(entry ->
                        entry.hasNonNull("stored_bytes")
                                ? entry.path("stored_bytes").asLong()
                                : Long.MAX_VALUE);
        return entries.valueStream()
                .sorted(bySize.reversed())
                .limit(limit)
                .map(UsageRows::nameAndSize)
                .toList();
    }

    static JsonNode sizeRow(JsonNode entry) {
        String database = entry.has("database") ? entry.path("database").asString() + "/" : "";
        return object().put("NAME", database + entry.path("name").asString())
                .put("STORED", size(entry.path("stored_bytes")));
    }

    /** Returns one row per key, in the order of the names. */
    static List<JsonNode> byKey(JsonNode data) {
        return data
                .path("usage")
                .valueStream()
                .collect(groupingBy(row -> row.path("key").asString(), TreeMap::new, toList()))
                .values()
                .stream()
                .map(UsageRows::combine)
                .toList();
    }

    static JsonNode keyRow(JsonNode row) {
        String age = row.hasNonNull(AGE) ? row.path(AGE).asLong() + "s ago" : UNKNOWN;
        return object().put("KEY", row.path("key").asString())
                .put("REQUESTS", row.path("requests").asLong())
                .put("INGEST", size(row.path("ingest_bytes")))
                .put("QUERIES", row.path("active_queries").asLong())
                .put("REFUSED", row.path("refused").asLong())
                .put("STORED", use(row, "stored_bytes", UsageRows::size))
                .put("COLLECTIONS", use(row, "max_collections", JsonNode::asString))
                .put("STREAMS", use(row, "max_streams", JsonNode::asString))
                .put(
                        "MEASURED",
                        row.path(IS_ESTIMATE).asBoolean(false) ? age + " (estimate)" : age);
    }

    /**
     * Sums the nodes' counters. Each node measures the whole cluster, so only the newest counts.
     */
    private static JsonNode combine(List<JsonNode> nodes) {
        JsonNode newest =
                Collections.min(
                        nodes,
                        Comparator.comparingLong(
                                        (JsonNode node) -> node.path(AGE).asLong(Long.MAX_VALUE))
                                .thenComparing(node -> !node.has("used")));
        ObjectNode row = object().set("key", newest.get("key"));
        for (String counter : List.of("requests", "ingest_bytes", "active_queries"))
            row.put(counter, sum(nodes.stream().map(node -> node.path(counter))));
        row.put("refused", sum(nodes.stream().flatMap(node -> node.path("refused").valueStream())));
        for (String field : List.of("quotas", "used", AGE, IS_ESTIMATE))
            row.set(field, newest.get(field));
        return row;
    }

    private static String use(JsonNode row, String quota, Function<JsonNode, String> format) {
        JsonNode limit = row.path("quotas").path(quota);
        JsonNode used = row.path("used").path(quota);
        if (!limit.isNumber()) return UNKNOWN;
        return (used.isNumber() ? format.apply(used) : "?") + " of " + format.apply(limit);
    }

    private static JsonNode nameAndSize(JsonNode entry) {
        ObjectNode row = object();
        if (entry.has("database")) row.set("database", entry.get("database"));
        return row.set("name", entry.get("name")).set("stored_bytes", entry.get("stored_bytes"));
    }

    private static long sum(Stream<JsonNode> numbers) {
        return numbers.mapToLong(number -> number.asLong(0)).sum();
    }

    private static String size(JsonNode bytes) {
        return bytes.isNumber() ? Quantities.binarySize(bytes.asLong()) : UNKNOWN;
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
