package io.lynse.query.execution;

/**
 * The counters of a {@link ShardQueryExecutor}. The first five count since the process started.
 *
 * @param rejectedRequests the requests that found the queue full
 * @param memoryBytes the memory that the running requests have reserved
 */
public record ShardQueryStats(
        long requests,
        long rejectedRequests,
        long scannedEvents,
        long cacheHits,
        long cacheMisses,
        long cacheBytes,
        long memoryBytes,
        int activeRequests) {}
