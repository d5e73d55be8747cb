package io.lynse.model.score;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.Vectors;

/** A vector with which a {@link VectorScorer} compares rows. */
public sealed interface QueryVector {
    @SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would cost time
    record Dense(float[] values) implements QueryVector {}

    record Sparse(SparseVector values) implements QueryVector {}

    /** A multivector: one or more dense vectors of the same dimension. */
    record Multi(Vectors values) implements QueryVector {}

    /** Returns the approximate size of the components, on the heap and in a message. */
    default long bytes() {
        return switch (this) {
            case Dense(float[] values) -> (long) values.length * Float.BYTES;
            case Sparse(SparseVector values) ->
                    (long) values.size() * (Integer.BYTES + Float.BYTES);
            case Multi(Vectors values) -> (long) values.count() * values.dimension() * Float.BYTES;
        };
    }
}
