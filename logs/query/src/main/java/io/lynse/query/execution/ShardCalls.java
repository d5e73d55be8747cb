package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome.SkippedBlock;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.StoreRetry;
import io.lynse.query.codec.ValueInput;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Calls the shards for one query, and records the shards and blocks that a partial result omits.
 * Not thread-safe.
 */
final class ShardCalls {
    /** A wait for a shard notices the end of its query within this time. */
    static final long CHECK_INTERVAL_MILLIS = 50;

    /** Retries end this long before the deadline, so that the error is that of the store. */
    private static final long RETRY_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<List<QueryShard>> current;
    private List<QueryShard> shards;
    private final boolean allowPartial;
    private final QueryBudget budget;
    private final Deadline deadline;
    private final Set<String> failed = new TreeSet<>();
    private final List<SkippedBlock> skippedBlocks = new ArrayList<>();

    /** Counts down when a call of the last round ends, also if the round has failed. */
    private CountDownLatch running = new CountDownLatch(0);

    /** The response of a shard, or the exception that the call threw. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reply(QueryShard shard, byte[] response, @Nullable Throwable failure) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record EncodedRequest(byte[] bytes, long minTimeNanos) {}

    /** Creates calls for small responses, which must succeed while queries use all memory. */
    ShardCalls(Supplier<List<QueryShard>> current, boolean allowPartial, Deadline deadline) {
        this(current, allowPartial, new QueryBudget(MemoryBudget.unlimited(), deadline));
    }

    /**
     * @param current returns the shards. A later list can have more shards at its end.
     */
    ShardCalls(Supplier<List<QueryShard>> current, boolean allowPartial, QueryBudget budget) {
        this.current = current;
        this.shards = current.get();
        this.allowPartial = allowPartial;
        this.budget = budget;
        deadline = budget.deadline();
    }

    /** Returns the shards of the last round, or the initial ones. */
    List<QueryShard> shards() {
        return shards;
    }

    List<String> failedShards() {
        return List.copyOf(failed);
    }

    List<SkippedBlock> skippedBlocks() {
        return List.copyOf(skippedBlocks);
    }

    private Set<Long> blocksSkippedBy(QueryShard shard) {
        return skippedBlocks.stream()
                .filter(each -> each.shard().equals(shard.name()))
                .map(each -> each.block().firstSequence())
                .collect(Collectors.toSet());
    }

    private EncodedRequest encode(ShardRequest request, Set<Long> skipped) {
        return new EncodedRequest(
                new PartialRequest(request, allowPartial ? skipped : null).encode(),
                request.minTimeNanos());
    }

    /**
     * Sends a request to all shards in parallel. The consumer gets each response on the calling
     * thread, as it arrives. It gets nothing for a shard that has no streams or is skipped.
     */
    void callAll(ShardRequest request, BiConsumer<QueryShard, ValueInput> consumer) {
        EncodedRequest encoded = encode(request, Set.of());
        callCurrent(_ -> true, _ -> encoded, _ -> {}, consumer);
    }

    /**
     * Is like {@link #callAll}, with a request of its own for each of some shards.
     *
     * @param unsupported is thrown if a shard of an older release does not know the request
     */
    void callEach(
            Predicate<QueryShard> isTarget,
            Function<QueryShard, ShardRequest> requests,
            QueryException unsupported,
            BiConsumer<QueryShard, ValueInput> consumer) {
        awaitLastRound();
        callCurrent(
                isTarget,
                shard -> encode(requests.apply(shard), blocksSkippedBy(shard)),
                reply -> {
                    if (reply.failure instanceof LynseException cause
                            && cause.error() instanceof LynseError.InvalidArgument)
                        throw unsupported;
                },
                consumer);
    }

    private void callCurrent(
            Predicate<QueryShard> isTarget,
            Function<QueryShard, EncodedRequest> requests,
            Consumer<Reply> check,
            BiConsumer<QueryShard, ValueInput> consumer) {
        QueryShard.inRounds(
                () -> shards = current.get(),
                round -> call(round.stream().filter(isTarget).toList(), requests, check, consumer));
    }

    private void call(
            List<QueryShard> shards,
            Function<QueryShard, EncodedRequest> requests,
            Consumer<Reply> check,
            BiConsumer<QueryShard, ValueInput> consumer) {
        var round = new CountDownLatch(shards.size());
        running = round;
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(shards.size() + 1);
        try (var memory = new ReplyMemory(budget, shards.size())) {
            QueryWork.releaseCore();
            for (QueryShard shard : shards) {
                EncodedRequest encoded = requests.apply(shard);
                Runnable call =
                        () -> {
                            try {
                                replies.add(send(shard, encoded, memory));
                            } finally {
                                round.countDown();
                            }
                        };
                if (shards.size() == 1) call.run();
                else Thread.ofVirtual().name("lynse-query-call").start(call);
            }
            for (int left = shards.size(); left > 0; left--)
                memory.release(consumeNext(replies, check, consumer));
        }
    }

    /** Waits for the calls that a failed round has left running, so that retries do not pile up. */
    private void awaitLastRound() {
        QueryWork.releaseCore();
        try {
            while (!running.await(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS))
                budget.checkDeadline();
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw QueryBudget.cancelled();
        }
    }

    /** Returns the name of the shard. The response is unreachable afterwards. */
    private String consumeNext(
            BlockingQueue<Reply> replies,
            Consumer<Reply> check,
            BiConsumer<QueryShard, ValueInput> consumer) {
        Reply reply = take(replies);
        check.accept(reply);
        ValueInput content = open(reply);
        if (content != null) consumer.accept(reply.shard, content);
        return reply.shard.name();
    }

    /** Asks a shard that has returned rows for more. Returns null if the shard is skipped. */
    @Nullable ValueInput callAgain(QueryShard shard, ShardRequest request) {
        Reply reply;
        try (var memory = new ReplyMemory(budget, 1)) {
            QueryWork.releaseCore();
            reply = send(shard, encode(request, blocksSkippedBy(shard)), memory);
        }
        if (reply.failure != null || reply.response.length > 0) return open(reply);
        var gone =
                new LynseError.Unavailable(
                        "its streams disappeared during the query", Duration.ZERO);
        return open(new Reply(shard, reply.response, new LynseException(gone)));
    }

    /** Repeats the request while the object store fails. */
    private Reply send(QueryShard shard, EncodedRequest request, ReplyMemory memory) {
        Reply reply = sendOnce(shard, request, memory, deadline);
        if (!StoreRetry.isRetryable(reply.failure)) return reply;
        long remaining = deadline.remainingNanos();
        // A partial query needs time to finish without this shard.
        long margin = allowPartial ? remaining / 2 : Math.min(remaining / 4, RETRY_MARGIN_NANOS);
        Deadline end = deadline.atMost(Duration.ofNanos(remaining - margin));
        var retry = new StoreRetry(end);
        while (StoreRetry.isRetryable(reply.failure) && retry.backOff() && !memory.isClosed()) {
            Reply next = sendOnce(shard, request, memory, end);
            boolean hasFailed =
                    next.failure instanceof LynseException
                            || ShardResponse.isFailure(next.response);
            // The deadline of a remote shard can pass slightly earlier than this one.
            if (hasFailed && end.remainingMillis() < CHECK_INTERVAL_MILLIS) break;
            reply = next;
        }
        return reply;
    }

    private static Reply sendOnce(
            QueryShard shard, EncodedRequest request, ReplyMemory memory, Deadline deadline) {
        try {
            return new Reply(
                    shard,
                    shard.readingSince(request.minTimeNanos)
                            .execute(
                                    request.bytes,
                                    bytes -> memory.reserve(shard.name(), bytes),
                                    deadline),
                    null);
        } catch (RuntimeException | Error failure) {
            return new Reply(shard, new byte[0], failure);
        }
    }

    private Reply take(BlockingQueue<Reply> replies) {
        try {
            Reply reply = replies.poll();
            while (reply == null) {
                budget.checkDeadline();
                QueryWork.releaseCore();
                reply = replies.poll(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            }
            return reply;
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw QueryBudget.cancelled();
        }
    }

    private @Nullable ValueInput open(Reply reply) {
        if (reply.failure == null) {
            if (reply.response.length == 0) return null;
            return ShardResponse.open(
                    reply.response,
                    block -> skippedBlocks.add(new SkippedBlock(reply.shard.name(), block)));
        }
        if (reply.failure instanceof Error error) throw error;
        if (!(reply.failure instanceof LynseException cause))
            throw (RuntimeException) reply.failure;
        if (deadline.control().isCancelled() && StoreRetry.isRetryable(cause))
            budget.checkDeadline();
        QueryException failure = translate(reply.shard, cause);
        if (!allowPartial || failure.code() != QueryException.Code.SHARDS_UNAVAILABLE)
            throw failure;
        failed.add(reply.shard.name());
        return null;
    }

    private static QueryException translate(QueryShard shard, LynseException failure) {
        return switch (failure.error()) {
            case LynseError.DeadlineExceeded _ -> QueryBudget.timeout();
            case LynseError.Overloaded overloaded ->
                    new QueryException(
                            QueryException.Code.TOO_MANY_REQUESTS,
                            "Shard " + shard.name() + " is overloaded: " + overloaded.message(),
                            "Retry later.");
            default ->
                    new QueryException(
                            QueryException.Code.SHARDS_UNAVAILABLE,
                            "Shard " + shard.name() + " cannot be read: " + failure.getMessage(),
                            "Retry later, or set allow_partial to query the remaining data.",
                            failure.error().code());
        };
    }
}
