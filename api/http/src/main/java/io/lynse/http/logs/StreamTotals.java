package io.lynse.http.logs;

import io.lynse.query.api.LogQueries.ShardStreams;
import io.lynse.query.source.StreamSummary;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;

/**
 * The size of all streams, summed over the shard groups. Each event is counted once, regardless of
 * its replicas.
 *
 * @param names the streams in alphabetical order
 * @param oldestEvent the earliest event time, or null if there are no events
 */
record StreamTotals(
        List<String> names,
        long events,
        long bufferedEvents,
        long storedBytes,
        long segments,
        @Nullable Instant oldestEvent) {

    static StreamTotals of(List<ShardStreams> shards) {
        List<StreamSummary> all =
                shards.stream().flatMap(shard -> shard.streams().stream()).toList();
        return new StreamTotals(
                all.stream().map(StreamSummary::name).distinct().sorted().toList(),
                all.stream().mapToLong(StreamSummary::events).sum(),
                all.stream().mapToLong(StreamSummary::bufferedEvents).sum(),
                all.stream().mapToLong(StreamSummary::storedBytes).sum(),
                all.stream().mapToLong(StreamSummary::segments).sum(),
                all.stream()
                        .filter(stream -> stream.events() > 0)
                        .map(stream -> TimeBound.instant(stream.minTimeNanos()))
                        .min(Instant::compareTo)
                        .orElse(null));
    }
}
