package io.lynse.query.plan;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.syntax.Pipeline;
import io.lynse.query.syntax.Stage;
import io.lynse.query.transform.EventSelection;

import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;

/**
 * A query, split between the shards and the coordinator. Thread-safe.
 *
 * @param sources the patterns of the stream names
 * @param selection the row-by-row commands that the shards run
 * @param coordinatorStages the commands that run on the merged rows
 * @param columns the result columns that are known before the query runs; empty for events
 */
public record QueryPlan(
        Pipeline pipeline,
        List<WildcardPattern> sources,
        EventSelection selection,
        ShardStep shardStep,
        List<Stage> coordinatorStages,
        QueryOutcome.Type type,
        List<String> columns) {

    public boolean readsStream(String name) {
        return sources.stream().anyMatch(source -> source.matches(name));
    }

    /** Returns the inclusive start of the time range in the text, or Long.MIN_VALUE. */
    public long startNanos(Instant now) {
        return bounds(true, now).max().orElse(Long.MIN_VALUE);
    }

    /** Returns the exclusive end of the time range in the text, or Long.MAX_VALUE. */
    public long endNanos(Instant now) {
        return bounds(false, now).min().orElse(Long.MAX_VALUE);
    }

    private LongStream bounds(boolean starts, Instant now) {
        return pipeline.timeBounds().stream()
                .filter(bound -> bound.isStart() == starts)
                .mapToLong(bound -> bound.time().resolveNanos(now));
    }

    /** Returns whether the shards' rows arrive last to first, and must be reversed for a tail. */
    public boolean isReversedTail() {
        return shardStep instanceof ShardStep.Scan scan && scan.order().backward();
    }

    /** Returns how many merged rows the coordinator's commands can use, or Long.MAX_VALUE. */
    public long inputRowsMax() {
        if (isReversedTail()) return ((Stage.Tail) coordinatorStages.getFirst()).count();
        long rows = Long.MAX_VALUE;
        for (Stage stage : coordinatorStages) {
            if (stage instanceof Stage.Head head) rows = Math.min(rows, head.count());
            else if (!keepsEveryRow(stage)) break;
        }
        return rows;
    }

    /**
     * Returns whether each of the first {@link #inputRowsMax} merged rows gives one result row. The
     * shards can then count the result without sending it.
     */
    public boolean keepsRowCount() {
        return coordinatorStages.stream()
                .allMatch(stage -> stage instanceof Stage.Head || keepsEveryRow(stage));
    }

    static boolean keepsEveryRow(Stage stage) {
        return stage instanceof Stage.RowWise && !(stage instanceof Stage.Filtering);
    }
}
