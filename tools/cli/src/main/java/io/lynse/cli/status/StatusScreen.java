package io.lynse.cli.status;

import io.lynse.cli.client.TerminalText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats a sample as one screen. If the screen is too small, the node table loses rows, starting
 * with nodes that are up. Problems are never omitted.
 */
final class StatusScreen {

    /** A terminal of 24 lines also needs one for the prompt. */
    static final int LINES_MAX = 23;

    static final int COLUMNS = 100;

    private static final int NODE_ROWS_MIN = 3;
    private static final int LIST_LINES_MAX = 2;
    private static final int GROUP_NAMES_MAX = 6;
    private static final String INDENT = "    ";

    private StatusScreen() {}

    /**
     * Returns lines that are safe to print on a terminal.
     *
     * @param wrap whether to wrap long sentences. A script expects each problem on one line.
     */
    static List<String> lines(StatusSample sample, boolean wrap) {
        var top = new ArrayList<String>(List.of(headline(sample)));
        top.addAll(problemLines(sample, wrap));
        var bottom = new ArrayList<>(paragraphs(totals(sample), wrap));
        bottom.addAll(suggestion(sample.status().path("reshard_suggestions"), wrap));
        int tableLines = LINES_MAX - height(top) - height(bottom) - 2;
        var lines = new ArrayList<>(top);
        lines.add("");
        if (!sample.nodes().isEmpty()) {
            lines.addAll(nodeTable(sample, Math.max(NODE_ROWS_MIN, tableLines - 1)));
            lines.add("");
        }
        lines.addAll(bottom);
        return lines;
    }

    /** Returns the cause, the action and the command of each problem. */
    static List<String> problemLines(StatusSample sample, boolean wrap) {
        var lines = new ArrayList<String>();
        for (JsonNode problem : sample.problems()) {
            lines.addAll(paragraphs(problem(problem), wrap));
            String command = problem.path("command").asString("");
            // A wrapped command could not be copied.
            if (!command.isEmpty()) lines.add(TerminalText.escape("  command: " + command));
        }
        return lines;
    }

    private static String headline(StatusSample sample) {
        String level = sample.level().label();
        if (sample.isStandalone()) return "single node " + level;
        List<JsonNode> nodes = sample.nodes();
        String line = "cluster " + level;
        if (nodes.isEmpty()) return line;
        long up = nodes.stream().filter(node -> !state(node).equals("down")).count();
        line += ", " + up + " of " + count(nodes.size(), "node") + " up";
        if (!sample.hasEqualNodes()) return line;
        return line
                + nodes.stream()
                        .filter(node -> node.path("leader").asBoolean(false))
                        .map(node -> ", leader " + TerminalText.escape(text(node, "id")))
                        .findFirst()
                        .orElse(", no leader")
                + NodeSummary.factor(sample.status());
    }

    // Scripts depend on the documented form "degraded: [CODE] MESSAGE".
    private static List<String> problem(JsonNode problem) {
        String code = problem.path("code").asString("");
        String cause =
                (StatusSample.affectsStatus(problem) ? "degraded" : text(problem, "severity"))
                        + ": "
                        + (code.isEmpty() ? "" : "[" + code + "] ")
                        + text(problem, "cause");
        String action = problem.path("action").asString("");
        return action.isEmpty() ? List.of(cause) : List.of(cause, "  action: " + action);
    }

    private static List<String> nodeTable(StatusSample sample, int rowsMax) {
        List<JsonNode> nodes = sample.nodes();
        boolean withCpu = sample.hasEqualNodes();
        if (nodes.size() <= rowsMax) return NodeSummary.compactTable(nodes, withCpu);
        List<JsonNode> ranked =
                nodes.stream()
                        .sorted(Comparator.comparing(node -> state(node).equals("up")))
                        .toList();
        var lines =
                new ArrayList<>(NodeSummary.compactTable(ranked.subList(0, rowsMax - 1), withCpu));
        List<JsonNode> omitted = ranked.subList(rowsMax - 1, ranked.size());
        lines.add(
                TerminalText.escape(
                        "%d more nodes: %s; version %s"
                                .formatted(
                                        omitted.size(),
                                        tally(omitted.stream().map(StatusScreen::state)),
                                        omitted.stream()
                                                .map(node -> text(node, "version"))
                                                .distinct()
                                                .collect(Collectors.joining(", ")))));
        return lines;
    }

    private static List<String> totals(StatusSample sample) {
        JsonNode status = sample.status();
        var lines = new ArrayList<>(coordinators(sample.coordinators()));
        lines.addAll(groups(sample.groups()));
        lines.addAll(
                limit(status.path("moves").valueStream().map(NodeSummary::move).toList(), "moves"));
        lines.addAll(
                limit(
                        sample.reshardings().valueStream().map(ReshardingText::progress).toList(),
                        "reshardings"));
        lines.addAll(limit(sample.indexBuildLines(), "index builds"));
        lines.addAll(ObjectStoreSummary.compactLines(status));
        lines.addAll(sample.upgradeLines());
        String data =
                sample.isStandalone()
                        ? "collections and log streams: " + status.path("index_count").asLong(0)
                        : "collections: " + sample.collectionCount();
        long events = status.at("/events/total").asLong(0);
        lines.add(events == 0 ? data : data + ", log events: " + events);
        return lines;
    }

    /** Shows only the largest collection, because a suggestion is not a problem. */
    private static List<String> suggestion(JsonNode suggestions, boolean wrap) {
        if (suggestions.isEmpty()) return List.of();
        JsonNode largest = suggestions.path(0);
        String more = suggestions.size() > 1 ? " See --verbose for other collections." : "";
        var lines =
                new ArrayList<>(
                        paragraphs(List.of(ReshardingText.suggestion(largest) + more), wrap));
        lines.add(TerminalText.escape(ReshardingText.command(largest)));
        return lines;
    }

    private static List<String> coordinators(List<JsonNode> coordinators) {
        if (coordinators.isEmpty()) return List.of();
        return List.of(
                "coordinators: "
                        + coordinators.stream()
                                .map(each -> text(each, "uri") + " " + text(each, "version"))
                                .collect(Collectors.joining(", ")));
    }

    private static List<String> groups(List<GroupCondition> groups) {
        if (groups.isEmpty()) return List.of();
        var namesByFault = new LinkedHashMap<String, List<String>>();
        groups.stream()
                .filter(group -> group.level() != HealthLevel.HEALTHY)
                .sorted(Comparator.comparing(GroupCondition::level).reversed())
                .forEach(group ->
                        namesByFault
                                .computeIfAbsent(group.description(), _ -> new ArrayList<>())
                                .add(group.name()));
        var faults = new ArrayList<String>();
        namesByFault.forEach((fault, names) -> faults.add("  " + names(names) + ": " + fault));
        var lines = new ArrayList<String>();
        lines.add(
                "groups: "
                        + tally(
                                groups.stream()
                                        .map(GroupCondition::level)
                                        .sorted()
                                        .map(HealthLevel::label)));
        lines.addAll(limit(faults, "faults"));
        return lines;
    }

    private static String names(List<String> names) {
        if (names.size() <= GROUP_NAMES_MAX) return String.join(" ", names);
        return String.join(" ", names.subList(0, GROUP_NAMES_MAX))
                + " and "
                + (names.size() - GROUP_NAMES_MAX)
                + " more";
    }

    private static List<String> limit(List<String> lines, String plural) {
        if (lines.size() <= LIST_LINES_MAX + 1) return lines;
        var kept = new ArrayList<>(lines.subList(0, LIST_LINES_MAX));
        kept.add("  %d more %s; see --verbose".formatted(lines.size() - kept.size(), plural));
        return kept;
    }

    /** Counts equal words, for example as {@code 10 healthy, 2 down}. */
    private static String tally(Stream<String> words) {
        var counts = new LinkedHashMap<String, Integer>();
        words.forEachOrdered(word -> counts.merge(word, 1, Integer::sum));
        return counts.entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
    }

    private static List<String> paragraphs(List<String> texts, boolean wrap) {
        var lines = new ArrayList<String>();
        for (String text : texts) {
            String rest = TerminalText.escape(text);
            while (wrap && rest.length() > COLUMNS) {
                int end = rest.lastIndexOf(' ', COLUMNS);
                // A word that is longer than a line, such as a URL, stays in one piece.
                if (end <= INDENT.length()) end = rest.indexOf(' ', COLUMNS);
                if (end < 0) break;
                lines.add(rest.substring(0, end));
                rest = INDENT + rest.substring(end).strip();
            }
            lines.add(rest);
        }
        return lines;
    }

    /** Returns the number of terminal lines that the text occupies. */
    static int height(List<String> lines) {
        return lines.stream()
                .mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), COLUMNS)))
                .sum();
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static String state(JsonNode node) {
        return text(node, "state");
    }

    private static String text(JsonNode object, String key) {
        return object.hasNonNull(key) ? object.path(key).asString("?") : "unknown";
    }
}
