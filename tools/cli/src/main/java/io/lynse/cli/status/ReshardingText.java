package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats reshardings, their estimates and suggestions. The caller escapes the text. */
public final class ReshardingText {
    private ReshardingText() {}

    /** Returns {@code DATABASE/COLLECTION}. */
    public static String name(JsonNode entry) {
        return entry.path("database_name").asString("?")
                + "/"
                + entry.path("collection_name").asString("?");
    }

    /** Describes a running resharding in one line. */
    public static String progress(JsonNode resharding) {
        String stage = resharding.path("stage").asString("?");
        String error = resharding.path("last_error").asString("");
        return "resharding %s: %s%s%s"
                .formatted(
                        change(resharding),
                        stage.replace('_', ' '),
                        stage.equals("copying") ? rows(resharding) : "",
                        error.isEmpty() ? "" : "; retrying after: " + error);
    }

    /** Returns the name and both numbers of shards. */
    public static String change(JsonNode entry) {
        return "%s from %s to %s"
                .formatted(name(entry), entry.path("from_shards"), shards(entry.path("to_shards")));
    }

    /** Returns a number with its noun. */
    public static String shards(JsonNode number) {
        return number + (number.asInt(0) == 1 ? " shard" : " shards");
    }

    /** Returns the copied percentage of the rows, or -1 if it is unknown. */
    public static long percent(JsonNode resharding) {
        long total = resharding.path("rows_total").asLong(0);
        return total > 0 && resharding.hasNonNull("rows_done")
                ? 100 * resharding.path("rows_done").asLong(0) / total
                : -1;
    }

    private static String rows(JsonNode resharding) {
        if (!resharding.hasNonNull("rows_done")) return "";
        long done = resharding.path("rows_done").asLong(0);
        long percent = percent(resharding);
        if (percent < 0) return String.format(Locale.ROOT, ", %,d rows", done);
        long total = resharding.path("rows_total").asLong(0);
        return String.format(Locale.ROOT, ", %,d of %,d rows (%d%%)", done, total, percent);
    }

    /** Returns the table of a plan's estimate, or no lines if it has none. */
    public static List<String> estimate(JsonNode plan) {
        var rows = new ArrayList<List<String>>();
        for (JsonNode each : plan.path("estimate")) {
            rows.add(
                    List.of(
                            each.path("node").asString("?"),
                            each.path("resource").asString("?"),
                            bytes(each.path("needed_bytes")),
                            bytes(each.path("reserved_bytes")),
                            bytes(each.path("free_bytes")),
                            each.path("fits").asBoolean(false) ? "yes" : "no"));
        }
        if (rows.isEmpty()) return List.of();
        rows.addFirst(List.of("NODE", "RESOURCE", "NEEDS", "OTHER RESHARDINGS", "FREE", "FITS"));
        return NodeSummary.align(rows);
    }

    private static String bytes(JsonNode value) {
        return value.isNumber() ? NodeSummary.size(Math.max(0, value.asLong())) : "unknown";
    }

    static String suggestion(JsonNode suggestion) {
        return String.format(
                Locale.ROOT,
                "suggestion: %s has %,d rows in %s. More shards add capacity for rows, writes and"
                        + " exact scans, but little HNSW throughput.",
                name(suggestion),
                suggestion.path("rows").asLong(0),
                shards(suggestion.path("from_shards")));
    }

    static String command(JsonNode suggestion) {
        return "  command: " + suggestion.path("command").asString("");
    }
}
