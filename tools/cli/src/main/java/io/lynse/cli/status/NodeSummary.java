package io.lynse.cli.status;

import io.lynse.cli.client.TerminalText;
import io.lynse.text.Quantities;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** Formats {@code /api/v1/cluster/status} as a table of nodes and a list of replica moves. */
public final class NodeSummary {

    private static final List<String> HEADER =
            List.of(
                    "NODE",
                    "ROLES",
                    "STATE",
                    "PRIMARIES",
                    "REPLICAS",
                    "CPU",
                    "HEAP",
                    "DISK FREE",
                    "ZONE",
                    "ADDRESS");

    private static final String MISSING = "-";

    private NodeSummary() {}

    /**
     * Returns the lines of the summary. Missing values are shown as {@code -}.
     *
     * @param status the {@code data} of the response
     */
    static List<String> lines(JsonNode status, HealthLevel level) {
        var rows = new ArrayList<List<String>>(List.of(HEADER));
        String leader = "no leader";
        for (JsonNode node : status.path("nodes")) {
            rows.add(HEADER.stream().map(column -> cell(node, column)).toList());
            if (node.path("leader").asBoolean(false)) leader = "leader " + text(node, "id");
        }
        int count = status.path("nodes").size();
        var lines = new ArrayList<String>();
        lines.add(
                "cluster "
                        + level.label()
                        + ", "
                        + count
                        + (count == 1 ? " node, " : " nodes, ")
                        + leader
                        + factor(status));
        lines.addAll(align(rows));
        for (JsonNode move : status.path("moves")) lines.add(move(move));
        return lines;
    }

    /**
     * Returns a table that is narrow enough for one screen.
     *
     * @param nodes entries of {@code nodes}, each with a {@code version}
     * @param withCpu whether the nodes report their CPU load
     */
    static List<String> compactTable(List<JsonNode> nodes, boolean withCpu) {
        var header = new ArrayList<>(List.of("NODE", "STATE", "VERSION", "PRIMARIES", "REPLICAS"));
        if (withCpu) header.add("CPU");
        if (nodes.stream().anyMatch(node -> node.has("disk_free_bytes")))
            header.addAll(List.of("HEAP", "DISK FREE"));
        if (nodes.stream().anyMatch(node -> node.has("memory"))) header.add("MEMORY");
        var rows = new ArrayList<List<String>>(List.of(header));
        for (JsonNode node : nodes) {
            rows.add(header.stream().map(column -> cell(node, column)).toList());
        }
        return align(rows);
    }

    /** Formats one replica move. The size is unknown until a checkpoint transfer starts. */
    public static String move(JsonNode move) {
        String group = text(move, "group");
        String node = text(move, "to");
        String line =
                switch (move.path("kind").asString("")) {
                    case "catch_up" -> group + " is catching up on " + node;
                    case "add" -> "adding a replica of " + group + " on " + node;
                    default -> "moving " + group + " to " + node;
                };
        long total = move.path("bytes_total").asLong(0);
        if (total <= 0) return line;
        long done = Math.clamp(move.path("bytes_done").asLong(0), 0, total);
        return line + ": " + size(done) + " of " + size(total) + " (" + 100 * done / total + "%)";
    }

    /** Returns the end of a headline. Only equal nodes report a replication factor. */
    static String factor(JsonNode status) {
        return status.has("replication_factor")
                ? ", replication factor " + text(status, "replication_factor")
                : "";
    }

    private static String cell(JsonNode node, String column) {
        // A node that is down reports no load. Zeros would look like an idle node with a full disk.
        JsonNode load = text(node, "state").equals("down") ? MissingNode.getInstance() : node;
        return switch (column) {
            case "NODE" -> text(node, "id");
            case "ROLES" -> roles(node);
            case "CPU" -> percent(load.path("cpu_load"));
            case "HEAP" -> size(load.path("heap_used_bytes"));
            case "DISK FREE" -> size(load.path("disk_free_bytes"));
            case "MEMORY" -> memory(load.path("memory"));
            default -> text(node, column.toLowerCase(Locale.ROOT));
        };
    }

    private static String memory(JsonNode memory) {
        OptionalDouble fraction = MemoryTable.usedFraction(memory);
        return fraction.isPresent() ? Math.round(100 * fraction.getAsDouble()) + "%" : MISSING;
    }

    private static String roles(JsonNode node) {
        String roles =
                node.path("roles")
                        .valueStream()
                        .map(JsonNode::asString)
                        .collect(Collectors.joining(","));
        return roles.isEmpty() ? MISSING : roles;
    }

    static List<String> align(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        var lines = new ArrayList<String>();
        for (List<String> row : rows) {
            var line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    /** Formats a fraction from 0 to 1. The JVM reports a negative load if the load is unknown. */
    private static String percent(JsonNode fraction) {
        return fraction.isNumber() && fraction.doubleValue() >= 0
                ? Math.round(100 * fraction.doubleValue()) + "%"
                : MISSING;
    }

    private static String size(JsonNode bytes) {
        return bytes.isNumber() ? size(bytes.asLong()) : MISSING;
    }

    /** Formats a number of bytes with a binary unit. A negative number means unknown. */
    public static String size(long bytes) {
        return bytes < 0 ? MISSING : Quantities.binarySize(bytes);
    }

    private static String text(JsonNode object, String key) {
        String value = object.hasNonNull(key) ? object.path(key).asString("") : "";
        return value.isEmpty() ? MISSING : TerminalText.escape(value);
    }
}
