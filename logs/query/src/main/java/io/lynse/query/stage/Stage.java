package io.lynse.query.stage;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * One step of a pipeline. A command compiles to one or more stages. Field names are as written, so
 * they can be aliases. Immutable, because parsed queries are cached.
 */
public interface Stage {
    /** Returns the fields that the stage reads, or null if it can read any field. */
    @Nullable Collection<String> reads();

    /** Returns the fields whose absence from every row suggests a mistake, for hints. */
    default List<String> expects() {
        Collection<String> fields = reads();
        return fields == null ? List.of() : fields.stream().sorted().toList();
    }

    /** Returns the fields that the stage sets, except those whose names depend on the data. */
    default List<String> writes() {
        return List.of();
    }

    /** Returns false only if the stage never sets this field. */
    default boolean mayWrite(String field) {
        List<String> written = writes();
        QueryWork.count(QueryWork.ITEM_STEPS + 8L * written.size());
        return written.stream().map(Row::resolveAlias).anyMatch(Row.resolveAlias(field)::equals);
    }

    /** Returns the known columns of a table after this stage. */
    default List<String> columnsAfter(List<String> columns) {
        QueryWork.count((long) QueryWork.ITEM_STEPS * columns.size());
        return Stream.concat(columns.stream(), writes().stream()).distinct().toList();
    }

    /** Returns whether no field that the stage does not read can reach its output. */
    default boolean dropsOtherFields() {
        return false;
    }

    default QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return input;
    }

    /** Returns the operator that runs this stage on the coordinator, for one query. */
    RowOperator operator(StageContext context, RowOperator next);
}
