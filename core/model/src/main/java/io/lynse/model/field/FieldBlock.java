package io.lynse.model.field;

import io.lynse.memory.RequestMemory;
import io.lynse.model.row.ByteRuns;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The fields of all rows of a batch, in row order. Each row has a record: a presence byte (0 for
 * absent, 1 for present), followed by an LDBF1 object if present. An empty block means that the
 * fields of every row are absent.
 *
 * <p>Record offsets are computed once, so a row is located in constant time.
 */
public final class FieldBlock {

    public static final FieldBlock NONE = new FieldBlock(ByteBuffer.allocate(0), new int[] {0});

    private final ByteBuffer records;
    private final int[] starts; // one offset per row, followed by the end offset

    private FieldBlock(ByteBuffer records, int[] starts) {
        this.records = records;
        this.starts = starts;
    }

    /**
     * Parses a block and validates every byte.
     *
     * @param records the records, from position to limit; an empty buffer gives {@link #NONE}
     * @throws FieldFormatException if the bytes are not exactly {@code rows} records
     */
    public static FieldBlock checked(ByteBuffer records, int rows) {
        if (!records.hasRemaining()) return NONE;
        // A record takes at least one byte, so an impossible row count is rejected before any
        // allocation.
        if (rows < 0 || rows > records.remaining()) {
            throw new FieldFormatException(
                    records.remaining() + " bytes cannot hold " + rows + " records");
        }
        ByteBuffer in = records.slice().order(ByteOrder.LITTLE_ENDIAN);
        int[] starts = new int[rows + 1];
        for (int row = 0; row < rows; row++) {
            starts[row] = in.position();
            if (!in.hasRemaining()) throw new FieldFormatException("the payload ends early");
            switch (in.get()) {
                case 0 -> {}
                case 1 -> FieldReader.skipObject(in);
                default -> throw new FieldFormatException("a presence byte must be 0 or 1");
            }
        }
        starts[rows] = in.position();
        if (in.hasRemaining()) throw new FieldFormatException(in.remaining() + " bytes left over");
        return new FieldBlock(in.rewind(), starts);
    }

    /**
     * Wraps records without validating or copying them.
     *
     * @param records the records, from index 0 to the limit
     * @param starts the offset of each record, followed by the end offset
     */
    public static FieldBlock trusted(ByteBuffer records, int[] starts) {
        return new FieldBlock(records, starts);
    }

    /**
     * Encodes the given fields.
     *
     * @param fields one element per row; null if the row's fields are absent
     */
    public static FieldBlock of(List<@Nullable Fields> fields) {
        var out = new FieldWriter();
        int[] starts = new int[fields.size() + 1];
        for (int row = 0; row < fields.size(); row++) {
            starts[row] = out.size();
            Fields rowFields = fields.get(row);
            if (rowFields == null) {
                out.absent();
            } else {
                out.present(rowFields);
            }
        }
        starts[fields.size()] = out.size();
        return new FieldBlock(out.toBuffer(), starts);
    }

    /** Builds a block one row at a time. */
    public static final class Builder {

        private final FieldWriter out;
        private final int[] starts;
        private int rows;

        /**
         * Creates a builder for the given number of rows.
         *
         * @param memory the memory in which the records are allocated
         */
        public Builder(int rows, RequestMemory memory) {
            out = new FieldWriter(memory);
            memory.countHeap((rows + 1L) * Integer.BYTES);
            starts = new int[rows + 1];
        }

        public void add(Fields fields) {
            out.present(fields);
            starts[++rows] = out.size();
        }

        /** Adds a row whose fields are absent. */
        public void addAbsent() {
            out.absent();
            starts[++rows] = out.size();
        }

        /**
         * Returns the block.
         *
         * @throws IllegalStateException if fewer rows were added than declared
         */
        public FieldBlock build() {
            if (rows != starts.length - 1) {
                throw new IllegalStateException(
                        "Expected " + (starts.length - 1) + " rows, but got " + rows);
            }
            return rows == 0 ? NONE : new FieldBlock(out.toBuffer(), starts);
        }
    }

    public boolean isNone() {
        return records.limit() == 0;
    }

    /** Returns the row's fields, or null if they are absent. */
    public @Nullable Fields get(int row) {
        if (isNone() || records.get(starts[row]) == 0) return null;
        byte[] encoded = new byte[starts[row + 1] - starts[row] - 1];
        records.get(starts[row] + 1, encoded);
        return Fields.trusted(encoded);
    }

    /**
     * Returns the records of the given rows, in that order. Returns no bytes if this block is
     * {@link #NONE}.
     */
    public ByteRuns bytes(int[] rows) {
        var runs = new ByteRuns.Builder(records, rows.length);
        if (isNone()) return runs.build();
        for (int row : rows) runs.add(starts[row], starts[row + 1] - starts[row]);
        return runs.build();
    }

    /** Returns the fields of every row, with {@link Fields#EMPTY} for absent ones. */
    public List<Fields> toList(int rows) {
        var list = new ArrayList<Fields>(rows);
        for (int row = 0; row < rows; row++) {
            Fields rowFields = get(row);
            list.add(rowFields == null ? Fields.EMPTY : rowFields);
        }
        return list;
    }

    /** Returns a view of the records. */
    public ByteBuffer bytes() {
        return records.duplicate().order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FieldBlock that
                && records.equals(that.records)
                && Arrays.equals(starts, that.starts);
    }

    @Override
    public int hashCode() {
        return records.hashCode();
    }
}
