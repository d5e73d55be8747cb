package io.lynse.cli.status;

import io.lynse.cli.client.TerminalText;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/**
 * Formats a sample for {@code --verbose}: every group, member, collection and node, and the memory
 * plans.
 */
final class StatusDetail {

    private StatusDetail() {}

    /** Returns lines that are safe to print on a terminal. */
    static List<String> lines(StatusSample sample) {
        JsonNode status = sample.status();
        var lines = new ArrayList<String>();
        if (sample.isStandalone()) {
            lines.add(standaloneLine(status, sample.level()));
        } else {
            lines.addAll(ClusterSummary.lines(sample));
        }
        lines.addAll(StatusScreen.problemLines(sample, false));
        // In other layouts, the groups already list every node.
        if (sample.hasEqualNodes()) addSection(lines, NodeSummary.lines(status, sample.level()));
        for (JsonNode node : status.path("nodes")) {
            addSection(
                    lines, MemoryTable.lines(node.path("id").asString("?"), node.path("memory")));
        }
        JsonNode coordinator = sample.coordinator();
        addSection(
                lines,
                MemoryTable.lines(
                        "coordinator " + coordinator.path("coordinator_uri").asString("?"),
                        coordinator.path("memory")));
        addSection(
                lines, sample.reshardings().valueStream().map(ReshardingText::progress).toList());
        for (JsonNode each : status.path("reshard_suggestions")) {
            addSection(
                    lines, List.of(ReshardingText.suggestion(each), ReshardingText.command(each)));
        }
        addSection(lines, sample.indexBuildLines());
        addSection(lines, ObjectStoreSummary.lines(status));
        addSection(lines, sample.upgradeLines());
        return lines.stream().map(TerminalText::escape).toList();
    }

    private static String standaloneLine(JsonNode status, HealthLevel level) {
        return "single node %s, %s, indexes: %d"
                .formatted(
                        status.path("nodes").path(0).path("id").asString("?"),
                        level.label(),
                        status.path("index_count").asLong(0));
    }

    private static void addSection(List<String> lines, List<String> section) {
        if (section.isEmpty()) return;
        lines.add("");
        lines.addAll(section);
    }
}
