package io.lynse.qdrant.strict;

import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.StrictModeMultivector;
import io.qdrant.client.grpc.Collections.StrictModeSparse;
import io.qdrant.client.grpc.Points.Vector;
import io.qdrant.client.grpc.Points.Vectors;

/** Checks the sizes of sparse vectors and multivectors, in their current and deprecated forms. */
@SuppressWarnings("deprecation") // clients before 1.16 send the deprecated fields
final class WrittenVectors {
    private WrittenVectors() {}

    static void check(Vectors vectors, StrictModeConfig limits) {
        if (vectors.hasVector()) check("", vectors.getVector(), limits);
        vectors.getVectors().getVectorsMap().forEach((name, vector) -> check(name, vector, limits));
    }

    private static void check(String name, Vector vector, StrictModeConfig limits) {
        StrictModeSparse sparse =
                limits.getSparseConfig()
                        .getSparseConfigOrDefault(name, StrictModeSparse.getDefaultInstance());
        if (Violations.exceeds(sparseLength(vector), sparse.hasMaxLength(), sparse.getMaxLength()))
            throw QdrantErrors.badRequest(
                    "Sparse vector '%s' has a limit of %s indices, but %s were provided!"
                            .formatted(name, sparse.getMaxLength(), sparseLength(vector)));
        StrictModeMultivector multi =
                limits.getMultivectorConfig()
                        .getMultivectorConfigOrDefault(
                                name, StrictModeMultivector.getDefaultInstance());
        if (Violations.exceeds(vectorCount(vector), multi.hasMaxVectors(), multi.getMaxVectors()))
            throw QdrantErrors.badRequest(
                    "Multivector '%s' has a limit of %s vectors, but %s were provided!"
                            .formatted(name, multi.getMaxVectors(), vectorCount(vector)));
    }

    /** Returns the number of indices of a sparse vector, or 0 for another kind. */
    static long sparseLength(Vector vector) {
        return Math.max(vector.getSparse().getIndicesCount(), vector.getIndices().getDataCount());
    }

    /** Returns the number of vectors in a multivector, or 0 for another kind. */
    static long vectorCount(Vector vector) {
        return Math.max(
                vector.getMultiDense().getVectorsCount(),
                Integer.toUnsignedLong(vector.getVectorsCount()));
    }
}
