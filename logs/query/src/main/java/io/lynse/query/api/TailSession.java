package io.lynse.query.api;

import io.lynse.model.request.Deadline;

import java.time.Duration;

/**
 * A live query. It delivers each matching event once, also across failovers. One thread uses a
 * session.
 */
public interface TailSession extends AutoCloseable {
    /** Delivers the newest stored matches, oldest first. Call this once, before {@link #poll}. */
    void catchUp(RowSink sink, Deadline deadline);

    /**
     * Delivers the matches that have arrived since the last call. If there are none, waits for at
     * most {@code wait}. An unreachable shard is retried by later calls, and causes
     * SHARDS_UNAVAILABLE only after a long outage.
     *
     * @return false if the query has ended, because its {@code head} command has all its rows
     */
    boolean poll(RowSink sink, Duration wait);

    @Override
    void close();
}
