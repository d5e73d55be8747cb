package io.lynse.model;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A matrix of {@code count} vectors with {@code dimension} elements each, row-major and
 * little-endian. The value owns the buffer, which may be off-heap and must not be modified. Its
 * position and limit enclose exactly the elements.
 */
public record Vectors(int count, int dimension, ElementType encoding, ByteBuffer data) {

    public Vectors {
        if (count < 0 || dimension < 0) {
            throw new IllegalArgumentException("negative shape: " + count + " x " + dimension);
        }
        data = data.slice().order(ByteOrder.LITTLE_ENDIAN);
        long expected = (long) count * dimension * encoding.bytes();
        if (data.remaining() != expected) {
            throw new IllegalArgumentException(
                    "Expected " + expected + " bytes, got " + data.remaining());
        }
    }

    public static Vectors of(float[]... rows) {
        int dimension = rows.length == 0 ? 0 : rows[0].length;
        var data =
                ByteBuffer.allocate(rows.length * dimension * Float.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (float[] row : rows) {
            if (row.length != dimension) {
                throw new IllegalArgumentException(
                        "all vectors in a batch must have the same dimension");
            }
            for (float element : row) data.putFloat(element);
        }
        return new Vectors(rows.length, dimension, ElementType.FLOAT32, data.flip());
    }

    /** Returns the size of one row in bytes. */
    public int rowBytes() {
        return dimension * encoding.bytes();
    }

    /** Returns the elements of one row in their stored encoding. */
    public ByteBuffer rowData(int row) {
        return data.slice(row * rowBytes(), rowBytes()).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the elements of the given rows in their stored encoding, in that order. */
    public ByteRuns bytes(int[] rows) {
        var runs = new ByteRuns.Builder(data, rows.length);
        for (int row : rows) runs.add(row * rowBytes(), rowBytes());
        return runs.build();
    }

    /** Returns one row, widened to float32. */
    public float[] row(int row) {
        var elements = new float[dimension];
        copyRow(row, elements);
        return elements;
    }

    /** Writes one row, widened to float32, to the start of {@code target}. */
    public void copyRow(int row, float[] target) {
        int from = row * rowBytes();
        switch (encoding) {
            case FLOAT32 ->
                    data.slice(from, rowBytes())
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .asFloatBuffer()
                            .get(target, 0, dimension);
            case FLOAT16 -> {
                for (int i = 0; i < dimension; i++) {
                    target[i] = Float.float16ToFloat(data.getShort(from + i * Short.BYTES));
                }
            }
        }
    }

    /**
     * Returns the first row that has a NaN or infinite element, or -1 if all elements are finite.
     */
    public int firstNonFiniteRow() {
        for (int row = 0; row < count; row++) {
            int from = row * rowBytes();
            for (int i = 0; i < dimension; i++) {
                // All exponent bits set: NaN or infinite.
                boolean finite =
                        switch (encoding) {
                            case FLOAT32 ->
                                    (data.getInt(from + i * Float.BYTES) & 0x7F80_0000)
                                            != 0x7F80_0000;
                            case FLOAT16 ->
                                    (data.getShort(from + i * Short.BYTES) & 0x7C00) != 0x7C00;
                        };
                if (!finite) return row;
            }
        }
        return -1;
    }
}
