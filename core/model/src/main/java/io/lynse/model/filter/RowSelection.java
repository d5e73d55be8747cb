package io.lynse.model.filter;

import io.lynse.model.row.Ids;

/** Which rows a read returns, and in which order. */
public sealed interface RowSelection {

    /** The rows with these ids, in this order. */
    record ById(Ids ids) implements RowSelection {}

    /** The first {@code n} rows in insertion order, including rows with a tombstone. */
    record Head(int n) implements RowSelection {}

    /** The last {@code n} rows, in ascending insertion order, including rows with a tombstone. */
    record Tail(int n) implements RowSelection {}

    /** All rows with a tombstone, in insertion order. */
    record Deleted() implements RowSelection {}

    /**
     * All rows whose fields match a condition, in insertion order, including rows with a tombstone.
     */
    record Where(Condition condition) implements RowSelection {}
}
