package io.lynse.query.plan;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.command.Head;
import io.lynse.query.command.Pipeline;
import io.lynse.query.command.Tail;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.transform.EventSelection;

import java.time.Instant;
import java.time.ZoneId;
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

    /** Returns the filter for the streams that the query reads. */
    public StreamFilter streams() {
        return StreamFilter.ofPatterns(
                sources.stream().map(WildcardPattern::prefix), this::readsStream);
    }

    /** Returns the inclusive start of the time range in the text, or Long.MIN_VALUE. */
    public long startNanos(Instant now, ZoneId zone) {
        return bounds(true, now, zone).max().orElse(Long.MIN_VALUE);
    }

    /** Returns the exclusive end of the time range in the text, or Long.MAX_VALUE. */
    public long endNanos(Instant now, ZoneId zone) {
        return bounds(false, now, zone).min().orElse(Long.MAX_VALUE);
    }

    private LongStream bounds(boolean starts, Instant now, ZoneId zone) {
        return pipeline.timeBounds().stream()
                .filter(bound -> bound.isStart() == starts)
                .mapToLong(bound -> bound.time().resolveNanos(now, zone));
    }

    /** Returns whether the shards' rows arrive last to first, and must be reversed for a tail. */
    public boolean isReversedTail() {
        return !coordinatorStages.isEmpty()
                && coordinatorStages.getFirst() instanceof Tail tail
                && tail.reversedInput();
    }

    /** Returns how many merged rows the coordinator's commands can use, or Long.MAX_VALUE. */
    public long inputRowsMax() {
        if (isReversedTail()) return ((Tail) coordinatorStages.getFirst()).count();
        return rowsUsedBy(coordinatorStages);
    }

    /** Returns how many of the first rows these stages can use, or Long.MAX_VALUE. */
    public static long rowsUsedBy(List<Stage> stages) {
        long rows = Long.MAX_VALUE;
        for (Stage stage : stages) {
            if (stage instanceof Head head) rows = Math.min(rows, head.count());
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
                .allMatch(stage -> stage instanceof Head || keepsEveryRow(stage));
    }

    static boolean keepsEveryRow(Stage stage) {
        return stage instanceof RowStage rowStage && !rowStage.dropsRows();
    }

    /**
     * Returns the first coordinator stages, as far as they aggregate the shards' aggregation again.
     */
    public List<Aggregation> chainedAggregations() {
        if (!(shardStep instanceof ShardStep.Aggregate)) return List.of();
        return coordinatorStages.stream()
                .takeWhile(AggregateStage.class::isInstance)
                .map(stage -> ((AggregateStage) stage).aggregation())
                .toList();
    }
}
