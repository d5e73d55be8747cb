package io.lynse.query.expression;

import org.jspecify.annotations.Nullable;

/** The input of an expression or a search. */
public interface FieldLookup {
    /** Returns the value of a field, or null if the field is absent. */
    @Nullable Object get(String field);
}
