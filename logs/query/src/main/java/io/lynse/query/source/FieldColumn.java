package io.lynse.query.source;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * The values of one field in one chunk. Rows with the same code have the same value, so a condition
 * or a group key can be computed once per code. Different codes may also have the same value.
 */
public interface FieldColumn {
    /** The code of a row that lacks the field. */
    int ABSENT = 0;

    /** Returns the number of codes, including {@link #ABSENT}. */
    int codeCount();

    /** Returns at least {@link #codeCount}, without reading any row. */
    default int codeLimit() {
        return codeCount();
    }

    int code(int row);

    /** Returns the code of each row of the chunk. The caller must not modify the array. */
    int[] codes();

    /** Returns a String, Long, Double or Boolean, or null for {@link #ABSENT}. */
    @Nullable Object value(int code);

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
