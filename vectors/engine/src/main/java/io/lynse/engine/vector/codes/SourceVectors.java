package io.lynse.engine.vector.codes;

import java.io.IOException;
import java.util.SplittableRandom;

/**
 * The full-precision vectors that codes are built from and re-ranked with. Not thread-safe.
 *
 * @param size the number of rows
 */
public record SourceVectors(int size, int dimension, RowVectorReader reader) {

    private static final long SAMPLE_SEED = 0x5EED;

    /** Reads one vector. The array is valid until the next call, and must not be modified. */
    @FunctionalInterface
    public interface RowVectorReader {
        float[] vector(int row) throws IOException;
    }

    public float[] vector(int row) throws IOException {
        return reader.vector(row);
    }

    /** Returns at most {@code count} distinct rows in ascending order, the same on every call. */
    public int[] sample(int count) {
        var rows = new int[Math.min(count, size)];
        var random = new SplittableRandom(SAMPLE_SEED);
        for (int i = 0; i < rows.length; i++) {
            // One random row per stratum. A fixed stride would miss periodic data.
            rows[i] =
                    random.nextInt(
                            (int) ((long) size * i / rows.length),
                            (int) ((long) size * (i + 1) / rows.length));
        }
        return rows;
    }
}
