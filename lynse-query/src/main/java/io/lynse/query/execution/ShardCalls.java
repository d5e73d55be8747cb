package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Calls the shards for one query, and records the ones that a partial result omits. Not
 * thread-safe.
 */
final class ShardCalls {
    private final List<QueryShard> shards;
    private final boolean allowPartial;
    private final Deadline deadline;
    private final Set<String> failed = new TreeSet<>();

    /** The response of a shard, or the exception that the call threw. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reply(QueryShard shard, byte[] response, @Nullable Throwable failure) {}

    ShardCalls(List<QueryShard> shards, boolean allowPartial, Deadline deadline) {
        this.shards = shards;
        this.allowPartial = allowPartial;
        this.deadline = deadline;
    }

    List<QueryShard> shards() {
        return shards;
    }

    List<String> failedShards() {
        return List.copyOf(failed);
    }

    /**
     * Sends a request to all shards in parallel. The consumer gets each response on the calling
     * thread, as it arrives. It gets nothing for a shard that has no streams or is skipped.
     */
    void callAll(ShardRequest request, BiConsumer<QueryShard, ValueInput> consumer) {
        byte[] encoded = request.encode();
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(shards.size() + 1);
        for (QueryShard shard : shards) {
            if (shards.size() == 1) replies.add(send(shard, encoded));
            else
                Thread.ofVirtual()
                        .name("lynse-query-call")
                        .start(() -> replies.add(send(shard, encoded)));
        }
        for (int left = shards.size(); left > 0; left--) {
            Reply reply = take(replies);
            ValueInput content = open(reply);
            if (content != null) consumer.accept(reply.shard, content);
        }
    }

    /** Asks a shard that has returned rows for more. Returns null if the shard is skipped. */
    @Nullable ValueInput callAgain(QueryShard shard, ShardRequest request) {
        Reply reply = send(shard, request.encode());
        if (reply.failure != null || reply.response.length > 0) return open(reply);
        var gone =
                new LynseError.Unavailable(
                        "its streams disappeared during the query", Duration.ZERO);
        return open(new Reply(shard, reply.response, new LynseException(gone)));
    }

    private Reply send(QueryShard shard, byte[] request) {
        try {
            return new Reply(shard, shard.execute(request, deadline), null);
        } catch (RuntimeException | Error failure) {
            return new Reply(shard, new byte[0], failure);
        }
    }

    private Reply take(BlockingQueue<Reply> replies) {
        try {
            Reply reply = replies.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            if (reply == null) throw QueryBudget.timeout();
            return reply;
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            throw new QueryException(
                    QueryException.Code.QUERY_TIMEOUT, "The query was cancelled.", null);
        }
    }

    private @Nullable ValueInput open(Reply reply) {
        if (reply.failure == null)
            return reply.response.length == 0 ? null : ShardResponse.open(reply.response);
        if (reply.failure instanceof Error error) throw error;
        if (!(reply.failure instanceof LynseException cause))
            throw (RuntimeException) reply.failure;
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
                            "Retry later, or set allow_partial to query the other shards.");
        };
    }
}
