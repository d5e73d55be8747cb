package io.lynse.model.page;

import io.lynse.model.Condition;

import org.jspecify.annotations.Nullable;

/**
 * A set of rows.
 *
 * @param where the filter on the rows' fields, or null for no filter
 */
public record RowScope(@Nullable Condition where, Tombstones tombstones) {
    public static final RowScope ALL = new RowScope(null, Tombstones.INCLUDE);

    /** Whether rows with a tombstone belong to the set. */
    public enum Tombstones {
        INCLUDE,
        EXCLUDE,
        ONLY
    }
}
