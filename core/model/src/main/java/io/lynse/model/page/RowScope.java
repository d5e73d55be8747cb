package io.lynse.model.page;

import io.lynse.model.filter.Condition;

import org.jspecify.annotations.Nullable;

/**
 * A set of rows.
 *
 * @param where the filter on the rows' fields, or null for no filter
 * @param isWriteCheck whether a count only checks {@code where} as the filter of a write. Its
 *     result then has no meaning.
 */
public record RowScope(@Nullable Condition where, Tombstones tombstones, boolean isWriteCheck) {
    public static final RowScope ALL = new RowScope(null, Tombstones.INCLUDE);

    public RowScope(@Nullable Condition where, Tombstones tombstones) {
        this(where, tombstones, false);
    }

    /** Whether rows with a tombstone belong to the set. */
    public enum Tombstones {
        INCLUDE,
        EXCLUDE,
        ONLY
    }
}
