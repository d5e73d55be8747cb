package io.lynse.query.execution;

import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Comparator;

/**
 * What a live tail needs to order the pages of different shards. A batch of one host can span two
 * shards, and the pages with its halves then arrive at about the same time, in either order.
 *
 * @param time the time of the first row, or null if there is none
 * @param hasMore whether the tail is behind this shard
 */
record TailPageStart(@Nullable Instant time, boolean hasMore) {
    static final TailPageStart NONE = new TailPageStart(null, false);

    static final Comparator<TailPageStart> OLDEST_FIRST =
            Comparator.comparing(TailPageStart::time, Comparator.nullsFirst(Instant::compareTo));

    /** Reads the start of a shard's response, or throws the QueryException that it contains. */
    static TailPageStart of(byte[] response) {
        if (response.length == 0) return NONE;
        var page = new ResultPage(ShardResponse.open(response));
        return page.hasNext() && page.next().fields().get(LogEvent.TIME) instanceof Instant time
                ? new TailPageStart(time, page.header().hasMore())
                : NONE;
    }

    /** Returns whether the page should wait for older ones. A tail that is behind never waits. */
    boolean waitsForOthers() {
        return time != null && !hasMore;
    }
}
