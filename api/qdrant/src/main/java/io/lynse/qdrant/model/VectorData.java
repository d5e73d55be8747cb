package io.lynse.qdrant.model;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.attachment.SparseVector;
import io.qdrant.client.grpc.Points;

import java.util.Arrays;
import java.util.List;

/** A client's vector, validated against its {@link VectorSpace} and prepared for the engine. */
public sealed interface VectorData {
    @SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would cost time
    record Dense(float[] values) implements VectorData {}

    record Sparse(SparseVector values) implements VectorData {}

    /**
     * Converts a vector in its current or its deprecated form.
     *
     * @param field the vector's position in the request, for errors
     */
    @SuppressWarnings("deprecation") // clients before 1.16 send the deprecated fields
    static VectorData of(String field, Points.Vector vector, VectorSpace space) {
        return switch (vector.getVectorCase()) {
            case DENSE -> dense(field, vector.getDense().getDataList(), space);
            case SPARSE ->
                    sparse(
                            field,
                            vector.getSparse().getIndicesList(),
                            vector.getSparse().getValuesList(),
                            space);
            case MULTI_DENSE -> throw QdrantErrors.unsupported("multivectors");
            case DOCUMENT -> throw new DocumentFound();
            case IMAGE, OBJECT ->
                    throw QdrantErrors.unsupported(
                            "server-side inference from images or objects; send vectors");
            case VECTOR_NOT_SET -> {
                if (vector.hasVectorsCount()) throw QdrantErrors.unsupported("multivectors");
                yield vector.hasIndices()
                        ? sparse(
                                field,
                                vector.getIndices().getDataList(),
                                vector.getDataList(),
                                space)
                        : dense(field, vector.getDataList(), space);
            }
        };
    }

    static Dense dense(String field, List<Float> components, VectorSpace space) {
        if (components.isEmpty())
            throw QdrantErrors.validation(field, "dense vector must not be empty");
        if (!(space instanceof VectorSpace.Dense dense)) throw wrongKind(space, "sparse", "dense");
        return new Dense(dense.prepare(toArray(components)));
    }

    static Sparse sparse(
            String field, List<Integer> indices, List<Float> values, VectorSpace space) {
        if (indices.size() != values.size()) {
            throw QdrantErrors.validation(
                    field + ".?.values",
                    "Validation error: must be the same length as indices [{}]");
        }
        long[] unsigned = indices.stream().mapToLong(Integer::toUnsignedLong).toArray();
        long[] sorted = unsigned.clone();
        Arrays.sort(sorted);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1])
                throw QdrantErrors.validation(
                        field + ".?.indices", "Validation error: must be unique [{}]");
        }
        if (!(space instanceof VectorSpace.Sparse)) throw wrongKind(space, "dense", "sparse");
        try {
            return new Sparse(SparseVector.keepingZeros(unsigned, toArray(values)));
        } catch (IllegalArgumentException invalid) {
            throw QdrantErrors.wrongInput(field + ": " + invalid.getMessage());
        }
    }

    private static float[] toArray(List<Float> components) {
        float[] array = new float[components.size()];
        for (int i = 0; i < array.length; i++) array[i] = components.get(i);
        return array;
    }

    private static HttpRejection wrongKind(VectorSpace space, String expected, String given) {
        return QdrantErrors.wrongInput(
                "Conversion between sparse and regular vectors failed: the vector '"
                        + space.name()
                        + "' is "
                        + expected
                        + ", but a "
                        + given
                        + " vector was given");
    }
}
