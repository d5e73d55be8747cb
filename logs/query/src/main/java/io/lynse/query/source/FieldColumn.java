package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.ToIntFunction;

/**
 * The values of one field in one chunk. Rows with the same code have the same value, so a condition
 * or a group key can be computed once per code. Different codes may also have the same value.
 */
public interface FieldColumn {
    /** The code of a row that lacks the field. */
    int ABSENT = 0;

    /** The result of {@link #valueIds} for a value without an id. */
    long NO_ID = -1;

    /** The highest number that {@link #valueIds} accepts for a shape. */
    int SHAPES_MAX = 4095;

    /** Returns the number of codes, including {@link #ABSENT}. */
    int codeCount();

    /** Returns at least {@link #codeCount}, without reading any row. */
    default int codeLimit() {
        return codeCount();
    }

    int code(int row);

    /** Returns the code of each row of the chunk. The caller must not modify the array. */
    int[] codes();

    /**
     * Is like {@link #codes()}, but may fill and return a buffer instead of allocating an array.
     *
     * @param buffer has at least one element per row. The column does not keep it.
     */
    default int[] codes(int[] buffer) {
        return codes();
    }

    /** Returns a String, Long, Double or Boolean, or null for {@link #ABSENT}. */
    @Nullable Object value(int code);

    /**
     * Decodes all values at once. Returns null if a value is not a number, or if this column has no
     * faster way than {@link #value}.
     */
    default @Nullable ColumnNumbers numbers() {
        return null;
    }

    /**
     * Returns the id of each code other than {@link #ABSENT}, which is much cheaper than its value.
     * Codes with the same id have the same value, also in different chunks. Only integers and texts
     * with a few digits have ids.
     *
     * @param numberOfShape numbers the texts that remain without the digits, from 1 and in the same
     *     way for all chunks; returns 0 to refuse a shape
     */
    default IntToLongFunction valueIds(ToIntFunction<String> numberOfShape) {
        return _ -> NO_ID;
    }

    /** Clears the rows whose code fails the test. Each code of these rows is tested once. */
    default void retain(BitSet rows, IntPredicate acceptsCode) {
        var tested = new boolean[codeLimit()];
        var accepted = new boolean[tested.length];
        long[] words = rows.toLongArray();
        for (int word = 0; word < words.length; word++) {
            for (long rest = words[word]; rest != 0; rest &= rest - 1) {
                int code = code(word * Long.SIZE + Long.numberOfTrailingZeros(rest));
                if (!tested[code]) {
                    tested[code] = true;
                    accepted[code] = acceptsCode.test(code);
                }
                if (!accepted[code]) words[word] ^= Long.lowestOneBit(rest);
            }
        }
        rows.and(BitSet.valueOf(words));
    }
}
