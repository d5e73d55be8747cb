package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Charges the responses to one request to the query's budget, until the coordinator has merged
 * them. Large responses are admitted one at a time, and the others wait on their shards. A query
 * therefore needs room for its largest response, and not for their sum. Thread-safe.
 */
final class ReplyMemory implements AutoCloseable {
    /** All small responses together take at most this fraction of the budget. */
    private static final int SMALL_DIVISOR = 8;

    private final QueryBudget budget;
    private final long smallBytesMax;
    private final Map<String, Long> bytesByShard = new HashMap<>();
    private boolean holdsLarge;
    private boolean closed;

    ReplyMemory(QueryBudget budget, int shards) {
        this.budget = budget;
        smallBytesMax = budget.bytesMax() / SMALL_DIVISOR / Math.max(1, shards);
    }

    /**
     * Reserves the memory for a shard's response, in place of an earlier attempt's. Blocks.
     *
     * @throws QueryException if the memory is not available, or if the query has ended
     */
    synchronized void reserve(String shard, long bytes) {
        release(shard);
        boolean large = bytes > smallBytesMax;
        try {
            while (large && holdsLarge && !closed) {
                budget.checkDeadline();
                wait(ShardCalls.CHECK_INTERVAL_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw QueryBudget.cancelled();
        }
        if (closed) throw QueryBudget.cancelled();
        budget.reserve(bytes);
        bytesByShard.put(shard, bytes);
        holdsLarge |= large;
    }

    synchronized void release(String shard) {
        Long bytes = bytesByShard.remove(shard);
        if (bytes == null) return;
        budget.release(bytes);
        if (bytes <= smallBytesMax) return;
        holdsLarge = false;
        notifyAll();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Releases all responses, and refuses those that arrive later. */
    @Override
    public synchronized void close() {
        closed = true;
        List.copyOf(bytesByShard.keySet()).forEach(this::release);
    }
}
