package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.query.aggregate.GroupPage;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.source.EventSource;
import io.lynse.query.source.EventView;
import io.lynse.query.source.LostBlock;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Runs the shard side of log queries. One instance serves all replicas of a process. Thread-safe.
 *
 * <p>A request is planned and run on the {@link QueryThreads}, while the calling thread waits. A
 * caller that is a query thread runs the request itself.
 */
public final class ShardQueryExecutor implements AutoCloseable {
    /** The events that one live request covers, so that a backlog is read in bounded steps. */
    private static final long LIVE_EVENTS_MAX = 1 << 18;

    /** How long a later page waits for this replica to apply the events of the first page. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(2);

    /** Errors and stream sizes must be returned even while queries use all memory. */
    private static final int SMALL_RESPONSE_BYTES_MAX = 256 << 10;

    /** After this many lost blocks, probing all others is cheaper than one more run for each. */
    private static final int LOSSES_BEFORE_PROBE = 2;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final int requestsMax;
    private final Semaphore admission;
    private final ScanThreads threads;
    private final MemoryBudget memory;
    private final int pageBytesMax;
    private final ShardResultCache cache;
    private final PartialResultCache partialResults;
    private final LongAdder requests = new LongAdder();
    private final LongAdder rejectedRequests = new LongAdder();
    private final LongAdder scannedEvents = new LongAdder();

    public ShardQueryExecutor(ShardQuerySettings settings) {
        requestsMax = settings.queuedRequestsMax();
        admission = new Semaphore(requestsMax);
        threads = new ScanThreads(settings.threads());
        memory = settings.newMemoryBudget();
        pageBytesMax =
                Math.clamp(settings.memoryBytesMax() / 16, 1, ShardRequest.PageSize.BYTES_MAX);
        cache = new ShardResultCache(settings.cacheBytesMax());
        partialResults = new PartialResultCache();
    }

    private ShardQueryExecutor(ShardQueryExecutor shared) {
        requestsMax = shared.requestsMax;
        admission = new Semaphore(requestsMax);
        threads = shared.threads;
        memory = shared.memory;
        pageBytesMax = shared.pageBytesMax;
        cache = new ShardResultCache(0);
        partialResults = shared.partialResults;
    }

    /**
     * Returns an executor whose requests appear neither in the statistics nor in the result cache
     * of this one. It shares this executor's memory, and is closed with it.
     */
    public ShardQueryExecutor unrecorded() {
        return new ShardQueryExecutor(this);
    }

    /**
     * Answers a request of {@link DistributedQueries}. Blocks, and can wait for new events for
     * several seconds. An error of the query is encoded in the response, which the caller must not
     * modify.
     *
     * @throws LynseException if this replica cannot answer, but another member of its group might
     */
    public byte[] execute(byte[] request, EventSource source, Deadline deadline) {
        try {
            return decodeAndAnswer(request, source, deadline);
        } catch (QueryException failure) {
            return ShardResponse.failure(failure);
        }
    }

    private byte[] decodeAndAnswer(byte[] request, EventSource source, Deadline deadline) {
        ScopedRequest scoped = ScopedRequest.decode(request);
        PartialRequest partial = PartialRequest.decode(scoped.request());
        ShardRequest decoded = partial.request();
        requests.increment();
        awaitEvents(decoded, source, deadline);
        try (EventView view = scoped.restrict(source.view())) {
            ShardRequest.requireSameMeaning(scoped.request(), decoded);
            if (decoded instanceof ShardRequest.Streams)
                return ShardResponse.streams(view.streams());
            if (decoded instanceof ShardRequest.Live live
                    && view.lastSequence() <= live.afterSequence())
                return ResultPage.encode(
                        new ResultPage.Header(live.afterSequence(), 0, 0, false), List.of());
            if (view.lastSequence() < requiredSequence(decoded))
                throw new LynseException(
                        new LynseError.Unavailable(
                                "the replica has not applied the events of the query's first page",
                                RETRY_AFTER));
            if (!isRepeatable(decoded)) return answer(partial, view, deadline);
            // The key includes the envelope, so requests with different scopes share no result.
            var key =
                    new ShardResultCache.Key(
                            view.version(), view.lastSequence(), ByteBuffer.wrap(request.clone()));
            byte[] response = cache.get(source, key);
            if (response == null) {
                response = answer(partial, view, deadline);
                // An operator can put a lost object back without changing the view.
                if (!ShardResponse.isPartial(response)) cache.put(source, key, response);
            }
            return response;
        }
    }

    /**
     * Returns the executor for a task that answers the request. A task that starts on a query
     * thread needs no second thread. A poll of a live tail waits for seconds, so it gets a virtual
     * thread.
     */
    public static Executor executorFor(byte[] request) {
        return ShardRequest.isLive(ScopedRequest.decode(request).request())
                ? Thread::startVirtualThread
                : QueryThreads::execute;
    }

    /** Returns a part of the query memory, for one response that is sent over the network. */
    public RequestMemory newResponseMemory() {
        return new RequestMemory(memory, memory);
    }

    /**
     * Answers a request, and charges a large response to {@code responseMemory}. A cached response
     * counts too, because the cache may evict it while it is sent.
     */
    public byte[] execute(
            byte[] request, EventSource source, RequestMemory responseMemory, Deadline deadline) {
        byte[] response = execute(request, source, deadline);
        try {
            if (response.length > SMALL_RESPONSE_BYTES_MAX)
                responseMemory.countHeap(response.length);
            return response;
        } catch (LynseException refused) {
            return ShardResponse.failure(QueryBudget.refusal(memory, response.length));
        }
    }

    private static void awaitEvents(ShardRequest request, EventSource source, Deadline deadline) {
        if (request instanceof ShardRequest.Live live) {
            Duration wait =
                    Duration.ofMillis(Math.min(live.waitMillis(), deadline.remainingMillis() / 2));
            source.awaitEventsAfter(live.afterSequence(), deadline.atMost(wait));
        } else if (requiredSequence(request) > 0) {
            source.awaitEventsAfter(
                    requiredSequence(request) - 1, deadline.atMost(CATCH_UP_TIMEOUT));
        }
    }

    /** Returns the last event that an earlier response of the same query has covered, or 0. */
    private static long requiredSequence(ShardRequest request) {
        if (request instanceof ShardRequest.Page page && page.after() != null)
            return page.lastSequence();
        if (request instanceof ShardRequest.Groups groups
                && groups.lastSequence() != ShardRequest.Groups.LATEST)
            return groups.lastSequence();
        return 0;
    }

    /**
     * Returns false for a request with a cursor. Caching those would let one export fill the cache.
     */
    private static boolean isRepeatable(ShardRequest request) {
        if (request instanceof ShardRequest.Page page)
            return page.after() == null && !page.catchUp();
        return !(request instanceof ShardRequest.Live
                || request instanceof ShardRequest.Groups
                || request instanceof ShardRequest.FindDeletion);
    }

    /**
     * A run that finds a lost block is repeated without it, so a response has no part of the block.
     */
    private byte[] answer(PartialRequest partial, EventView view, Deadline deadline) {
        ShardRequest.Scope scope = partial.scope();
        if (scope == null || partial.skippedBlocks() == null)
            return runWithout(Set.of(), partial, view, deadline);
        var skipped = new HashSet<>(partial.skippedBlocks());
        var lost = new ArrayList<LostBlock>();
        while (true) {
            try {
                byte[] response = runWithout(skipped, partial, view, deadline);
                return skipped.isEmpty() ? response : ShardResponse.partial(lost, response);
            } catch (LynseException failure) {
                LostBlock block = view.lostBlockOf(failure);
                if (block == null || !skipped.add(block.firstSequence())) throw failure;
                lost.add(block);
            }
            if (lost.size() != LOSSES_BEFORE_PROBE) continue;
            for (LostBlock block : admitAndRun(deadline, _ -> findLostBlocks(scope, view)))
                if (skipped.add(block.firstSequence())) lost.add(block);
        }
    }

    private static List<LostBlock> findLostBlocks(ShardRequest.Scope scope, EventView view) {
        return view.findLostBlocks(
                scope.plan()::readsStream, scope.minTimeNanos(), scope.maxTimeNanos());
    }

    private byte[] runWithout(
            Set<Long> blocks, PartialRequest request, EventView view, Deadline deadline) {
        if (blocks.isEmpty())
            return admitAndRun(deadline, budget -> dispatch(request, view, budget));
        try (EventView rest = view.without(blocks)) {
            return admitAndRun(deadline, budget -> dispatch(request, rest, budget));
        }
    }

    private <T> T admitAndRun(Deadline deadline, Function<QueryBudget, T> work) {
        if (!admission.tryAcquire()) {
            rejectedRequests.increment();
            throw new LynseException(
                    new LynseError.Overloaded(
                            "the node is already running " + requestsMax + " log query requests",
                            RETRY_AFTER));
        }
        try (var budget = new QueryBudget(memory, deadline)) {
            return QueryThreads.call(budget, () -> work.apply(budget));
        } finally {
            admission.release();
        }
    }

    private byte[] dispatch(PartialRequest partial, EventView view, QueryBudget budget) {
        if (!partial.request().environment().derivesLevel()) budget.disableDerivedLevel();
        return switch (partial.request()) {
            case ShardRequest.Aggregate aggregate ->
                    aggregate(aggregate.scope(), null, ShardRequest.Groups.LATEST, view, budget);
            case ShardRequest.Groups groups ->
                    aggregate(
                            groups.scope(),
                            groups.page().fit(budget),
                            groups.lastSequence(),
                            view,
                            budget);
            case ShardRequest.Page page ->
                    page(page, partial.skippedBlocks() != null, view, budget);
            case ShardRequest.Live live -> live(live, view, budget);
            case ShardRequest.Fields _ -> fields(new FieldCounts(budget), view, budget);
            case ShardRequest.FrequentFields(List<String> names) ->
                    fields(FieldCounts.bounded(names, budget), view, budget);
            case ShardRequest.FindDeletion find ->
                    new DeletionScan(find, view, threads, budget).run().encode();
            case ShardRequest.FindFields find ->
                    threads.call(budget, () -> FieldProbe.run(find, view, budget));
            case ShardRequest.Blocks _ -> ShardResponse.blocks(view.blocks(_ -> true));
            case ShardRequest.Streams _ -> ShardResponse.streams(view.streams());
            case ShardRequest.Expiring(long beforeMillis) ->
                    ShardResponse.streams(view.expiring(beforeMillis));
        };
    }

    private byte[] aggregate(
            ShardRequest.Scope scope,
            @Nullable GroupPage page,
            long lastSequence,
            EventView view,
            QueryBudget budget) {
        var scan = new AggregateScan(scope, lastSequence, partialResults, page, budget);
        byte[] response = scan.run(view, threads);
        scannedEvents.add(scan.scanned());
        return response;
    }

    private byte[] page(
            ShardRequest.Page page, boolean allowsPartial, EventView view, QueryBudget budget) {
        long lastSequence = page.after() == null ? view.lastSequence() : page.lastSequence();

        ShardRequest.Scope scope = page.scope();
        QueryPlan plan =
                page.catchUp()
                        ? QueryPlanner.planLive(
                                scope.text(), scope.environment(), RowOrder.NEWEST_FIRST)
                        : scope.plan();
        EventRange range = EventRange.of(page.scope(), lastSequence);
        var scan =
                new PageScan(
                        plan,
                        range,
                        page.after(),
                        fit(page.size()),
                        page.countMax(),
                        allowsPartial,
                        budget);
        return run(scan, view, plan);
    }

    private byte[] live(ShardRequest.Live live, EventView view, QueryBudget budget) {
        QueryPlan plan = QueryPlanner.planLive(live.text(), live.environment(), RowOrder.ARRIVAL);
        long last = Math.min(view.lastSequence(), live.afterSequence() + LIVE_EVENTS_MAX);
        var range = new EventRange(Long.MIN_VALUE, Long.MAX_VALUE, live.afterSequence(), last);
        var scan = new PageScan(plan, range, null, fit(live.size()), 0, false, budget);
        return run(scan, view, plan);
    }

    /** Reduces a page so that several fit into this node's memory budget. */
    private ShardRequest.PageSize fit(ShardRequest.PageSize size) {
        return new ShardRequest.PageSize(
                Math.min(size.rowsMax(), 1 + pageBytesMax / 128),
                Math.min(size.bytesMax(), pageBytesMax));
    }

    private byte[] run(PageScan scan, EventView view, QueryPlan plan) {
        byte[] response = scan.run(view, plan.streams(), threads);
        scannedEvents.add(scan.scanned());
        return response;
    }

    private byte[] fields(FieldCounts counts, EventView view, QueryBudget budget) {
        return new FieldScan(counts, partialResults, budget).run(view, threads);
    }

    public ShardQueryStats stats() {
        return new ShardQueryStats(
                requests.sum(),
                rejectedRequests.sum(),
                scannedEvents.sum(),
                cache.hits(),
                cache.misses(),
                cache.bytes(),
                memory.usedBytes(),
                requestsMax - admission.availablePermits());
    }

    /** Makes running and later requests fail with Unavailable. */
    @Override
    public void close() {
        threads.close();
    }
}
