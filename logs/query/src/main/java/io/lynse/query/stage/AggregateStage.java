package io.lynse.query.stage;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.GroupTable;
import io.lynse.query.expression.Row;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/** A stage that replaces its rows by groups. If it is the first, each shard aggregates its part. */
public interface AggregateStage extends TableStage {
    Aggregation aggregation();

    @Override
    default @Nullable Collection<String> reads() {
        Aggregation aggregation = aggregation();
        return aggregation.hasWildcards() ? null : aggregation.reads();
    }

    @Override
    default List<String> writes() {
        return aggregation().results();
    }

    @Override
    default List<String> columnsAfter(List<String> columns) {
        return aggregation().columns();
    }

    @Override
    default RowOperator operator(StageContext context, RowOperator next) {
        var table = new GroupTable(aggregation(), context.budget());
        Row row = context.newRow();
        return RowOperator.of(
                fields -> {
                    table.add(row.reset(fields));
                    return true;
                },
                () -> {
                    table.emit(next::accept);
                    if (table.isApproximate()) context.markApproximate();
                    next.finish();
                });
    }
}
