package io.lynse.query.execution;

import io.lynse.model.text.Embedder;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.aggregate.PagedResult;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome.SkippedBlock;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.command.Delete;
import io.lynse.query.command.DeletionConditions;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.QueryParser;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.lookup.LookupTables;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Runs the pipelines of one query on the coordinator, within one budget. Not thread-safe. */
final class QueryRun {
    /**
     * A pipeline whose inputs have run.
     *
     * @param scope what its shard requests contain
     */
    record Prepared(QueryPlan plan, ShardRequest.Scope scope) {}

    /**
     * @param countedRows the size of the result if the shards counted it, otherwise 0
     */
    record Result(List<String> columns, long countedRows) {}

    /** A result of more than this fraction of the budget is not worth a scan for each page. */
    private static final int LARGE_RESULT_DIVISOR = 8;

    private final LogQuery query;
    private final QueryEnvironment startEnvironment;
    private final Supplier<List<QueryShard>> shards;
    private final QueryBudget budget;
    private final LookupSession lookups;
    private final Embedder embedder;
    private final Set<String> failedShards = new TreeSet<>();
    private final Set<SkippedBlock> skippedBlocks =
            new TreeSet<>(
                    Comparator.comparing(SkippedBlock::shard)
                            .thenComparingLong(each -> each.block().firstSequence()));
    private final Map<Integer, List<Map<String, Object>>> results = new HashMap<>();
    private long scanned;
    private boolean approximate;

    QueryRun(
            LogQuery query,
            QueryEnvironment startEnvironment,
            Supplier<List<QueryShard>> shards,
            QueryBudget budget,
            @Nullable LookupTables tables,
            Embedder embedder) {
        this.query = query;
        this.startEnvironment = startEnvironment;
        this.shards = shards;
        this.budget = budget;
        this.embedder = embedder;
        lookups = new LookupSession(tables, budget);
    }

    /** Runs the inputs of a pipeline that have not run, and plans it with their results. */
    Prepared prepare(int position) {
        QueryEnvironment environment = startEnvironment;
        ParsedQuery parsed = QueryParser.parse(query.text(), environment);
        List<Subquery> inputs = parsed.pipeline(position).inputs();
        boolean deletes = Delete.isIn(parsed);
        for (Subquery input : inputs)
            environment = environment.withResult(input, resultOf(input, deletes));
        if (!inputs.isEmpty()) parsed = QueryParser.parse(query.text(), environment);
        if (deletes) DeletionConditions.requireNonEmpty(parsed.pipeline(position));
        QueryPlan plan = QueryPlanner.plan(parsed.pipeline(position));
        return new Prepared(
                plan, ShardRequest.Scope.of(query, parsed, environment, position, plan));
    }

    private List<Map<String, Object>> resultOf(Subquery input, boolean deletes) {
        List<Map<String, Object>> known = results.get(input.position());
        if (known != null) return known;
        var rows = new SubsearchRows(input, budget);
        List<String> columns = runSubquery(input, rows::add);
        if (deletes) rows.requireLiteralValues(columns);
        results.put(input.position(), rows.toList());
        return rows.toList();
    }

    private List<String> runSubquery(Subquery subquery, Predicate<Map<String, Object>> consumer) {
        return run(prepare(subquery.position()), Long.MAX_VALUE, consumer).columns;
    }

    /**
     * Passes the rows of a pipeline to the consumer, until it returns false.
     *
     * @param rowsMax how many rows the caller uses. If possible, the shards only count the others.
     */
    Result run(Prepared prepared, long rowsMax, Predicate<Map<String, Object>> consumer) {
        budget.checkDeadline();
        QueryPlan plan = prepared.plan;
        var calls = new ShardCalls(shards, query.allowPartial(), budget);
        var aggregations = new ArrayList<MergedGroups>();
        Function<Subquery, GroupSource> groups =
                subquery -> {
                    aggregations.add(groupsOf(prepare(subquery.position())));
                    return aggregations.getLast();
                };
        var pipeline =
                new CoordinatorPipeline(
                        plan, budget, lookups, embedder, this::runSubquery, groups, consumer);
        long countedRows = 0;
        switch (plan.shardStep()) {
            case ShardStep.Aggregate(Aggregation aggregation) -> {
                aggregations.add(groupsOf(prepared));
                aggregate(aggregation, aggregations.getLast(), plan, pipeline);
            }
            case ShardStep.Scan scan -> {
                var merged =
                        new MergedScan(
                                calls,
                                prepared.scope,
                                false,
                                scan.order(),
                                scan.distinctFields().isEmpty()
                                        && scan.order().rankDirection(plan.selection()) != 0,
                                budget,
                                budget.bytesMax());
                countedRows = scan(merged, plan, rowsMax, pipeline);
            }
            case ShardStep.None _ -> {}
        }
        pipeline.finish();
        approximate |= pipeline.isApproximate();
        recordOmissions(calls);
        for (MergedGroups each : aggregations) {
            scanned += each.scanned();
            recordOmissions(each.calls());
        }
        return new Result(pipeline.columns(), countedRows);
    }

    private void recordOmissions(ShardCalls calls) {
        failedShards.addAll(calls.failedShards());
        skippedBlocks.addAll(calls.skippedBlocks());
    }

    private MergedGroups groupsOf(Prepared prepared) {
        return new MergedGroups(
                ((ShardStep.Aggregate) prepared.plan.shardStep()).aggregation(),
                new ShardCalls(shards, query.allowPartial(), budget),
                prepared.scope,
                budget);
    }

    private void aggregate(
            Aggregation aggregation, MergedGroups groups, QueryPlan plan, RowOperator pipeline) {
        List<Aggregation> chained = plan.chainedAggregations();
        GroupTable table = tryAggregateAll(groups, chained);
        if (table != null) {
            table.emit(pipeline::accept);
            approximate |= table.isApproximate();
            return;
        }
        if (plan.coordinatorStages().isEmpty() && aggregation.resultIsAsLargeAsTable())
            throw groups.refusal();
        PagedResult result = PagedResult.of(aggregation, groups, budget);
        for (Aggregation next : chained) result = result.then(next);
        var resultBytes = new AtomicLong();
        result.emit(row -> {
            if (plan.coordinatorStages().size() == chained.size()
                    && resultBytes.addAndGet(QueryBudget.sizeOf(row))
                            > budget.bytesMax() / LARGE_RESULT_DIVISOR) throw groups.refusal();
            return pipeline.accept(row);
        });
        approximate |= result.isApproximate();
    }

    /** Returns the table of the last aggregation, or null if one of the tables does not fit. */
    private @Nullable GroupTable tryAggregateAll(MergedGroups groups, List<Aggregation> chained) {
        GroupSource.Pages all = groups.tryReadAll();
        if (all == null) return null;
        GroupTable table = Objects.requireNonNull(all.next());
        for (Aggregation aggregation : chained) {
            var next = new GroupTable(aggregation, budget.newPart());
            try {
                table.emit(next.collector());
                approximate |= table.isApproximate();
            } catch (QueryException failure) {
                next.clear();
                groups.fallBack(failure);
                return null;
            } finally {
                table.clear();
            }
            table = next;
        }
        return table;
    }

    private long scan(MergedScan scan, QueryPlan plan, long windowEnd, RowOperator pipeline) {
        long rowsMax = plan.inputRowsMax();
        boolean countsRest = plan.keepsRowCount() && rowsMax > windowEnd;
        scan.run(countsRest ? windowEnd : rowsMax, countsRest ? rowsMax : 0, pipeline::accept);
        scanned += scan.scanned();
        return countsRest ? Math.min(rowsMax, scan.matches()) : 0;
    }

    /** Writes the lookup tables that the query has filled, unless its result is partial. */
    void writeLookups() {
        if (!failedShards.isEmpty()) {
            throw new QueryException(
                    QueryException.Code.SHARDS_UNAVAILABLE,
                    "outputlookup wrote nothing, because the result lacks the shard groups "
                            + String.join(", ", failedShards)
                            + ".",
                    "Retry when they are available.");
        }
        if (!skippedBlocks.isEmpty()) {
            throw new QueryException(
                    QueryException.Code.SHARDS_UNAVAILABLE,
                    "outputlookup wrote nothing, because the result lacks the lost object "
                            + skippedBlocks().getFirst().block().object()
                            + ".",
                    "Restore the object, or query another time range.");
        }
        lookups.commit();
    }

    /** Returns the number of events that the shards considered, in all pipelines. */
    long scanned() {
        return scanned;
    }

    boolean isApproximate() {
        return approximate;
    }

    List<String> failedShards() {
        return List.copyOf(failedShards);
    }

    List<SkippedBlock> skippedBlocks() {
        return List.copyOf(skippedBlocks);
    }
}
