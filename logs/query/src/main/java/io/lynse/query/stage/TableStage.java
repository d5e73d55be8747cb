package io.lynse.query.stage;

import io.lynse.query.api.QueryOutcome;

import java.util.List;

/** A stage that replaces its input with a new table. */
public interface TableStage extends Stage {
    @Override
    default List<String> columnsAfter(List<String> columns) {
        return writes();
    }

    @Override
    default boolean dropsOtherFields() {
        return true;
    }

    @Override
    default QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return QueryOutcome.Type.AGGREGATE;
    }
}
