package io.lynse.backend.health;

import io.lynse.backend.health.HealthProblem.Level;
import io.lynse.events.model.StreamLimit;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Describes shard groups that are near their limit of log streams. */
public final class StreamProblems {

    private StreamProblems() {}

    /**
     * Returns the report with a problem if the number of streams is near the limit.
     *
     * @param group the shard group, or null for the node that reports
     */
    public static HealthReport addTo(
            HealthReport report, @Nullable String group, int streams, StreamLimit limit) {
        if (!limit.isNear(streams)) return report;
        boolean isFull = streams >= limit.streamsMax();
        boolean isFinalized = !limit.equals(StreamLimit.ORIGINAL);
        String action = "Drop unused streams, or use labels instead of separate streams";
        var problems = new ArrayList<>(report.problems());
        problems.add(
                HealthProblem.of(
                        HealthCode.TOO_MANY_STREAMS,
                        // A rolling upgrade waits for a healthy cluster, and ends this problem.
                        isFull || isFinalized ? Level.WARNING : Level.INFO,
                        group == null ? "this node" : group,
                        group == null ? List.of() : List.of(group),
                        String.format(
                                Locale.ROOT,
                                "%s has %d log streams, and the limit is %d. Events for new streams"
                                        + " %s",
                                group == null ? "This node" : "Shard group " + group,
                                streams,
                                limit.streamsMax(),
                                isFull ? "are refused" : "will be refused at the limit"),
                        isFinalized ? action : action + ". " + StreamLimit.finalizationAdvice()));
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }
}
