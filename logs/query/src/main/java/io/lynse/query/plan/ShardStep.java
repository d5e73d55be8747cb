package io.lynse.query.plan;

import io.lynse.query.aggregate.Aggregation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** What each shard does with the rows that its row-by-row commands produce. */
public sealed interface ShardStep {
    /** The pipeline reads no stream. */
    record None() implements ShardStep {}

    /** The shard returns partial states, which the coordinator merges. */
    record Aggregate(Aggregation aggregation) implements ShardStep {}

    /**
     * The shard returns pages of rows, which the coordinator merges in the same order.
     *
     * @param distinctFields if not empty, a page has only the first row for each combination of
     *     these fields; the coordinator removes the duplicates between pages
     * @param projection the only fields that the coordinator reads, or null for all fields
     */
    record Scan(RowOrder order, List<String> distinctFields, @Nullable List<String> projection)
            implements ShardStep {
        /** Returns a scan of whole rows. */
        public static Scan of(RowOrder order) {
            return new Scan(order, List.of(), null);
        }
    }
}
