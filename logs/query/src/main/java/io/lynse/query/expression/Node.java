package io.lynse.query.expression;

import org.jspecify.annotations.Nullable;

/** A compiled part of an expression. Thread-safe. */
interface Node {
    @Nullable Object evaluate(FieldLookup row);

    default boolean isTrue(FieldLookup row) {
        return evaluate(row) instanceof Boolean result && result;
    }
}
