package io.lynse.query.api;

import io.lynse.query.source.LostBlock;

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
 * @param skippedBlocks the lost blocks that the shards skipped for the same reason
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
        List<SkippedBlock> skippedBlocks,
        List<QueryHint> hints) {
    public enum Type {
        EVENTS,
        AGGREGATE,
        TIMECHART
    }

    public record SkippedBlock(String shard, LostBlock block) {}

    public QueryOutcome {
        columns = List.copyOf(columns);
        failedShards = List.copyOf(failedShards);
        skippedBlocks = List.copyOf(skippedBlocks);
        hints = List.copyOf(hints);
    }

    public boolean isPartial() {
        return !failedShards.isEmpty() || !skippedBlocks.isEmpty();
    }
}
