package io.lynse.shard.replication;

/**
 * The result of applying an entry, which may be a rejection. The protocol caches it by write id and
 * treats it as opaque.
 */
public interface Outcome {

    /**
     * Returns whether a retry of the request receives this result. If not, the retry is treated as
     * a new request.
     */
    default boolean isCacheable() {
        return true;
    }
}
