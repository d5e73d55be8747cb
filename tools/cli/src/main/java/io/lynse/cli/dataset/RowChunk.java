package io.lynse.cli.dataset;

import java.util.List;

/**
 * Consecutive rows of a dataset.
 *
 * @param firstId id of the first row; the other ids are consecutive
 * @param vectors half floats, little-endian, in row-major order, as stored in the file
 * @param texts one per row
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record RowChunk(int firstId, byte[] vectors, List<PackageText> texts) {

    public int rows() {
        return texts.size();
    }
}
