package io.lynse.shard.database;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.row.ElementType;

import java.util.List;

/**
 * The size limits of a collection. A limit of 0 means unlimited.
 *
 * @param vectorsMax the maximum number of rows, including those with a tombstone
 * @param vectorBytesMax the maximum total size of their vectors, including named vectors
 */
public record CollectionLimits(long vectorsMax, long vectorBytesMax) {

    public static final CollectionLimits NONE = new CollectionLimits(0, 0);

    /**
     * Checks that a write fits within the limits.
     *
     * @param newRows the number of rows that the write would add
     * @param vectorRowBytes the size of the stored vectors of one row; see {@link #rowBytes}
     * @throws LynseException InvalidArgument if a limit would be exceeded
     */
    void check(CollectionStats stats, long newRows, long vectorRowBytes) {
        long rows = stats.rows() + newRows;
        if (vectorsMax > 0 && rows > vectorsMax) {
            throw exceeded("vector count", rows, "max_collection_vectors", vectorsMax);
        }
        checkBytes(rows, vectorRowBytes);
    }

    /** Like {@link #check}, but checks only the size of the vectors, for a total number of rows. */
    void checkBytes(long rows, long vectorRowBytes) {
        long bytes = rows * vectorRowBytes;
        if (vectorBytesMax > 0 && bytes > vectorBytesMax) {
            throw exceeded("vector bytes", bytes, "max_collection_vector_bytes", vectorBytesMax);
        }
    }

    /**
     * Estimates the size of one row's vectors. The estimate assumes that the row has a vector in
     * every named field.
     */
    static long rowBytes(int dimension, ElementType elementType, List<VectorField> fields) {
        long bytes = (long) dimension * elementType.bytes();
        for (VectorField field : fields)
            bytes += (long) field.dimension() * field.elementType().bytes();
        return bytes;
    }

    private static LynseException exceeded(String what, long resulting, String limit, long max) {
        return new LynseException(
                LynseError.invalid(
                        "vectors",
                        "Invalid argument: collection "
                                + what
                                + " "
                                + resulting
                                + " would exceed server "
                                + limit
                                + " "
                                + max));
    }
}
