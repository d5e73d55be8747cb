package io.lynse.qdrant.query;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.row.RowId;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;

import java.util.List;

/** Creates the values that the tests of this package share. */
final class Fixtures {
    private Fixtures() {}

    /** Returns an unnamed vector of two dimensions. */
    static VectorSpace.Dense plane(Distance distance) {
        return new VectorSpace.Dense("", null, 2, distance, Datatype.Float32);
    }

    static VectorData dense(float... values) {
        return new VectorData.Dense(values);
    }

    static VectorData sparse(long[] indices, float... values) {
        return new VectorData.Sparse(SparseVector.keepingZeros(indices, values));
    }

    static float[] values(VectorData vector) {
        return ((VectorData.Dense) vector).values();
    }

    static Hit hit(long id, float score) {
        return new Hit(RowId.of(id), score);
    }

    static List<Long> ids(List<Hit> hits) {
        return hits.stream().map(hit -> ((RowId.IntId) hit.id()).value()).toList();
    }

    /** Parses a message in protobuf's text format. */
    static <M extends Message> M parse(String text, Class<M> type) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException invalid) {
            throw new IllegalArgumentException(text, invalid);
        }
    }
}
