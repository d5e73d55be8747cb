package io.lynse.engine.fieldindex;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * An inverted index of one field in one segment: the sorted {@linkplain TermType terms}, and the
 * rows of each term. The rows of a range of terms are adjacent, so counting them takes constant
 * time. The index takes 4 bytes per value, and 8 bytes plus the term per distinct value.
 *
 * <p>Term 0 is always null. Its rows are not listed, because they are the rows without another
 * term. Immutable.
 */
public final class FieldIndex implements Accountable {

    private final int rowCount;
    private final byte[] terms;
    private final int[] termStarts;
    private final int[] rows;
    private final int[] rowStarts;
    private final boolean hasWholeDoubles;
    // The terms before this one describe whole values. The others describe array elements.
    private final int firstElementTerm;

    /**
     * @param termStarts the offset of each term in {@code terms}, followed by the total length
     * @param rowStarts the offset of each term's rows in {@code rows}, followed by the total length
     */
    FieldIndex(
            int rowCount,
            byte[] terms,
            int[] termStarts,
            int[] rows,
            int[] rowStarts,
            boolean hasWholeDoubles) {
        this.rowCount = rowCount;
        this.terms = terms;
        this.termStarts = termStarts;
        this.rows = rows;
        this.rowStarts = rowStarts;
        this.hasWholeDoubles = hasWholeDoubles;
        firstElementTerm = start(TermType.BOOLEAN_ELEMENT);
    }

    /** Returns whether a value such as 5.0 was indexed, which has the term of the integer 5. */
    public boolean hasWholeDoubles() {
        return hasWholeDoubles;
    }

    /** Returns all terms of a type. */
    public TermRanges all(TermType type) {
        return TermRanges.of(start(type), end(type));
    }

    /** Returns the terms of all values other than null. */
    public TermRanges notNull() {
        return TermRanges.of(1, firstElementTerm);
    }

    /** Returns the term of a value, if the index has it. */
    public TermRanges equalTo(TermType type, Object value) {
        BytesRefBuilder term = term(type, value);
        int position = search(term, term.length(), false);
        boolean found = position < termCount() && compare(position, term, Integer.MAX_VALUE) == 0;
        return found ? TermRanges.of(position, position + 1) : TermRanges.NONE;
    }

    /** Returns the terms of a type that sort before a value's term. */
    public TermRanges below(TermType type, Object value) {
        return TermRanges.of(start(type), search(term(type, value), Integer.MAX_VALUE, false));
    }

    /** Returns the terms of a type that sort after a value's term. */
    public TermRanges above(TermType type, Object value) {
        return TermRanges.of(search(term(type, value), Integer.MAX_VALUE, true), end(type));
    }

    /** Returns the number of rows with these terms. An array counts once per matching element. */
    public long count(TermRanges selected) {
        long count = includesNull(selected) ? rowCount - rowStarts[firstElementTerm] : 0;
        for (int range = 0; range < selected.rangeCount(); range++) {
            count += rowStarts[selected.to(range)] - rowStarts[selected.from(range)];
        }
        return count;
    }

    /** Returns the rows with any of these terms, which are all of values or all of elements. */
    public FixedBitSet rows(TermRanges selected) {
        var result = new FixedBitSet(rowCount);
        boolean inverted =
                includesNull(selected)
                        || (count(selected) > rowCount / 2
                                && selected.from(0) < firstElementTerm
                                && rowStarts[firstElementTerm] == rowCount);
        TermRanges listed = inverted ? notNull().andNot(selected) : selected;
        for (int range = 0; range < listed.rangeCount(); range++) {
            int end = rowStarts[listed.to(range)];
            for (int i = rowStarts[listed.from(range)]; i < end; i++) result.set(rows[i]);
        }
        if (inverted) result.flip(0, rowCount);
        return result;
    }

    @Override
    public long ramBytesUsed() {
        return terms.length + Integer.BYTES * (2L * termStarts.length + rows.length);
    }

    private static boolean includesNull(TermRanges selected) {
        return !selected.isEmpty() && selected.from(0) == 0;
    }

    private int termCount() {
        return termStarts.length - 1;
    }

    private int start(TermType type) {
        return search(term(type, null), 1, false);
    }

    private int end(TermType type) {
        return search(term(type, null), 1, true);
    }

    private static BytesRefBuilder term(TermType type, @Nullable Object value) {
        var term = new BytesRefBuilder();
        type.encode(value, term);
        return term;
    }

    /**
     * Returns the first term that is at least the target, or greater if {@code skipEqual} is set.
     *
     * @param prefixBytes how many bytes of each term to compare
     */
    private int search(BytesRefBuilder target, int prefixBytes, boolean skipEqual) {
        int low = 0;
        int high = termCount();
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = compare(middle, target, prefixBytes);
            if (order < 0 || (order == 0 && skipEqual)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compare(int term, BytesRefBuilder target, int prefixBytes) {
        int from = termStarts[term];
        int length = Math.min(termStarts[term + 1] - from, prefixBytes);
        return Arrays.compareUnsigned(
                terms, from, from + length, target.bytes(), 0, target.length());
    }
}
