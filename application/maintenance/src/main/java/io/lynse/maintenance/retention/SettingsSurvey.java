package io.lynse.maintenance.retention;

import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reports that one node has collected at one moment, including its own.
 *
 * @param nodes the names of all nodes. A node that is down, or runs release 0.2.0, has no report.
 */
public record SettingsSurvey(
        List<String> nodes, List<SettingsReport> reports, NodeRegistry registry) {

    /** How far the list of nodes can be trusted to be complete. */
    public enum NodeRegistry {
        /** Equal nodes, or a standalone node. A node stays listed while it is down. */
        PERMANENT,
        /** Coordinators of a {@code cluster.json}. A coordinator that stops leaves the list. */
        RUNNING_ONLY,
        /** The same, but the list has not changed for so long that no other one is expected. */
        SETTLED,
        /**
         * One coordinator that has recently inherited events without recorded settings, as in an
         * upgrade from release 0.2.0. Another coordinator may be restarting.
         */
        UNCONFIRMED
    }

    public SettingsSurvey {
        if (reports.isEmpty()) throw new IllegalArgumentException("a survey needs a report");
        nodes =
                Stream.concat(nodes.stream(), reports.stream().map(SettingsReport::node))
                        .distinct()
                        .sorted()
                        .toList();
        reports = List.copyOf(reports);
    }

    /** Returns the survey of a standalone node. */
    public static SettingsSurvey of(SettingsReport only) {
        return new SettingsSurvey(List.of(), List.of(only), NodeRegistry.PERMANENT);
    }

    /** Returns the listed nodes that have no report. */
    public List<String> silentNodes() {
        Set<String> reported =
                reports.stream().map(SettingsReport::node).collect(Collectors.toSet());
        return nodes.stream().filter(node -> !reported.contains(node)).toList();
    }

    /** Returns the number of nodes, including coordinators that have stopped. */
    public int nodeCount(@Nullable LogSettings recorded) {
        if (recorded == null) return nodes.size();
        int expected =
                switch (registry) {
                    case PERMANENT -> 0;
                    case RUNNING_ONLY, UNCONFIRMED -> recorded.coordinatorCount();
                    // However long the others are down, one file must not shorten the retention.
                    case SETTLED ->
                            hasShorterRetention(recorded)
                                    ? Math.min(2, recorded.coordinatorCount())
                                    : 0;
                };
        return Math.max(nodes.size(), expected);
    }

    private boolean hasShorterRetention(LogSettings recorded) {
        return reports.stream()
                .map(SettingsReport::retention)
                .anyMatch(own ->
                        own != null
                                && own.compareTo(recorded.retention()) < 0
                                && !recorded.overridden().contains(own));
    }

    public boolean isComplete(@Nullable LogSettings recorded) {
        if (recorded == null && registry == NodeRegistry.UNCONFIRMED) return false;
        return silentNodes().isEmpty() && nodeCount(recorded) == nodes.size();
    }

    /** Returns the latest time that more than half of the wall clocks have reached. */
    public long agreedMillis() {
        return sortedClocks()[(reports.size() - 1) / 2];
    }

    /** Returns the earliest time that more than half of the wall clocks have not passed. */
    long upperMedianMillis() {
        return sortedClocks()[reports.size() / 2];
    }

    /** Returns the latest time that more than half of the retention clocks have reached. */
    OptionalLong retentionClockMillis() {
        List<Long> clocks =
                reports.stream()
                        .map(SettingsReport::retentionClockMillis)
                        .filter(Objects::nonNull)
                        .sorted()
                        .toList();
        return clocks.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(clocks.get((clocks.size() - 1) / 2));
    }

    private long[] sortedClocks() {
        return reports.stream().mapToLong(SettingsReport::clockMillis).sorted().toArray();
    }
}
