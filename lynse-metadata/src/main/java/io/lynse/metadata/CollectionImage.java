package io.lynse.metadata;

import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.ElementType;
import io.lynse.model.index.IndexMode;

import org.jspecify.annotations.Nullable;

/**
 * A collection as the metadata records it.
 *
 * @param dimension the vector dimension, or 0 until the first insert
 * @param indexMode the requested index, or null if there is none
 * @param indexParameters the index parameters as a JSON object, with the client's names
 * @param nextId the first integer id that has not been allocated
 */
public record CollectionImage(
        CollectionId id,
        CollectionName name,
        int dimension,
        ElementType elementType,
        @Nullable String description,
        @Nullable IndexMode indexMode,
        String indexParameters,
        BucketTable table,
        long nextId) {

    public static final String NO_PARAMETERS = "{}";

    public CollectionImage {
        if (dimension < 0) {
            throw new IllegalArgumentException("a dimension must not be negative: " + dimension);
        }
        if (nextId < 0) {
            throw new IllegalArgumentException("next_id must not be negative: " + nextId);
        }
    }

    public CollectionInfo info() {
        return new CollectionInfo(id, name, dimension, elementType, description, indexMode);
    }

    CollectionImage withDimension(int fixed) {
        return new CollectionImage(
                id,
                name,
                fixed,
                elementType,
                description,
                indexMode,
                indexParameters,
                table,
                nextId);
    }

    CollectionImage withDescription(String text) {
        return new CollectionImage(
                id, name, dimension, elementType, text, indexMode, indexParameters, table, nextId);
    }

    CollectionImage withIndex(@Nullable IndexMode mode, String parameters) {
        return new CollectionImage(
                id, name, dimension, elementType, description, mode, parameters, table, nextId);
    }

    public CollectionImage withNextId(long next) {
        return new CollectionImage(
                id,
                name,
                dimension,
                elementType,
                description,
                indexMode,
                indexParameters,
                table,
                next);
    }
}
