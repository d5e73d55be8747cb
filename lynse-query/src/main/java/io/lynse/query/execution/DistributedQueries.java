package io.lynse.query.execution;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.Deadline;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQueries.ShardStreams;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.StreamSummary;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Runs the coordinator side of log queries. Thread-safe. */
public final class DistributedQueries implements LogQueries {
    private final Supplier<List<QueryShard>> shards;
    private final MemoryBudget memory;

    /**
     * @param shards returns the current shard groups, whose names must be unique and stable
     * @param memoryBytesMax the memory for the shard responses, groups and rows of all running
     *     queries
     */
    public DistributedQueries(Supplier<List<QueryShard>> shards, long memoryBytesMax) {
        this.shards = shards;
        this.memory = new MemoryBudget("of log queries", memoryBytesMax);
    }

    @Override
    public void validate(String text) {
        QueryPlanner.plan(text);
    }

    @Override
    public QueryOutcome run(
            LogQuery query, long offset, long limit, RowSink sink, Deadline deadline) {
        QueryPlan plan = QueryPlanner.plan(query.text());
        var scope = ShardRequest.Scope.of(query, plan);
        ResultHints hints = query.wantsHints() ? new ResultHints(query, plan, scope) : null;
        RowSink observed =
                hints == null
                        ? sink
                        : row -> {
                            hints.observe(row);
                            sink.accept(row);
                        };
        try (var budget = new QueryBudget(memory, deadline)) {
            var calls = new ShardCalls(shards.get(), query.allowPartial(), budget);
            budget.checkDeadline();
            var window = new ResultWindow(plan, offset, limit, observed, budget);
            var pipeline =
                    new CoordinatorPipeline(
                            plan.coordinatorStages(),
                            plan.isReversedTail(),
                            budget,
                            window::accept);
            Totals totals =
                    switch (plan.shardStep()) {
                        case ShardStep.Aggregate(Aggregation aggregation) ->
                                aggregate(
                                        new GroupTable(aggregation, budget),
                                        calls,
                                        scope,
                                        pipeline);
                        case ShardStep.Scan scan ->
                                scan(
                                        new MergedScan(
                                                calls,
                                                scope,
                                                false,
                                                scan.order(),
                                                budget,
                                                memory.bytesMax()),
                                        plan,
                                        window.end(),
                                        pipeline);
                    };
            pipeline.finish();
            long total = Math.max(window.rows(), totals.countedRows);
            List<QueryShard> complete = calls.failedShards().isEmpty() ? calls.shards() : List.of();
            return new QueryOutcome(
                    plan.type(),
                    window.columns(),
                    total,
                    totals.scanned,
                    totals.approximate || pipeline.isApproximate(),
                    calls.shards().size(),
                    calls.failedShards(),
                    hints == null
                            ? List.of()
                            : hints.find(total, totals.scanned, complete, memory, deadline));
        }
    }

    /**
     * @param countedRows the size of the result if the shards counted it, otherwise 0
     */
    private record Totals(long scanned, long countedRows, boolean approximate) {}

    private static Totals aggregate(
            GroupTable table, ShardCalls calls, ShardRequest.Scope scope, RowOperator pipeline) {
        var scanned = new AtomicLong();
        calls.callAll(
                new ShardRequest.Aggregate(scope),
                (_, response) -> {
                    scanned.addAndGet(response.readLong());
                    table.merge(response);
                });
        table.emit(pipeline::accept);
        return new Totals(scanned.get(), 0, table.isApproximate());
    }

    private static Totals scan(
            MergedScan scan, QueryPlan plan, long windowEnd, RowOperator pipeline) {
        long rowsMax = plan.inputRowsMax();
        if (!plan.keepsRowCount() || rowsMax <= windowEnd) {
            scan.run(rowsMax, 0, pipeline::accept);
            return new Totals(scan.scanned(), 0, false);
        }
        scan.run(windowEnd, rowsMax, pipeline::accept);
        return new Totals(scan.scanned(), Math.min(rowsMax, scan.matches()), false);
    }

    @Override
    public TailSession tail(String text, int catchUpCount, long catchUpFromNanos) {
        var scope = new ShardRequest.Scope(text, catchUpFromNanos, Long.MAX_VALUE);
        return new LiveTail(shards, scope, catchUpCount, memory);
    }

    @Override
    public List<ShardStreams> streams(Deadline deadline) {
        var calls = new ShardCalls(shards.get(), false, deadline);
        var streams = new HashMap<String, List<StreamSummary>>();
        calls.callAll(
                new ShardRequest.Streams(),
                (shard, response) ->
                        streams.put(shard.name(), ShardResponse.readStreams(response)));
        return calls.shards().stream()
                .map(
                        shard ->
                                new ShardStreams(
                                        shard.name(),
                                        streams.getOrDefault(shard.name(), List.of())))
                .toList();
    }

    /** Returns, for each shard and stream, the size of the blocks that a cutoff would drop. */
    public List<StreamSummary> expiring(long arrivedBeforeMillis, Deadline deadline) {
        var streams = new ArrayList<StreamSummary>();
        new ShardCalls(shards.get(), false, deadline)
                .callAll(
                        new ShardRequest.Expiring(arrivedBeforeMillis),
                        (_, response) -> streams.addAll(ShardResponse.readStreams(response)));
        return streams;
    }

    @Override
    public List<FieldSummary> fields(Deadline deadline) {
        try (var budget = new QueryBudget(memory, deadline)) {
            var counts = new FieldCounts(budget);
            new ShardCalls(shards.get(), false, budget)
                    .callAll(new ShardRequest.Fields(), (_, response) -> counts.merge(response));
            return counts.toList();
        }
    }

    /** Returns the memory that the running queries have reserved. */
    public long memoryBytes() {
        return memory.usedBytes();
    }
}
