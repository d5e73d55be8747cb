package io.lynse.query.command;

import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Replaces the value of a field, unless it is null.
 *
 * @param change must be thread-safe
 */
record UpdateField(String field, Function<Object, @Nullable Object> change) implements RowStage {
    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public boolean mayChange(String name) {
        return Row.resolveAlias(name).equals(Row.resolveAlias(field));
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> {
            Object value = row.get(field);
            if (value != null) row.replace(field, change.apply(value));
        });
    }
}
