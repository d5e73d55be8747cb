package io.lynse.qdrant.model;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.qdrant.client.grpc.Points;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

/** A client's vector, validated against its {@link VectorSpace} and prepared for the engine. */
public sealed interface VectorData {
    @SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would cost time
    record Dense(float[] values) implements VectorData {}

    record Sparse(SparseVector values) implements VectorData {}

    record Multi(Vectors values) implements VectorData {}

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
            case MULTI_DENSE -> multi(field, vector.getMultiDense().getVectorsList(), space);
            case DOCUMENT -> throw new DocumentFound();
            case IMAGE, OBJECT ->
                    throw QdrantErrors.unsupported(
                            "server-side inference from images or objects; send vectors");
            case VECTOR_NOT_SET -> {
                if (vector.hasVectorsCount() && !vector.hasIndices()) {
                    yield multi(field, unflatten(field, vector).getVectorsList(), space);
                }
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

    /** Converts a dense vector. As in Qdrant, it is also valid as a multivector of one vector. */
    static VectorData dense(String field, List<Float> components, VectorSpace space) {
        if (components.isEmpty())
            throw QdrantErrors.validation(field, "dense vector must not be empty");
        return switch (space) {
            case VectorSpace.Dense dense -> new Dense(dense.prepare(toArray(components)));
            case VectorSpace.Multi multi ->
                    new Multi(Vectors.of(multi.row().prepare(toArray(components))));
            case VectorSpace.Sparse _ -> throw wrongKind(space, "sparse", "dense");
        };
    }

    /** Converts a multivector. Each of its vectors is prepared like a dense vector. */
    static Multi multi(String field, List<Points.DenseVector> vectors, VectorSpace space) {
        checkShape(field, vectors);
        return multi(
                vectors.size(),
                vectors.getFirst().getDataCount(),
                row -> {
                    Points.DenseVector vector = vectors.get(row);
                    var components = new float[vector.getDataCount()];
                    for (int i = 0; i < components.length; i++) components[i] = vector.getData(i);
                    return components;
                },
                space);
    }

    /**
     * Validates and prepares a stored multivector for a space, which may be another than its own.
     */
    static Multi multi(Vectors stored, VectorSpace space) {
        return multi(stored.count(), stored.dimension(), stored::row, space);
    }

    private static Multi multi(
            int count, int dimension, IntFunction<float[]> rows, VectorSpace space) {
        if (!(space instanceof VectorSpace.Multi multi)) {
            throw QdrantErrors.wrongInput(
                    "Conversion between multi and regular vectors failed: the vector '"
                            + space.name()
                            + "' has no multivector_config, but a multivector was given");
        }
        VectorSpace.Dense each = multi.row();
        ByteBuffer matrix =
                ByteBuffer.allocate(count * dimension * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        FloatBuffer elements = matrix.asFloatBuffer();
        for (int row = 0; row < count; row++) elements.put(each.prepare(rows.apply(row)));
        return new Multi(new Vectors(count, dimension, ElementType.FLOAT32, matrix));
    }

    /** Splits the deprecated form of a multivector, which has all elements in one list. */
    @SuppressWarnings("deprecation") // clients before 1.16 send the deprecated fields
    static Points.MultiDenseVector unflatten(String field, Points.Vector vector) {
        int count = vector.getVectorsCount();
        int elements = vector.getDataCount();
        if (count == 0) throw invalidShape(field, "vectors count must be greater than 0");
        if (elements == 0) throw invalidShape(field, "multi vector must not be empty");
        checkSize(field, elements);
        if (count < 0 || elements % count != 0) {
            throw invalidShape(
                    field,
                    "invalid dense vector length for vectors count: "
                            + elements
                            + " elements, "
                            + Integer.toUnsignedString(count)
                            + " vectors");
        }
        int dimension = elements / count;
        Points.MultiDenseVector.Builder multi = Points.MultiDenseVector.newBuilder();
        for (int from = 0; from < elements; from += dimension) {
            Points.DenseVector.Builder row = Points.DenseVector.newBuilder();
            for (int i = 0; i < dimension; i++) row.addData(vector.getData(from + i));
            multi.addVectors(row.build());
        }
        return multi.build();
    }

    private static void checkShape(String field, List<Points.DenseVector> vectors) {
        if (vectors.isEmpty()) throw invalidShape(field, "multi vector must not be empty");
        if (vectors.stream().anyMatch(vector -> vector.getDataCount() == 0)) {
            throw invalidShape(field, "all vectors must be non-empty");
        }
        checkSize(field, vectors.stream().mapToLong(Points.DenseVector::getDataCount).sum());
        for (Points.DenseVector vector : vectors) {
            if (vector.getDataCount() == vectors.getFirst().getDataCount()) continue;
            throw invalidShape(
                    field,
                    "all vectors must have the same dimension, found vector with dimension "
                            + vector.getDataCount());
        }
    }

    private static void checkSize(String field, long elements) {
        if (elements < VectorField.MULTIVECTOR_ELEMENTS_MAX) return;
        throw invalidShape(
                field,
                "Total size of all vectors ("
                        + elements
                        + ") must be less than "
                        + VectorField.MULTIVECTOR_ELEMENTS_MAX);
    }

    private static HttpRejection invalidShape(String field, String reason) {
        return QdrantErrors.validation(field + ".?.data", reason);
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
