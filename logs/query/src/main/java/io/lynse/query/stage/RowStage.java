package io.lynse.query.stage;

import io.lynse.query.expression.Row;
import io.lynse.query.transform.RowTransform;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A stage whose output for a row does not depend on other rows, so it can run on the shards. */
public interface RowStage extends Stage, RowTransform {
    @Override
    @Nullable Collection<String> reads();

    @Override
    default boolean mayChange(String field) {
        return mayWrite(field);
    }

    @Override
    default RowOperator operator(StageContext context, RowOperator next) {
        Predicate<Row> action = compile();
        Row row = context.newRow();
        return RowOperator.of(
                fields -> !action.test(row.reset(fields)) || next.accept(row.toMap()),
                next::finish);
    }

    /** Returns the result of {@link #compile} for a stage that keeps every row. */
    static Predicate<Row> changing(Consumer<Row> change) {
        return row -> {
            change.accept(row);
            return true;
        };
    }
}
