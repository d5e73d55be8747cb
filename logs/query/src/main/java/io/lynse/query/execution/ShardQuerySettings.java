package io.lynse.query.execution;

import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

/**
 * The resources of the log queries that one process runs for its replicas.
 *
 * @param threads the number of threads that read events
 * @param queuedRequestsMax the number of requests that may wait or run at one time
 * @param memoryBytesMax the memory for the groups and rows of all running requests
 * @param cacheBytesMax the size of the result cache; 0 disables the cache
 */
public record ShardQuerySettings(
        int threads, int queuedRequestsMax, long memoryBytesMax, long cacheBytesMax) {
    public ShardQuerySettings {
        if (threads < 1 || queuedRequestsMax < 1 || memoryBytesMax < 1 || cacheBytesMax < 0)
            throw new IllegalArgumentException(
                    "query threads, queue length and memory must be positive, and the cache size"
                            + " must not be negative");
    }

    /** Returns the settings for this machine. */
    public static ShardQuerySettings defaults(long cacheBytesMax) {
        return new ShardQuerySettings(
                Runtime.getRuntime().availableProcessors(),
                256,
                MemoryPlan.ofThisProcess().bytesMax(MemoryUse.SHARD_QUERIES),
                cacheBytesMax);
    }

    /** Creates the budget of the requests in the memory pool of the process. */
    MemoryBudget newMemoryBudget() {
        return new MemoryBudget(
                "of log queries",
                MemoryPool.ofThisProcess().open(MemoryUse.SHARD_QUERIES, memoryBytesMax));
    }
}
