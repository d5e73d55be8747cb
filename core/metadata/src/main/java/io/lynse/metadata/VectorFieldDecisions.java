package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionSpec;

import java.util.Optional;

/** Decides the commands that define named vector fields. */
final class VectorFieldDecisions {
    private VectorFieldDecisions() {}

    static Decision create(ClusterImage image, CollectionImage collection, VectorField field) {
        if (image.formatLevel() < field.formatLevel().number()) {
            return Decision.rejected(
                    new LynseError.Conflict(
                            "the cluster has not confirmed that all its nodes support "
                                    + (field.multivector()
                                            ? "multivectors"
                                            : "named vector fields")));
        }
        if (field.name().equals(VectorField.DEFAULT_NAME)) {
            return invalid(
                    "field_name", "vector field name 'default' is reserved for the primary vector");
        }
        if (field.dimension() < 1 || field.dimension() > CollectionSpec.DIMENSION_MAX) {
            return invalid(
                    "dimension",
                    "vector field dimension must be between 1 and "
                            + CollectionSpec.DIMENSION_MAX
                            + ", got "
                            + field.dimension());
        }
        if (collection.removedVectors().hasField(field.name()))
            return Decision.rejected(RemovedVectors.removedField(field.name()));
        Optional<VectorField> existing = collection.vectorField(field.name());
        if (existing.isPresent()) {
            return existing.get().equals(field)
                    ? Decision.noChange()
                    : invalid(
                            "field_name",
                            "vector field '"
                                    + field.name()
                                    + "' already exists with a different configuration");
        }
        if (collection.vectorFields().size() >= VectorField.FIELDS_MAX) {
            return invalid(
                    "field_name",
                    "a collection can have at most "
                            + VectorField.FIELDS_MAX
                            + " named vector fields");
        }
        return Decision.accepted(new MetadataRecord.VectorFieldSet(collection.id(), field));
    }

    static Decision setIndex(CollectionImage collection, Command.SetVectorFieldIndex set) {
        return collection
                .vectorField(set.field())
                .map(field -> field.withIndex(set.mode(), set.parameters()))
                .map(field ->
                        Decision.accepted(
                                new MetadataRecord.VectorFieldSet(collection.id(), field)))
                .orElseGet(() ->
                        invalid("field_name", "vector field '" + set.field() + "' does not exist"));
    }

    private static Decision invalid(String key, String reason) {
        return Decision.rejected(LynseError.invalid(key, "Invalid argument: " + reason));
    }
}
