package io.lynse.cli.status;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/** Formats {@code /cluster_info} as a short text summary. */
final class ClusterSummary {

    private ClusterSummary() {}

    /** Returns the lines of the summary. Missing values are shown as {@code ?}. */
    static List<String> lines(StatusSample sample) {
        JsonNode info = sample.info();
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
                String state =
                        sample.isPlannedCopy(group, uri) ? "copying" : text(replica, "state");
                lines.add("  replica  %s  %s  %s".formatted(uri, health(group, uri), state));
            }
        }
        info.path("collections")
                .forEachEntry((name, collection) ->
                        lines.add(
                                "collection %s, dimension %s, index %s"
                                        .formatted(
                                                name,
                                                text(collection, "dim"),
                                                text(collection, "index_mode"))));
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
