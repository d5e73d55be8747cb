package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/** Formats the {@code memory} of a process: its totals, and the shares with use or refusals. */
final class MemoryTable {

    private static final List<String> HEADER =
            List.of("SHARE", "USED", "RESERVED", "LIMIT", "REFUSED");

    private MemoryTable() {}

    /** Returns the used fraction of the fullest parent limit, if the process reports its plan. */
    static OptionalDouble usedFraction(JsonNode memory) {
        return memory.valueStream()
                .filter(region -> region.path("max_bytes").asLong(0) > 0)
                .mapToDouble(region ->
                        region.path("used_bytes").asDouble(0) / region.path("max_bytes").asLong(0))
                .max();
    }

    /** Returns a title and a table, or nothing if the process does not report its plan. */
    static List<String> lines(String process, JsonNode memory) {
        if (!memory.isObject()) return List.of();
        var rows = new ArrayList<List<String>>(List.of(HEADER));
        for (Map.Entry<String, JsonNode> region : memory.properties()) {
            List<JsonNode> shares = region.getValue().path("shares").valueStream().toList();
            rows.add(
                    List.of(
                            region.getKey(),
                            size(region.getValue(), "used_bytes"),
                            NodeSummary.size(sum(shares, "reserved_bytes")),
                            size(region.getValue(), "max_bytes"),
                            Long.toString(sum(shares, "refused"))));
            for (JsonNode share : shares) {
                if (isUnused(share)) continue;
                rows.add(
                        List.of(
                                "  " + share.path("name").asString("?"),
                                size(share, "used_bytes"),
                                size(share, "reserved_bytes"),
                                size(share, "max_bytes"),
                                Long.toString(share.path("refused").asLong(0))));
            }
        }
        var lines = new ArrayList<>(List.of("memory of " + process));
        lines.addAll(NodeSummary.align(rows));
        return lines;
    }

    private static boolean isUnused(JsonNode share) {
        return share.path("used_bytes").asLong(0) == 0 && share.path("refused").asLong(0) == 0;
    }

    private static long sum(List<JsonNode> shares, String key) {
        return shares.stream().mapToLong(share -> share.path(key).asLong(0)).sum();
    }

    private static String size(JsonNode object, String key) {
        return NodeSummary.size(object.path(key).asLong(-1));
    }
}
