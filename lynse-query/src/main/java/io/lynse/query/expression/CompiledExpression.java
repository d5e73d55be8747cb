package io.lynse.query.expression;

import io.lynse.query.syntax.Expr;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** An expression that is ready for evaluation. Thread-safe. */
public final class CompiledExpression {
    private CompiledExpression() {}

    public static CompiledExpression of(Expr expression) {
        throw new UnsupportedOperationException();
    }

    /** Returns the names of the fields that the expression reads, as written. */
    public Set<String> fields() {
        throw new UnsupportedOperationException();
    }

    public @Nullable Object evaluate(Row row) {
        throw new UnsupportedOperationException();
    }
}
