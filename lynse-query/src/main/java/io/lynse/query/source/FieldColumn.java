package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

/**
 * The values of one field in one chunk. Rows with the same code have the same value, so a condition
 * or a group key can be computed once per code. Different codes may also have the same value.
 */
public interface FieldColumn {
    /** The code of a row that lacks the field. */
    int ABSENT = 0;

    /** Returns the number of codes, including {@link #ABSENT}. */
    int codeCount();

    int code(int row);

    /** Returns the code of each row of the chunk. The caller must not modify the array. */
    int[] codes();

    /** Returns a String, Long, Double or Boolean, or null for {@link #ABSENT}. */
    @Nullable Object value(int code);
}
