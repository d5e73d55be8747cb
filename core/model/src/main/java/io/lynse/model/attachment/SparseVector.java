package io.lynse.model.attachment;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * An immutable sparse vector with distinct ascending indices and finite values. Only {@link
 * #keepingZeros} creates one with values of 0.
 */
public final class SparseVector {
    /** The largest index. Indices are unsigned 32-bit integers. */
    public static final long INDEX_MAX = 0xFFFF_FFFFL;

    public static final SparseVector EMPTY = new SparseVector(new int[0], new float[0]);
    private final int[] indices;
    private final float[] values;

    SparseVector(int[] indices, float[] values) {
        this.indices = indices;
        this.values = values;
    }

    /**
     * Sorts the components by index, adds up those with the same index, and drops zeros.
     *
     * @throws IllegalArgumentException if the lengths differ, an index is out of range, or a value
     *     or sum is not finite
     */
    public static SparseVector of(long[] indices, float[] values) {
        return of(indices, values, /* keepZeros= */ false);
    }

    /** Like {@link #of}, but keeps components of 0. Named sparse vectors are stored with them. */
    public static SparseVector keepingZeros(long[] indices, float[] values) {
        return of(indices, values, /* keepZeros= */ true);
    }

    private static SparseVector of(long[] indices, float[] values, boolean keepZeros) {
        if (indices.length != values.length) {
            throw new IllegalArgumentException(
                    "sparse indices length must match values length: "
                            + indices.length
                            + " and "
                            + values.length);
        }
        // Each key has the index in its high bits and the position in its low 31 bits.
        var order = new long[indices.length];
        for (int i = 0; i < order.length; i++) {
            if (indices[i] < 0 || indices[i] > INDEX_MAX) {
                throw new IllegalArgumentException(
                        "a sparse index must be between 0 and "
                                + INDEX_MAX
                                + ", got "
                                + indices[i]);
            }
            order[i] = indices[i] << 31 | i;
        }
        Arrays.sort(order);
        var keptIndices = new int[order.length];
        var keptValues = new float[order.length];
        int kept = 0;
        int next = 0;
        while (next < order.length) {
            long index = order[next] >>> 31;
            float sum = 0;
            while (next < order.length && order[next] >>> 31 == index) {
                sum += values[(int) (order[next++] & Integer.MAX_VALUE)];
            }
            if (!Float.isFinite(sum))
                throw new IllegalArgumentException("sparse values must be finite");
            if (sum == 0 && !keepZeros) continue;
            keptIndices[kept] = (int) index;
            keptValues[kept++] = sum;
        }
        return new SparseVector(Arrays.copyOf(keptIndices, kept), Arrays.copyOf(keptValues, kept));
    }

    public int size() {
        return indices.length;
    }

    public long index(int component) {
        return Integer.toUnsignedLong(indices[component]);
    }

    public float value(int component) {
        return values[component];
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SparseVector that
                && Arrays.equals(indices, that.indices)
                && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(indices) + Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return "SparseVector[" + size() + " components]";
    }
}
