package io.lynse.http.route;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

/** Converts the parameters that several routes share. */
public final class RequestValues {

    /** The default of {@code nprobe}. */
    public static final int BEAM_DEFAULT = 10;

    private static final int FIELD_NAME_LENGTH_MAX = 128;

    private RequestValues() {}

    public static @Nullable Condition condition(@Nullable String where) {
        return where == null ? null : new Condition(where);
    }

    /** Returns the value of {@code vector_field}, or null if it selects the main vector. */
    public static @Nullable String namedField(@Nullable String field) {
        if (field == null || field.equals(VectorField.DEFAULT_NAME)) return null;
        return boundedFieldName("vector_field", field);
    }

    /** Rejects a name that is too long for a vector field, and returns any other name. */
    public static String boundedFieldName(String parameter, String field) {
        if (field.length() > FIELD_NAME_LENGTH_MAX) {
            throw RouteContext.invalid(
                    parameter,
                    "Invalid argument: "
                            + parameter
                            + " cannot exceed "
                            + FIELD_NAME_LENGTH_MAX
                            + " characters");
        }
        return field;
    }

    public static ElementType elementType(@Nullable String dtypes) {
        return switch (dtypes) {
            case null -> ElementType.FLOAT32;
            case "float32", "f32" -> ElementType.FLOAT32;
            case "float16", "f16" -> ElementType.FLOAT16;
            default ->
                    throw RouteContext.invalid(
                            "dtypes",
                            "Invalid argument: unsupported vector dtype '"
                                    + dtypes
                                    + "'; expected float32/f32 or float16/f16");
        };
    }
}
