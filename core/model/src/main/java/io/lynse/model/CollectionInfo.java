package io.lynse.model;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a collection, without statistics.
 *
 * @param dimension the vector dimension, or 0 until the first insert
 * @param indexMode the requested index, or null if there is none
 */
public record CollectionInfo(
        CollectionId id,
        CollectionName name,
        int dimension,
        ElementType elementType,
        @Nullable String description,
        @Nullable IndexMode indexMode) {

    /** Returns the metric that orders the search results of this collection. */
    public Metric metric() {
        return indexMode == null ? IndexMode.DEFAULT.metric() : indexMode.metric();
    }
}
