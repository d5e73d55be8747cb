package io.lynse.model.collection;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;

import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * Everything that a new collection has from its first moment.
 *
 * @param indexMode the index of the main vector, which may be approximate although there are no
 *     rows
 * @param properties see {@link CollectionProperties} for the limits
 */
public record CollectionDefinition(
        CollectionSpec spec,
        IndexMode indexMode,
        IndexParameters parameters,
        List<VectorField> vectorFields,
        Map<String, String> properties) {

    /**
     * Validates the definition.
     *
     * @throws LynseException InvalidArgument if it is invalid
     */
    public CollectionDefinition {
        spec.requireValid();
        properties = CollectionProperties.of(properties).values();
        vectorFields = List.copyOf(vectorFields);
        if (vectorFields.size() > VectorField.FIELDS_MAX) {
            throw invalid(
                    "a collection can have at most "
                            + VectorField.FIELDS_MAX
                            + " named vector fields, got "
                            + vectorFields.size());
        }
        var names = new HashSet<String>();
        for (VectorField field : vectorFields) {
            String name = field.name();
            if (name.isEmpty() || name.equals(VectorField.DEFAULT_NAME))
                throw invalid("a vector field cannot have the name '" + name + "'");
            if (!names.add(name)) throw invalid("vector field '" + name + "' is defined twice");
            if (field.dimension() < 1 || field.dimension() > CollectionSpec.DIMENSION_MAX) {
                throw invalid(
                        "the dimension of vector field '%s' must be between 1 and %d, got %d"
                                .formatted(name, CollectionSpec.DIMENSION_MAX, field.dimension()));
            }
        }
    }

    /** Applies {@link IndexParameters#requireSupportedAt} to every index. */
    public void requireIndexesSupportedAt(int level) {
        parameters.requireSupportedAt(level);
        vectorFields.forEach(field -> field.parameters().requireSupportedAt(level));
    }

    public CollectionDefinition withShards(int shards) {
        return new CollectionDefinition(
                spec.withShards(shards), indexMode, parameters, vectorFields, properties);
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("vector_fields", reason));
    }
}
