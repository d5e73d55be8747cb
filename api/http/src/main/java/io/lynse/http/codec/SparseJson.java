package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.SparseVector;

/** Holds the rules that the streaming and the tree parser share for sparse vectors. */
final class SparseJson {

    static final int COMPONENTS_MAX = 65_536;

    private SparseJson() {}

    static void checkLength(String field, int components) {
        if (components > COMPONENTS_MAX) {
            throw invalid(field, "a sparse vector cannot exceed " + COMPONENTS_MAX + " components");
        }
    }

    /**
     * Validates the components and builds the vector.
     *
     * @param field the vector's location in the body, for error messages
     * @param keepZeros whether components of 0 are kept, as in a named sparse vector
     */
    static SparseVector vector(String field, long[] indices, float[] values, boolean keepZeros) {
        checkLength(field, indices.length);
        if (indices.length != values.length) {
            throw invalid(
                    field,
                    "sparse vector has "
                            + indices.length
                            + " indices but "
                            + values.length
                            + " values");
        }
        try {
            return keepZeros
                    ? SparseVector.keepingZeros(indices, values)
                    : SparseVector.of(indices, values);
        } catch (IllegalArgumentException rejected) {
            throw invalid(field, String.valueOf(rejected.getMessage()));
        }
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(
                LynseError.invalid(field, "Invalid argument: " + field + ": " + reason));
    }
}
