package io.lynse.model.attachment;

import io.lynse.model.ElementType;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;

/**
 * The definition of a named vector field. Only its index can change.
 *
 * @param indexMode the index, which also determines the metric
 */
public record VectorField(
        String name,
        int dimension,
        ElementType elementType,
        IndexMode indexMode,
        IndexParameters parameters) {
    /** The reserved name of a collection's main vector. */
    public static final String DEFAULT_NAME = "default";

    /** The maximum number of named fields in a collection. */
    public static final int FIELDS_MAX = 64;

    public Metric metric() {
        return indexMode.metric();
    }

    public VectorField withIndex(IndexMode mode, IndexParameters newParameters) {
        return new VectorField(name, dimension, elementType, mode, newParameters);
    }
}
