package io.lynse.model.copy;

import io.lynse.model.collection.CollectionStats;

import java.util.List;

/**
 * The ids that a collection has ever used, including those of compacted rows. A new generation
 * inherits them, so that no generated id repeats an earlier one.
 *
 * @param maxId see {@link CollectionStats#maxId}
 * @param holdsTextIds whether a string id was ever stored
 */
public record UsedIds(long maxId, boolean holdsTextIds) {
    public static final UsedIds NONE = new UsedIds(-1, false);

    public UsedIds {
        if (maxId < -1) throw new IllegalArgumentException("max_id must be at least -1: " + maxId);
    }

    /** Returns the ids that all parts of one generation have used together. */
    public static UsedIds of(List<CollectionStats> parts) {
        long largest = parts.stream().mapToLong(CollectionStats::largestIntId).max().orElse(-1);
        long rowsEver = parts.stream().mapToLong(CollectionStats::rowsEver).sum();
        return new UsedIds(
                Math.max(largest, rowsEver - 1),
                parts.stream().anyMatch(CollectionStats::holdsTextIds));
    }
}
