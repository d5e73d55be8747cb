package io.lynse.engine.postings;

import org.apache.lucene.util.Accountable;
import org.apache.lucene.util.BytesRef;

/**
 * An immutable inverted index over a range of the rows of one part. A posting is a row and a value:
 * a term frequency, or a component of a sparse vector. All postings are stored in two arrays,
 * sorted by term and then by row, and take 8 bytes each. Rows are numbered from the start of the
 * range.
 */
public final class InvertedIndex implements Accountable {
    private final int firstRow;
    private final int size;
    private final TermDictionary terms;
    private final int[] starts;
    private final int[] rows;
    private final float[] values;

    InvertedIndex(
            int firstRow,
            int size,
            TermDictionary terms,
            int[] starts,
            int[] rows,
            float[] values) {
        this.firstRow = firstRow;
        this.size = size;
        this.terms = terms;
        this.starts = starts;
        this.rows = rows;
        this.values = values;
    }

    /** Returns the number that row 0 of this index has in the part. */
    public int firstRow() {
        return firstRow;
    }

    /** Returns the number of rows, including those without postings. */
    public int size() {
        return size;
    }

    public int termCount() {
        return starts.length - 1;
    }

    /** Returns the number of a term, or {@link TermDictionary#ABSENT}. */
    public int find(BytesRef term) {
        return terms.find(term);
    }

    /** Returns the position of the first posting of a term. */
    public int start(int term) {
        return starts[term];
    }

    /** Returns the position after the last posting of a term. */
    public int end(int term) {
        return starts[term + 1];
    }

    public int row(int position) {
        return rows[position];
    }

    public float value(int position) {
        return values[position];
    }

    @Override
    public long ramBytesUsed() {
        return terms.bytes() + Integer.BYTES * (starts.length + 2L * rows.length);
    }

    /**
     * Returns the first position from {@code from} up to {@code end} whose row is at least the
     * target, or {@code end}. It gallops, because the target is usually close.
     */
    int advance(int from, int end, int target) {
        int low = from;
        int high = from;
        for (int step = 1; high < end && rows[high] < target; step *= 2) {
            low = high + 1;
            high += Math.min(step, end - high);
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rows[middle] < target) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
