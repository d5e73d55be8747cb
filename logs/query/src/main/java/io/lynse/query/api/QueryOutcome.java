package io.lynse.query.api;

import java.util.List;

/**
 * Describes a completed query.
 *
 * @param columns the columns in query order; empty for {@link Type#EVENTS}
 * @param total the number of rows before the offset and the limit
 * @param scanned the number of events in the queried streams and time range that the shards
 *     considered
 * @param approximate whether a distinct count or a percentile is an estimate
 * @param failedShards the shards that were skipped, because the query allows partial results
 * @param hints empty unless the query asked for hints
 */
public record QueryOutcome(
        Type type,
        List<String> columns,
        long total,
        long scanned,
        boolean approximate,
        int shardCount,
        List<String> failedShards,
        List<QueryHint> hints) {
    public enum Type {
        EVENTS,
        AGGREGATE,
        TIMECHART
    }

    public QueryOutcome {
        columns = List.copyOf(columns);
        failedShards = List.copyOf(failedShards);
        hints = List.copyOf(hints);
    }
}
