package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.text.Embedder;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.RowOrder;
import io.lynse.query.stage.RowOperator;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A live query. The session keeps one sequence number per shard. The catch-up covers the events up
 * to that number, and long polls cover the events after it, so no event is lost or repeated.
 *
 * <p>Each shard has at most one call in flight, and the next call starts only after the page is
 * delivered. A slow reader therefore falls behind, and holds at most one page per shard.
 */
final class LiveTail implements TailSession {
    private static final int PAGE_ROWS_MAX = 2048;
    private static final int PAGE_BYTES_MAX = 512 << 10;
    private static final int BATCH_BYTES = 128 << 10;
    private static final int LONG_POLL_MILLIS = 5_000;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(2);

    /** The delay after a failure, and after a shard without streams, which answers at once. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** The delay after a page without matches. It limits the call rate during heavy ingest. */
    private static final Duration NO_MATCH_DELAY = Duration.ofMillis(20);

    /** How long a page waits for the pages of other shards, which may have older events. */
    private static final Duration MERGE_DELAY = Duration.ofMillis(25);

    private static final class ShardState {
        long sequence;
        boolean calling;
        Duration delay = Duration.ZERO;
        @Nullable Deadline outageEnd;
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reply(
            QueryShard shard,
            byte[] response,
            TailPageStart start,
            @Nullable RuntimeException failure) {}

    private final Supplier<List<QueryShard>> shards;
    private final ShardRequest.Scope scope;
    private final int catchUpCount;
    private final MemoryBudget memory;
    private final QueryPlan plan;
    private final RowOperator pipeline;

    /** Cancels the calls of the session when it is closed. */
    private final QueryControl control = new QueryControl();

    private final Map<String, ShardState> states = new HashMap<>();

    /** Holds at most one reply per shard. */
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();

    /** The rows that the commands have returned, and that the sink has not received. */
    private final List<Map<String, Object>> output = new ArrayList<>();

    private long deliveredRows;
    private boolean ended;
    private volatile boolean closed;

    LiveTail(
            Supplier<List<QueryShard>> shards,
            ShardRequest.Scope scope,
            int catchUpCount,
            MemoryBudget memory) {
        this.shards = shards;
        this.scope = scope;
        this.catchUpCount = catchUpCount;
        this.memory = memory;
        plan =
                QueryThreads.parse(() ->
                        QueryPlanner.planLive(scope.text(), scope.environment(), RowOrder.ARRIVAL));
        ended = plan.inputRowsMax() == 0;
        // The commands of a live query hold no rows, so they never use this budget.
        var unused = new QueryBudget(memory, Deadline.after(Duration.ZERO));
        pipeline =
                QueryThreads.parse(() ->
                        new CoordinatorPipeline(
                                plan,
                                unused,
                                new LookupSession(null, unused),
                                Embedder.OFF,
                                (_, _) -> {
                                    throw noSubqueries();
                                },
                                _ -> {
                                    throw noSubqueries();
                                },
                                output::add));
    }

    /** Returns the names and patterns of the streams that the session selects. */
    List<String> sources() {
        return scope.text().isBlank() ? List.of("*") : plan.pipeline().sourcesOrDefault();
    }

    private static IllegalStateException noSubqueries() {
        return new IllegalStateException("a live query has no subqueries");
    }

    /**
     * Runs the commands on a query thread, and passes their rows to the sink on the calling thread.
     * Only that thread can be woken from a write to a stalled client.
     */
    private void deliver(
            Iterator<Map<String, Object>> rows, Supplier<Deadline> deadline, RowSink sink) {
        while (rows.hasNext() && !ended) {
            try (var budget = new QueryBudget(memory, deadline.get())) {
                QueryThreads.run(budget, () -> fillOutput(rows, budget));
                deliveredRows += output.size();
                output.forEach(sink::accept);
            } finally {
                output.clear();
            }
        }
    }

    private void fillOutput(Iterator<Map<String, Object>> rows, QueryBudget budget) {
        long bytes = 0;
        while (rows.hasNext() && !ended && bytes < BATCH_BYTES) {
            int known = output.size();
            ended = !pipeline.accept(rows.next());
            bytes += QueryBudget.sizeOf(output.subList(known, output.size()));
        }
        // The number of sessions bounds the ordinary batches.
        if (bytes > 2 * BATCH_BYTES) budget.reserve(bytes);
    }

    @Override
    public void catchUp(RowSink sink, Deadline deadline) {
        try (var budget = new QueryBudget(memory, deadline)) {
            var calls = new ShardCalls(shards, false, budget);
            deliver(
                    QueryThreads.call(budget, () -> readStored(calls, budget)).iterator(),
                    () -> deadline,
                    sink);
        }
    }

    /** Returns the stored matches, oldest first. */
    private Collection<Map<String, Object>> readStored(ShardCalls calls, QueryBudget budget) {
        var scan =
                new MergedScan(
                        calls,
                        scope,
                        true,
                        RowOrder.NEWEST_FIRST,
                        /* resumesCheaply= */ true,
                        budget,
                        memory.bytesMax());
        var oldestFirst = new ArrayDeque<Map<String, Object>>();
        scan.run(
                catchUpCount,
                0,
                row -> {
                    budget.reserve(QueryBudget.sizeOf(row));
                    oldestFirst.addFirst(row);
                    return true;
                });
        scan.lastSequences().forEach((shard, sequence) -> state(shard).sequence = sequence);
        return oldestFirst;
    }

    private ShardState state(String shard) {
        return states.computeIfAbsent(shard, _ -> new ShardState());
    }

    @Override
    public boolean poll(RowSink sink, Duration wait) {
        Deadline deadline = Deadline.after(wait);
        long deliveredBefore = deliveredRows;
        while (!ended && !closed) {
            startCalls();
            var ready = new ArrayList<Reply>();
            try {
                Reply first = replies.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
                if (first != null) {
                    ready.add(first);
                    if (states.size() > 1 && first.start.waitsForOthers())
                        Thread.sleep(MERGE_DELAY);
                }
            } catch (InterruptedException cancelled) {
                Thread.currentThread().interrupt();
                return false;
            }
            replies.drainTo(ready);
            ready.sort(Comparator.comparing(Reply::start, TailPageStart.OLDEST_FIRST));
            for (Reply reply : ready) {
                if (!closed) receive(reply, sink);
            }
            if (deliveredRows > deliveredBefore || deadline.passed()) break;
        }
        return !ended && !closed;
    }

    /**
     * A shard that joined after the catch-up starts at sequence number 0, so all its events count.
     */
    private void startCalls() {
        List<QueryShard> current = shards.get();
        long share = memory.bytesMax() / 128 / Math.max(1, current.size());
        var size = new ShardRequest.PageSize(PAGE_ROWS_MAX, Math.clamp(share, 1, PAGE_BYTES_MAX));
        for (QueryShard shard : current) {
            ShardState state = state(shard.name());
            if (state.calling) continue;
            state.calling = true;
            var request =
                    new ShardRequest.Live(
                            scope.text(),
                            state.sequence,
                            size,
                            LONG_POLL_MILLIS,
                            scope.environment());
            Duration delay = state.delay;
            Thread.ofVirtual().name("lynse-tail-call").start(() -> call(shard, request, delay));
        }
    }

    private void call(QueryShard shard, ShardRequest request, Duration delay) {
        var reply = new Reply(shard, new byte[0], TailPageStart.NONE, null);
        try {
            Thread.sleep(delay);
            if (!closed) {
                byte[] response =
                        shard.execute(
                                request.encode(),
                                Deadline.after(CALL_TIMEOUT).controlledBy(control));
                reply = new Reply(shard, response, TailPageStart.of(response), null);
            }
        } catch (RuntimeException failure) {
            reply = new Reply(shard, reply.response, TailPageStart.NONE, failure);
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } finally {
            replies.add(reply);
        }
    }

    private void receive(Reply reply, RowSink sink) {
        ShardState state = state(reply.shard.name());
        state.calling = false;
        state.delay = RETRY_DELAY;
        ResultPage page;
        try {
            if (reply.failure != null) throw reply.failure;
            page =
                    reply.response.length == 0
                            ? null
                            : new ResultPage(ShardResponse.open(reply.response));
        } catch (LynseException failure) {
            recordOutage(reply.shard, state, failure);
            return;
        } catch (QueryException failure) {
            if (failure.code() != QueryException.Code.TOO_MANY_REQUESTS
                    && failure.code() != QueryException.Code.QUERY_TIMEOUT) throw failure;
            recordOutage(reply.shard, state, failure);
            return;
        }
        state.outageEnd = null;
        if (page == null) return;
        state.delay = page.hasNext() ? Duration.ZERO : NO_MATCH_DELAY;
        deliver(rowsOf(page, state), () -> Deadline.after(CALL_TIMEOUT), sink);
        if (!page.header().hasMore()) state.sequence = page.header().lastSequence();
    }

    /** Decodes the rows on demand, and advances the shard's sequence number. */
    private static Iterator<Map<String, Object>> rowsOf(ResultPage page, ShardState state) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return page.hasNext();
            }

            @Override
            public Map<String, Object> next() {
                ResultPage.Entry entry = page.next();
                state.sequence = entry.position().sequence();
                return entry.fields();
            }
        };
    }

    private static void recordOutage(QueryShard shard, ShardState state, RuntimeException failure) {
        if (state.outageEnd == null) state.outageEnd = Deadline.after(OUTAGE_MAX);
        if (!state.outageEnd.passed()) return;
        throw new QueryException(
                QueryException.Code.SHARDS_UNAVAILABLE,
                "Shard "
                        + shard.name()
                        + " could not be read for "
                        + OUTAGE_MAX.toMinutes()
                        + " minutes: "
                        + failure.getMessage(),
                "Start the tail again when the shard is available.");
    }

    @Override
    public void close() {
        closed = true;
        control.cancel(new LynseError.Unavailable("the tail was closed", Duration.ZERO));
    }
}
