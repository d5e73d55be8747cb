package io.lynse.query.expression;

import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/**
 * A row in which a field stands for one of its elements, for {@code mvfilter} and {@code mvmap}.
 * Nested calls multiply their work. The outermost scope therefore counts the sizes of the values
 * that are read and computed. Not thread-safe.
 */
final class ElementScope implements FieldLookup {
    private static final long WORK_MAX = 1L << 26;

    private final FieldLookup row;
    private final String field;
    private final ElementScope outermost;
    private @Nullable Object element;
    private long work;

    ElementScope(FieldLookup row, String field) {
        this.row = row;
        this.field = field;
        outermost = row instanceof ElementScope outer ? outer.outermost : this;
    }

    ElementScope at(Object value) {
        element = charge(this, value);
        return this;
    }

    @Override
    public @Nullable Object get(String name) {
        return charge(this, name.equals(field) ? element : row.get(name));
    }

    @Override
    public Collection<Object> searchedValues() {
        return row.searchedValues();
    }

    /** Counts the value if the row is a scope, and returns the value. */
    static @Nullable Object charge(FieldLookup row, @Nullable Object value) {
        if (row instanceof ElementScope)
            chargeSteps(
                    row,
                    value instanceof List<?> list ? list.size() : 1 + Multivalues.chars(value) / 8);
        return value;
    }

    static void chargeSteps(FieldLookup row, long steps) {
        if (!(row instanceof ElementScope scope)) return;
        scope.outermost.work += steps;
        if (scope.outermost.work <= WORK_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "A call of mvmap or mvfilter needs more than " + WORK_MAX + " steps for one row.",
                "Use fewer elements, or expand them to rows with mvexpand.");
    }
}
