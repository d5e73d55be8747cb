package io.lynse.model.attachment;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import java.util.List;

/**
 * The definition of a named vector field. Only its index can change.
 *
 * @param indexMode the index, which also determines the metric
 * @param multivector whether a row has several vectors in the field. Such a field has no index, and
 *     its mode only determines the metric between two vectors.
 */
public record VectorField(
        String name,
        int dimension,
        ElementType elementType,
        IndexMode indexMode,
        IndexParameters parameters,
        boolean multivector) {
    /** The reserved name of a collection's main vector. */
    public static final String DEFAULT_NAME = "default";

    /** The maximum number of named fields in a collection. */
    public static final int FIELDS_MAX = 64;

    /** A multivector must have fewer elements than this: its vectors times their dimension. */
    public static final int MULTIVECTOR_ELEMENTS_MAX = 1 << 20;

    /** Creates a field with one vector per row. */
    public VectorField(
            String name,
            int dimension,
            ElementType elementType,
            IndexMode indexMode,
            IndexParameters parameters) {
        this(name, dimension, elementType, indexMode, parameters, false);
    }

    /** Returns the {@link FormatLevel} that a member needs to store the field. */
    public FormatLevel formatLevel() {
        return multivector ? FormatLevel.SCORERS : FormatLevel.ATTACHMENTS;
    }

    /** Returns the {@link FormatLevel} that a member needs to create a collection with fields. */
    public static FormatLevel formatLevel(List<VectorField> fields) {
        return fields.stream()
                .map(VectorField::formatLevel)
                .reduce(FormatLevel.ROW_CHANGES, FormatLevel::max);
    }

    /**
     * Returns this field, for an operation that needs one vector per row.
     *
     * @param advice what the client can do instead
     * @throws LynseException InvalidArgument if the field has multivectors
     */
    public VectorField requireSingleVectors(String advice) {
        if (!multivector) return this;
        throw new LynseException(
                LynseError.invalid(
                        "vector_field",
                        "Invalid argument: vector field '"
                                + name
                                + "' has multivectors; "
                                + advice));
    }

    /** Like {@link #requireSingleVectors}, for attaching vectors. */
    public VectorField requireAttachable() {
        return requireSingleVectors("write them with /replace or /update");
    }

    /** Like {@link #requireSingleVectors}, for a change of the index. */
    public VectorField requireIndexable() {
        return requireSingleVectors("such a field cannot have an index");
    }

    /** Like {@link #requireSingleVectors}, for a search with one vector. */
    public VectorField requireSearchableByVector() {
        return requireSingleVectors("use /score_search");
    }

    public Metric metric() {
        return indexMode.metric();
    }

    public VectorField withIndex(IndexMode mode, IndexParameters newParameters) {
        return new VectorField(name, dimension, elementType, mode, newParameters, multivector);
    }
}
