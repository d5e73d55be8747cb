package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/** Formats the uploads that {@code /api/v1/cluster/status} reports. */
final class ObjectStoreSummary {
    private ObjectStoreSummary() {}

    /**
     * Returns the lines of the summary, or none if the server has no object store.
     *
     * @param status the {@code data} of the response
     */
    static List<String> lines(JsonNode status) {
        JsonNode store = status.path("object_store");
        if (!store.isObject()) return List.of();
        var lines = new ArrayList<String>();
        lines.add("object store " + store.path("location").asString("?"));
        lines.add("  pending uploads    " + status.path("pending_uploads").asLong(0));
        lines.add("  restore point age  " + age(store.path("restore_point_age_seconds")));
        String error = store.path("last_error").asString("");
        if (!error.isEmpty()) lines.add("  last error         " + error);
        addRestore(status.path("restore"), lines);
        return lines;
    }

    /** Like {@link #lines}, but with one line for the uploads, and none per restored group. */
    static List<String> compactLines(JsonNode status) {
        JsonNode store = status.path("object_store");
        if (!store.isObject()) return List.of();
        var lines = new ArrayList<String>();
        lines.add(
                "uploads to %s: %d pending, restore point age %s"
                        .formatted(
                                store.path("location").asString("?"),
                                status.path("pending_uploads").asLong(0),
                                age(store.path("restore_point_age_seconds"))));
        String error = store.path("last_error").asString("");
        if (!error.isEmpty()) lines.add("  last error: " + error);
        JsonNode restore = status.path("restore");
        if (restore.isObject()) lines.add("restore: " + progress(restore));
        int missing = restore.path("missing").size();
        if (missing > 0)
            lines.add("  data is missing from the restore (" + missing + "); see --verbose");
        restore.path("dropped").forEach(notice -> lines.add("  " + notice.asString("?")));
        return lines;
    }

    private static String progress(JsonNode restore) {
        String progress = restore.path("progress").asString("");
        return progress.isEmpty() ? restore.path("state").asString("?") : progress;
    }

    private static void addRestore(JsonNode restore, List<String> lines) {
        if (!restore.isObject()) return;
        lines.add("  restore            " + progress(restore));
        restore.path("dropped").forEach(notice -> lines.add("    " + notice.asString("?")));
        restore.path("missing").forEach(loss -> lines.add("    missing: " + loss.asString("?")));
        for (JsonNode group : restore.path("groups")) {
            JsonNode until = group.path("complete_until");
            lines.add(
                    "    "
                            + group.path("group").asString("?")
                            + (until.isString()
                                    ? " complete up to " + until.asString()
                                    : " had no checkpoint")
                            + (group.path("restored").asBoolean(false)
                                    ? ""
                                    : " (not restored yet)"));
        }
    }

    private static String age(JsonNode seconds) {
        if (!seconds.isNumber()) return "unknown";
        return seconds.asLong() == 0 ? "0 s (has every write)" : seconds.asLong() + " s";
    }
}
