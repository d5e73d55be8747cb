package io.lynse.coordinator.diagnosis;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;
import io.lynse.coordinator.placement.SpaceShortage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Reports the shard groups that placement cannot complete for lack of disk space. */
final class SpaceShortages {

    private static final long MIB = 1 << 20;

    private SpaceShortages() {}

    /** Adds the problem to a report. It replaces the advice to wait for these groups' replicas. */
    static HealthReport addTo(HealthReport report, List<SpaceShortage> shortages) {
        if (shortages.isEmpty()) return report;
        List<String> groups = shortages.stream().map(each -> each.group().value()).toList();
        SpaceShortage nearest =
                Collections.min(shortages, Comparator.comparingLong(SpaceShortage::missingBytes));
        var problems = new ArrayList<>(report.problems());
        problems.removeIf(problem ->
                (problem.code().equals(HealthCode.REPLICA_MISSING.toString())
                                || problem.code().equals(HealthCode.REPLICA_COPYING.toString()))
                        && groups.containsAll(problem.groups()));
        problems.add(
                HealthProblem.of(
                        HealthCode.NO_SPACE_FOR_REPLICA,
                        HealthProblem.Level.WARNING,
                        Phrases.list(groups),
                        groups,
                        "No node has the disk space for a new replica of %s. For example, %s takes %d MiB, and %s lacks %d MiB above its soft watermark"
                                .formatted(
                                        Phrases.shardGroups(groups),
                                        nearest.group(),
                                        Math.ceilDiv(nearest.groupBytes(), MIB),
                                        nearest.host(),
                                        Math.ceilDiv(nearest.missingBytes(), MIB)),
                        "Start any node that is down, add a node, or free disk space. Keep the data"
                                + " of a node that is down or draining until then"));
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }
}
