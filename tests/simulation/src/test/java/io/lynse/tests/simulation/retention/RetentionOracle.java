package io.lynse.tests.simulation.retention;

import static java.util.Objects.requireNonNullElse;

import io.lynse.maintenance.retention.RetentionClock;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.model.logs.LogSettings;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.retention.RetentionSimulation.Count;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Stores the events, and checks every deletion and every change against the true time and files.
 */
final class RetentionOracle {

    /** A clock that is off by less than {@code SKEW_MAX} still stamps its own events. */
    private static final long TOLERANCE_MILLIS =
            RetentionClock.SKEW_MAX.toMillis() + 2 * RetentionSimulation.DRIFT_MAX_MILLIS;

    /**
     * A stored event.
     *
     * @param mayStay whether half of the responding clocks were ahead, which is a documented reason
     *     to keep the event longer
     */
    private record Event(long trueMillis, long arrivalMillis, boolean mayStay) {}

    private final RetentionSimulation cluster;
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::arrivalMillis));
    private boolean commandIsNewerThanFiles;

    RetentionOracle(RetentionSimulation cluster) {
        this.cluster = cluster;
    }

    void onStored(RetentionNode node, long arrivalMillis) {
        long surveyedMillis = cluster.trueMillis() - node.surveyAgeMillis();
        List<SettingsReport> reports = node.survey().reports();
        long ahead =
                reports.stream()
                        .filter(report -> report.clockMillis() > surveyedMillis + TOLERANCE_MILLIS)
                        .count();
        events.add(new Event(cluster.trueMillis(), arrivalMillis, 2 * ahead >= reports.size()));
    }

    void onCommand() {
        commandIsNewerThanFiles = true;
    }

    void onFileChanged() {
        commandIsNewerThanFiles = false;
    }

    /** Deletes the events that arrived before the cutoff. */
    void expire(long cutoffMillis) {
        while (!events.isEmpty() && events.peek().arrivalMillis() < cutoffMillis) {
            Duration age = Duration.ofMillis(cluster.trueMillis() - events.remove().trueMillis());
            LogSettings recorded = cluster.recorded();
            Duration promised = recorded == null ? longestInFiles() : recorded.retention();
            if (age.plusMillis(TOLERANCE_MILLIS).compareTo(promised) < 0) {
                throw new Violation(
                        "no event expires early", "deleted after " + age + " of " + promised);
            }
            cluster.count(Count.EVENT_EXPIRED);
        }
    }

    /** Checks settings that the leader is about to record without a command. */
    void checkAgreement(LogSettings next) {
        LogSettings before = cluster.recorded();
        if (before != null && before.retention().equals(next.retention())) return;
        boolean agreed =
                before == null
                        ? next.retention().equals(longestInFiles())
                        : cluster.nodes.stream()
                                .allMatch(node -> next.retention().equals(retentionOf(node)));
        if (!agreed || commandIsNewerThanFiles) {
            throw new Violation(
                    "only a change in all files changes the retention",
                    "%s became %s with the files %s"
                            .formatted(
                                    before,
                                    next,
                                    cluster.nodes.stream().map(node -> node.file).toList()));
        }
        if (before != null) cluster.count(Count.CHANGE_BY_FILES);
    }

    void checkPartitionCount(LogSettings next) {
        LogSettings before = cluster.recorded();
        if (before != null && before.partitionCount() != next.partitionCount())
            throw new Violation("the partition count never changes", before + " became " + next);
    }

    /** Returns whether an event from before the given true time has still to expire. */
    boolean storesEventBefore(long trueMillis) {
        return events.stream()
                .anyMatch(event -> event.trueMillis() < trueMillis && !event.mayStay());
    }

    private Duration longestInFiles() {
        return cluster.nodes.stream()
                .map(RetentionOracle::retentionOf)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static Duration retentionOf(RetentionNode node) {
        return requireNonNullElse(node.file.retention(), LogSettings.DEFAULT_RETENTION);
    }
}
