package io.lynse.qdrant.model;

import io.lynse.model.collection.CollectionName;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;

import java.util.Map;

/**
 * What requests need to know about a collection.
 *
 * @param name the collection's own name, never an alias
 * @param mainDimension the dimension of the main vector. It is 1 if the collection has no dense
 *     vector.
 * @param vectors the dense and sparse vectors, by the names that clients use
 * @param payloadIndexes the declared payload indexes, by their paths as the client wrote them
 * @param isNative whether the collection was created through the native API
 */
public record Schema(
        CollectionName name,
        int mainDimension,
        Map<String, VectorSpace> vectors,
        Map<String, PayloadSchemaInfo> payloadIndexes,
        boolean isNative) {
    public Schema {
        vectors = Map.copyOf(vectors);
        payloadIndexes = Map.copyOf(payloadIndexes);
    }

    /** Returns the vector with this name, or throws Qdrant's error for an unknown name. */
    public VectorSpace vector(String vectorName) {
        VectorSpace space = vectors.get(vectorName);
        if (space == null)
            throw QdrantErrors.wrongInput("Not existing vector name error: " + vectorName);
        return space;
    }
}
