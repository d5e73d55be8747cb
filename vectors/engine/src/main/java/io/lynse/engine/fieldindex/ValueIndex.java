package io.lynse.engine.fieldindex;

import org.apache.lucene.util.Accountable;

/**
 * The distinct values of a {@link ValueIndexKey} in one segment, and the rows of each value. Unlike
 * a {@link FieldIndex}, it has the exact values, so a read can return them. Immutable.
 */
public final class ValueIndex implements Accountable {
    private final Object[] values;
    private final int[] rows;
    private final int[] rowStarts;
    private final long valueBytes;

    /**
     * @param rowStarts the offset of each value's rows in {@code rows}, followed by the total
     *     length
     */
    ValueIndex(Object[] values, int[] rows, int[] rowStarts, long valueBytes) {
        this.values = values;
        this.rows = rows;
        this.rowStarts = rowStarts;
        this.valueBytes = valueBytes;
    }

    public int valueCount() {
        return values.length;
    }

    /** Returns a value. The values of an index for ordering are ascending. */
    public Object value(int position) {
        return values[position];
    }

    public int rowCount(int position) {
        return rowStarts[position + 1] - rowStarts[position];
    }

    /** Returns the n-th row of a value. The rows of one value are ascending. */
    public int row(int position, int n) {
        return rows[rowStarts[position] + n];
    }

    @Override
    public long ramBytesUsed() {
        return valueBytes + Integer.BYTES * ((long) rows.length + rowStarts.length);
    }
}
