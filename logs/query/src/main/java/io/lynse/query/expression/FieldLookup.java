package io.lynse.query.expression;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/** The input of an expression or a search. */
public interface FieldLookup {
    /** Returns the value of a field, or null if the field is absent. */
    @Nullable Object get(String field);

    /**
     * Returns the values that a search for text reads in addition to the line: those of all fields
     * except the built-in ones. A value that is a part of the line may be omitted.
     */
    default Collection<Object> searchedValues() {
        return List.of();
    }
}
