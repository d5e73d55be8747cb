package io.lynse.cli.dataset;

import java.util.Arrays;
import java.util.List;

/**
 * The queries of a dataset, with their ground truth.
 *
 * @param dim length of each vector
 * @param vectors half floats, little-endian, in row-major order
 * @param texts one per query
 * @param truth ids of the nearest rows, {@link #truthDepth} per query, best first
 * @param truthDepth at least 1
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record Queries(
        int dim, byte[] vectors, List<PackageText> texts, int[] truth, int truthDepth) {

    public int count() {
        return texts.size();
    }

    /** Returns the query's vector as half-float bytes. */
    public byte[] vector(int query) {
        int width = dim * Short.BYTES;
        return Arrays.copyOfRange(vectors, query * width, (query + 1) * width);
    }

    /**
     * Returns the ids of the {@code k} nearest rows, best first, or fewer if the ground truth has
     * fewer.
     */
    public int[] nearest(int query, int k) {
        int start = query * truthDepth;
        return Arrays.copyOfRange(truth, start, start + Math.min(k, truthDepth));
    }
}
