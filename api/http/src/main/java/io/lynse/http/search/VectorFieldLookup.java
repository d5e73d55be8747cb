package io.lynse.http.search;

import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

/** Finds the definition of the vector field that a request names. */
final class VectorFieldLookup {
    private VectorFieldLookup() {}

    /** Returns the definition, or throws InvalidArgument if the field does not exist. */
    static VectorField require(Backend backend, CollectionName name, String field) {
        VectorField found = find(backend, name, field);
        if (found == null) {
            // Another coordinator may just have created the field.
            backend.catalog().refresh();
            found = find(backend, name, field);
        }
        if (found != null) return found;
        throw RouteContext.invalid(
                "vector_field", "Invalid argument: vector field '" + field + "' does not exist");
    }

    private static @Nullable VectorField find(Backend backend, CollectionName name, String field) {
        return backend.vectorFields().listVectorFields(name).stream()
                .filter(definition -> definition.name().equals(field))
                .findFirst()
                .orElse(null);
    }
}
