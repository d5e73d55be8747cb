package io.lynse.query.execution;

import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext.From;
import io.lynse.model.text.Embedder;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQueries.ShardStreams;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.command.Delete;
import io.lynse.query.command.OutputLookup;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.Pipeline;
import io.lynse.query.command.QueryParser;
import io.lynse.query.lookup.LookupTables;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.StreamSummary;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Runs the coordinator side of log queries. Thread-safe. */
public final class DistributedQueries implements LogQueries {
    private final Supplier<List<QueryShard>> shards;
    private final Supplier<NamePatterns> visibleStreams;
    private final MemoryBudget memory;
    private final Supplier<Optional<LookupTables>> lookups;
    private final Embedder embedder;
    private final Supplier<From> readFrom;
    private final Supplier<Consumer<String>> streamListener;
    private final BooleanSupplier derivesLevel;

    /**
     * Creates a coordinator for a small internal request. It has no lookup tables and no embedding
     * model, and its memory is outside the memory plan.
     */
    public DistributedQueries(Supplier<List<QueryShard>> shards, long memoryBytesMax) {
        this(
                shards,
                () -> NamePatterns.ALL,
                new MemoryBudget("of log queries", memoryBytesMax),
                Optional::empty,
                Embedder.OFF,
                () -> From.PRIMARY,
                () -> _ -> {},
                () -> true);
    }

    /**
     * @param shards returns the current shard groups, whose names must be unique and stable. A new
     *     group is at the end of the list.
     * @param memoryBytesMax the memory for the shard responses, groups and rows of all running
     *     queries
     */
    public DistributedQueries(
            Supplier<List<QueryShard>> shards,
            long memoryBytesMax,
            @Nullable LookupTables lookups,
            Embedder embedder) {
        this(
                shards,
                () -> NamePatterns.ALL,
                new MemoryBudget(
                        "of log queries",
                        MemoryPool.ofThisProcess()
                                .open(MemoryUse.COORDINATOR_QUERIES, memoryBytesMax)),
                () -> Optional.ofNullable(lookups),
                embedder,
                () -> From.PRIMARY,
                () -> _ -> {},
                () -> true);
    }

    private DistributedQueries(
            Supplier<List<QueryShard>> shards,
            Supplier<NamePatterns> visibleStreams,
            MemoryBudget memory,
            Supplier<Optional<LookupTables>> lookups,
            Embedder embedder,
            Supplier<From> readFrom,
            Supplier<Consumer<String>> streamListener,
            BooleanSupplier derivesLevel) {
        this.derivesLevel = derivesLevel;
        this.streamListener = streamListener;
        this.readFrom = readFrom;
        this.shards = shards;
        this.visibleStreams = visibleStreams;
        this.lookups = lookups;
        this.embedder = embedder;
        this.memory = memory;
    }

    /**
     * Returns a view in which only some streams exist. The view shares this coordinator's memory.
     *
     * @param streams is called on the thread that starts an operation; a tail keeps the result
     * @param tables returns the view's lookup tables, given those of this coordinator. It is called
     *     on the thread that starts an operation, and other threads use the result.
     */
    public LogQueries scoped(Supplier<NamePatterns> streams, UnaryOperator<LookupTables> tables) {
        return new DistributedQueries(
                shards,
                streams,
                memory,
                () -> lookups.get().map(tables),
                embedder,
                readFrom,
                streamListener,
                derivesLevel);
    }

    /**
     * Returns a view whose queries can run on replicas. Deletions, queries that write, live tails
     * and the sizes of streams stay on the primaries.
     *
     * @param from is called on the thread that starts a query
     */
    public DistributedQueries readingFrom(Supplier<From> from) {
        return new DistributedQueries(
                shards,
                visibleStreams,
                memory,
                lookups,
                embedder,
                from,
                streamListener,
                derivesLevel);
    }

    /**
     * Returns a view that reports the names and patterns of the streams that each operation
     * selects.
     *
     * @param listener is called on the thread that starts an operation, and other threads use the
     *     result
     */
    public DistributedQueries reportingStreamsTo(Supplier<Consumer<String>> listener) {
        return new DistributedQueries(
                shards,
                visibleStreams,
                memory,
                lookups,
                embedder,
                readFrom,
                listener,
                derivesLevel);
    }

    /**
     * Returns a view that derives {@code detected_level} only while a condition holds. Otherwise
     * that name means the stored field, as in release 0.7.0, whose shards then accept the query.
     */
    public DistributedQueries derivingLevelIf(BooleanSupplier condition) {
        return new DistributedQueries(
                shards,
                visibleStreams,
                memory,
                lookups,
                embedder,
                readFrom,
                streamListener,
                condition);
    }

    /**
     * Must be called on the thread of the request. The result reports "*" as the visible streams.
     */
    private Consumer<String> streamReporter() {
        Consumer<String> listener = streamListener.get();
        NamePatterns visible = visibleStreams.get();
        return source -> {
            if (!source.equals("*")) listener.accept(source);
            else visible.patterns().forEach(pattern -> listener.accept(pattern.text()));
        };
    }

    private static void reportSources(ParsedQuery query, Consumer<String> reporter) {
        for (Pipeline pipeline : query.pipelines().values()) {
            if (pipeline.readsStreams()) pipeline.sourcesOrDefault().forEach(reporter);
        }
    }

    private Supplier<List<QueryShard>> shardsOfQuery() {
        return shardsOfQuery(visibleStreams.get());
    }

    private Supplier<List<QueryShard>> shardsOfQuery(NamePatterns streams) {
        From from = readFrom.get();
        return new QueryShards(scopedShards(streams), shard -> shard.forQuery(from));
    }

    private Supplier<List<QueryShard>> visibleShards() {
        return scopedShards(visibleStreams.get());
    }

    private Supplier<List<QueryShard>> scopedShards(NamePatterns streams) {
        if (streams.equals(NamePatterns.ALL)) return shards;
        return () ->
                shards.get().stream()
                        .<QueryShard>map(shard -> new ScopedShard(shard, streams))
                        .toList();
    }

    @Override
    public void validate(String text) {
        Delete.requireAbsent(QueryParser.parse(text));
    }

    @Override
    public Optional<QueryHint> omittedStreams(String text) {
        return ResultHints.omittedStreams(QueryParser.parse(text), visibleShards());
    }

    @Override
    public boolean isDeletion(LogQuery query) {
        if (!query.text().toLowerCase(Locale.ROOT).contains("delete")) return false;
        try {
            ParsedQuery parsed = parse(query);
            if (!Delete.isIn(parsed)) return false;
            // The caller logs the start of the deletion before it runs the query.
            reportSources(parsed, streamReporter());
            return true;
        } catch (QueryException failure) {
            if (!failure.isCausedByText()) throw failure;
            return false;
        }
    }

    private static ParsedQuery parse(LogQuery query) {
        return QueryParser.parse(query.text(), new QueryEnvironment(query.zone(), query.now()));
    }

    @Override
    public DeletionOutcome delete(
            LogQuery query, @Nullable DeletionTarget target, Deadline deadline) {
        return deleteIn(visibleStreams.get(), query, target, deadline);
    }

    @Override
    public DeletionOutcome deleteIn(
            NamePatterns streams,
            LogQuery query,
            @Nullable DeletionTarget target,
            Deadline deadline) {
        Delete.requireDeletion(parse(query));
        if (query.allowPartial()) {
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY,
                    "allow_partial cannot be combined with delete.",
                    "Remove it. The available shard groups delete their events in any case.");
        }
        try (var budget = new QueryBudget(memory, deadline)) {
            QueryRun run = newRun(query, visibleShards(), budget);
            ShardRequest.Scope scope =
                    QueryThreads.call(budget, () -> run.prepare(Subquery.MAIN).scope());
            if (target != null) target.requireDeletionSupport(deadline);
            return new EventDeletion(scope, target, deadline).run(scopedShards(streams));
        }
    }

    @Override
    public QueryOutcome run(
            LogQuery query, long offset, long limit, RowSink sink, Deadline deadline) {
        if (writesLookups(query)) {
            throw new QueryException(
                    QueryException.Code.UNSUPPORTED_COMMAND,
                    "The command outputlookup cannot run in this request, which only reads.",
                    "Send the query with POST /api/v1/query.");
        }
        return execute(query, offset, limit, sink, false, deadline);
    }

    @Override
    public boolean writesLookups(LogQuery query) {
        if (!query.text().toLowerCase(Locale.ROOT).contains("outputlookup")) return false;
        try {
            return OutputLookup.isIn(parse(query));
        } catch (QueryException failure) {
            if (!failure.isCausedByText()) throw failure;
            return false;
        }
    }

    @Override
    public QueryOutcome runAndWrite(
            LogQuery query, long offset, long limit, RowSink sink, Deadline deadline) {
        return execute(query, offset, limit, sink, true, deadline);
    }

    private QueryOutcome execute(
            LogQuery query,
            long offset,
            long limit,
            RowSink sink,
            boolean writes,
            Deadline deadline) {
        try (var budget = new QueryBudget(memory, deadline)) {
            Supplier<List<QueryShard>> shardsOfRun = writes ? visibleShards() : shardsOfQuery();
            QueryRun run = newRun(query, shardsOfRun, budget);
            Consumer<String> reporter = streamReporter();
            return QueryThreads.call(
                    budget,
                    () -> {
                        ParsedQuery parsed = parse(query);
                        reportSources(parsed, reporter);
                        Delete.requireAbsent(parsed);
                        QueryRun.Prepared main = run.prepare(Subquery.MAIN);
                        ResultHints hints =
                                query.wantsHints()
                                        ? new ResultHints(query, main.plan(), main.scope())
                                        : null;
                        var window =
                                new ResultWindow(
                                        main.plan(), offset, limit, observed(sink, hints), budget);
                        QueryRun.Result result = run.run(main, window.end(), window::accept);
                        if (writes) run.writeLookups();
                        long total = Math.max(window.rows(), result.countedRows());
                        List<QueryShard> current = shardsOfRun.get();
                        List<QueryShard> complete =
                                run.failedShards().isEmpty() && run.skippedBlocks().isEmpty()
                                        ? current
                                        : List.of();
                        return new QueryOutcome(
                                main.plan().type(),
                                window.columns(result.columns()),
                                total,
                                run.scanned(),
                                run.isApproximate(),
                                current.size(),
                                run.failedShards(),
                                run.skippedBlocks(),
                                hints == null
                                        ? List.of()
                                        : hints.find(
                                                total, run.scanned(), complete, memory, deadline));
                    });
        }
    }

    private static RowSink observed(RowSink sink, @Nullable ResultHints hints) {
        if (hints == null) return sink;
        return row -> {
            hints.observe(row);
            sink.accept(row);
        };
    }

    /** Must be called on the thread of the request, which determines the visible lookup tables. */
    private QueryRun newRun(
            LogQuery query, Supplier<List<QueryShard>> current, QueryBudget budget) {
        QueryEnvironment environment = environment(query.text(), query.zone(), query.now());
        return new QueryRun(
                query, environment, current, budget, lookups.get().orElse(null), embedder);
    }

    private QueryEnvironment environment(String text, @Nullable ZoneId zone, Instant now) {
        var environment = new QueryEnvironment(zone, now);
        return derivesLevel.getAsBoolean()
                ? environment
                : QueryParser.withStoredLevel(text, environment);
    }

    @Override
    public TailSession tail(
            String text, int catchUpCount, long catchUpFromNanos, @Nullable ZoneId zone) {
        var scope =
                new ShardRequest.Scope(
                        text,
                        catchUpFromNanos,
                        Long.MAX_VALUE,
                        environment(text, zone, Instant.now()),
                        Subquery.MAIN);
        var tail = new LiveTail(visibleShards(), scope, catchUpCount, memory);
        tail.sources().forEach(streamReporter());
        return tail;
    }

    @Override
    public List<ShardStreams> streams(Deadline deadline) {
        var calls = new ShardCalls(visibleShards(), false, deadline);
        var streams = new HashMap<String, List<StreamSummary>>();
        calls.callAll(
                new ShardRequest.Streams(),
                (shard, response) ->
                        streams.put(shard.name(), ShardResponse.readStreams(response)));
        return calls.shards().stream()
                .map(shard ->
                        new ShardStreams(
                                shard.name(), streams.getOrDefault(shard.name(), List.of())))
                .toList();
    }

    /** Returns the blocks of the given streams on all shards, whichever streams are visible. */
    public List<BlockSummary> blocks(NamePatterns streams, Deadline deadline) {
        var blocks = new ArrayList<BlockSummary>();
        new ShardCalls(scopedShards(streams), false, deadline)
                .callAll(
                        new ShardRequest.Blocks(),
                        (_, response) -> blocks.addAll(ShardResponse.readBlocks(response)));
        return blocks;
    }

    /** Returns, for each shard and stream, the size of the blocks that a cutoff would drop. */
    public List<StreamSummary> expiring(long arrivedBeforeMillis, Deadline deadline) {
        var streams = new ArrayList<StreamSummary>();
        new ShardCalls(visibleShards(), false, deadline)
                .callAll(
                        new ShardRequest.Expiring(arrivedBeforeMillis),
                        (_, response) -> streams.addAll(ShardResponse.readStreams(response)));
        return streams;
    }

    @Override
    public StoredFields fields(@Nullable String stream, Deadline deadline) {
        streamReporter().accept(stream == null ? "*" : stream);
        NamePatterns visible = visibleStreams.get();
        Supplier<List<QueryShard>> scoped =
                shardsOfQuery(stream == null ? visible : visible.intersect(List.of(stream)));
        try (var budget = new QueryBudget(memory, deadline)) {
            return QueryThreads.call(budget, () -> FieldListing.run(scoped, budget));
        }
    }

    /** Returns the memory that the running queries have reserved. */
    public long memoryBytes() {
        return memory.usedBytes();
    }
}
