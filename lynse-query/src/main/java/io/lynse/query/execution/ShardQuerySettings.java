package io.lynse.query.execution;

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

    /** Returns the settings for this machine. The cache gets at most an eighth of the heap. */
    public static ShardQuerySettings defaults(long cacheBytesMax) {
        Runtime runtime = Runtime.getRuntime();
        long eighthOfHeap = runtime.maxMemory() / 8;
        return new ShardQuerySettings(
                runtime.availableProcessors(),
                256,
                eighthOfHeap,
                Math.min(cacheBytesMax, eighthOfHeap));
    }
}
