package io.lynse.engine.inverted.field;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * Describes each value at a path by one number: flags for its content, followed by 32 bits for its
 * size. Most rows have the same shape, so the index has few terms, however long the values are.
 */
public final class ValueShapes {

    /** A property of a value. */
    public enum Flag {
        IS_NULL(1),
        HAS_NULL_ELEMENT(2),
        /** The value or one of its elements is a string. */
        HAS_STRING(4);

        private final int bit;

        Flag(int bit) {
            this.bit = bit;
        }
    }

    /** Exceeds the size of every value. */
    public static final long SIZE_LIMIT = 1L << Integer.SIZE;

    private static final int FLAG_COMBINATIONS = 1 << Flag.values().length;

    private ValueShapes() {}

    /** Returns the length of an array, 0 for null, and 1 for any other value. */
    public static int size(@Nullable Object value) {
        return value == null ? 0 : value instanceof List<?> array ? array.size() : 1;
    }

    /** Returns the terms of the values with a size from {@code from} up to {@code to}. */
    public static TermRanges withSize(FieldIndex index, long from, long to) {
        TermRanges terms = TermRanges.NONE;
        for (int flags = 0; flags < FLAG_COMBINATIONS; flags++)
            terms = terms.or(index.numbers(code(flags, from), code(flags, to)));
        return terms;
    }

    public static TermRanges withFlag(FieldIndex index, Flag flag) {
        TermRanges terms = TermRanges.NONE;
        for (int flags = 0; flags < FLAG_COMBINATIONS; flags++) {
            if ((flags & flag.bit) != 0)
                terms = terms.or(index.numbers(code(flags, 0), code(flags, SIZE_LIMIT)));
        }
        return terms;
    }

    /** Returns the distinct shapes of a row's values. A path without values has the size 0. */
    static List<@Nullable Object> codes(List<@Nullable Object> values) {
        var codes = new HashSet<Long>();
        if (values.isEmpty()) codes.add(code(0, 0));
        for (Object value : values) codes.add(code(flags(value), size(value)));
        return new ArrayList<@Nullable Object>(codes);
    }

    private static int flags(@Nullable Object value) {
        if (value == null) return Flag.IS_NULL.bit;
        int flags = 0;
        for (Object element : value instanceof List<?> array ? array : List.of(value)) {
            if (element == null) flags |= Flag.HAS_NULL_ELEMENT.bit;
            if (element instanceof String) flags |= Flag.HAS_STRING.bit;
        }
        return flags;
    }

    private static long code(int flags, long size) {
        return flags * SIZE_LIMIT + size;
    }
}
