package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/** Formats {@code /cluster_info} as a short text summary. */
final class ClusterSummary {

    private ClusterSummary() {}

    /**
     * Returns the lines of the summary. Missing values are shown as {@code ?}.
     *
     * @param info the {@code params} of {@code /cluster_info}
     */
    static List<String> lines(JsonNode info) {
        var lines = new ArrayList<String>();
        lines.add(
                "metadata version "
                        + text(info, "meta_epoch")
                        + ", "
                        + text(info, "bucket_count")
                        + " buckets");
        for (JsonNode group : info.path("shard_groups")) {
            lines.add(
                    "group %s, epoch %s"
                            .formatted(text(group, "name"), text(group, "primary_epoch")));
            lines.add(
                    "  primary  %s  %s"
                            .formatted(
                                    text(group, "primary"), health(group, text(group, "primary"))));
            for (JsonNode replica : group.path("replicas")) {
                String uri = text(replica, "uri");
                lines.add(
                        "  replica  %s  %s  %s"
                                .formatted(uri, health(group, uri), text(replica, "state")));
            }
        }
        info.path("collections")
                .forEachEntry(
                        (name, collection) ->
                                lines.add(
                                        "collection %s, dimension %s, index %s"
                                                .formatted(
                                                        name,
                                                        text(collection, "dim"),
                                                        text(collection, "index_mode"))));
        // The two arrays are parallel. An older coordinator sends no codes.
        JsonNode reasons = info.path("degraded_reasons");
        JsonNode codes = info.path("degraded_codes");
        for (int i = 0; i < reasons.size(); i++) {
            String code = codes.has(i) ? "[" + text(codes.path(i)) + "] " : "";
            lines.add("degraded: " + code + text(reasons.path(i)));
        }
        return lines;
    }

    /** Returns the node's health state, as probed by the coordinator. */
    private static String health(JsonNode group, String uri) {
        for (JsonNode node : group.path("nodes")) {
            if (text(node, "uri").equals(uri)) return text(node, "state");
        }
        return "?";
    }

    private static String text(JsonNode object, String key) {
        JsonNode value = object.get(key);
        return value == null ? "?" : text(value);
    }

    private static String text(JsonNode value) {
        return value.isString() ? value.stringValue() : value.toString();
    }
}
