package io.lynse.model.collection;

import io.lynse.model.index.IndexMode;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a collection, without statistics.
 *
 * @param id identifies the collection until it is dropped, also across a resharding
 * @param dimension the vector dimension, or 0 until the first insert
 * @param indexMode the requested index, or null if there is none
 * @param generation the id of the stored copy, which a resharding replaces
 * @param reshardedTo the number of shard groups that a resharding has set, or 0
 */
public record CollectionInfo(
        CollectionId id,
        CollectionName name,
        int dimension,
        ElementType elementType,
        @Nullable String description,
        @Nullable IndexMode indexMode,
        CollectionId generation,
        int reshardedTo) {

    /** Describes a collection that was never resharded, or one generation in a shard group. */
    public CollectionInfo(
            CollectionId id,
            CollectionName name,
            int dimension,
            ElementType elementType,
            @Nullable String description,
            @Nullable IndexMode indexMode) {
        this(id, name, dimension, elementType, description, indexMode, id, 0);
    }

    /** Returns the metric that orders the search results of this collection. */
    public Metric metric() {
        return indexMode == null ? IndexMode.DEFAULT.metric() : indexMode.metric();
    }
}
