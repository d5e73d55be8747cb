package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

/**
 * The values of a column that has only numbers, without boxing. A code is one of the {@link
 * FieldColumn}, other than {@link FieldColumn#ABSENT}.
 */
public final class ColumnNumbers {
    private final long[] bits;
    private final boolean @Nullable [] doubles;

    /**
     * Takes ownership of two arrays whose index is the code minus 1.
     *
     * @param bits each integer, or the bits of each double
     * @param doubles whether each value is a double, or null if all values are integers
     */
    public ColumnNumbers(long[] bits, boolean @Nullable [] doubles) {
        this.bits = bits;
        this.doubles = doubles;
    }

    /**
     * Returns the values from code 1, or null if any is a double. The caller must not modify them.
     */
    public long @Nullable [] integers() {
        return doubles == null ? bits : null;
    }

    public boolean isDouble(int code) {
        return doubles != null && doubles[code - 1];
    }

    /** Returns a value that is not a double. */
    public long longValue(int code) {
        return bits[code - 1];
    }

    /** Returns a value that is a double. */
    public double doubleValue(int code) {
        return Double.longBitsToDouble(bits[code - 1]);
    }
}
