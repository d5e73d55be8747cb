package io.lynse.model.row;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;

/**
 * A matrix of {@code count} vectors with {@code dimension} elements each, row-major and
 * little-endian. The value owns the buffer, which may be off-heap and must not be modified. Its
 * position and limit enclose exactly the elements.
 */
public record Vectors(int count, int dimension, ElementType encoding, ByteBuffer data) {

    private static final int BLOCK_WORDS = 512;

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
        if (!hasNonFinite(data)) return -1;
        int row = 0;
        while (!hasNonFinite(rowData(row))) row++;
        return row;
    }

    /**
     * Tests eight bytes at a time, without branches. An element is not finite if all its exponent
     * bits are set, and only then does adding one to the exponent carry into the sign bit.
     */
    private boolean hasNonFinite(ByteBuffer elements) {
        long exponents =
                switch (encoding) {
                    case FLOAT32 -> 0x7F80_0000_7F80_0000L;
                    case FLOAT16 -> 0x7C00_7C00_7C00_7C00L;
                };
        long ones = exponents & ~(exponents << 1);
        long signs = exponents + ones;
        LongBuffer words = elements.asLongBuffer();
        long[] block = new long[Math.min(words.remaining(), BLOCK_WORDS)];
        long sums = 0;
        while (words.hasRemaining()) {
            int length = Math.min(block.length, words.remaining());
            words.get(block, 0, length);
            sums |= orOfSums(block, length, exponents, ones);
        }
        long tail = 0;
        for (int at = elements.limit() & -Long.BYTES; at < elements.limit(); at++) {
            tail |= Byte.toUnsignedLong(elements.get(at)) << (at % Long.BYTES * Byte.SIZE);
        }
        return ((sums | ((tail & exponents) + ones)) & signs) != 0;
    }

    private static long orOfSums(long[] words, int length, long mask, long addend) {
        long sums = 0;
        for (int i = 0; i < length; i++) sums |= (words[i] & mask) + addend;
        return sums;
    }
}
